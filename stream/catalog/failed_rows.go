package catalog

import (
	"fmt"
	"strconv"
	"strings"

	"weir/internal/txt"
)

// Options of materialized views.
const (
	// OptionOnError says whether a view with failed rows can be read. Without it, that depends on the
	// protocol version. See Relation.OnError.
	OptionOnError = "on_error"
	// OnErrorFail refuses reads even for the rows that a view below has chosen to skip.
	OnErrorFail = "fail"
	OnErrorWarn = "warn"
	// OnErrorKept is the OnErrorWarn that an upgrade has stored. Since the view behaves as before, it
	// is no part of its Meaning, and the approvals and the hash of its rules stay valid.
	OnErrorKept = "kept"
	// With OnErrorSkip, a view that catches up leaves out a row of a stream that would suspend it.
	OnErrorSkip = "skip"
	// OptionLongKeys is set if the view stores rows with keys of any length. This is a property of the
	// definition rather than of the protocol version, because a view created before an upgrade has its
	// oversized rows in its error relation and must retract them from there.
	OptionLongKeys = "weir.long_keys"
	// OptionInputViews lists the inputs that are materialized views, so that the verifier of a proof
	// knows which error counts the proof must include.
	OptionInputViews = "weir.input_views"
)

// OnError returns OptionOnError as a statement would set it, or "".
func (r *Relation) OnError() string {
	if text := r.Options.Get(OptionOnError); text != OnErrorKept {
		return text
	}
	return OnErrorWarn
}

// SkipsFailedRows reports whether r is a view whose owner accepts results without its failed rows.
func (r *Relation) SkipsFailedRows() bool {
	return r != nil && (r.OnError() == OnErrorWarn || r.OnError() == OnErrorSkip)
}

// Values of Status.Rows for a live view. They tell those who lack the definitions below it.
const (
	FailedInputs = 1 // a view below it has failed rows
	Unreadable   = 2 // a Failure that is Refused may affect it; takes precedence, from version 5 on
)

// FailedRowsFor returns the failed rows of the view def that concern a read of a committed state.
// unreadable says whether a view that the read scans is Unreadable. If none is, the validators have
// found that only skipped rows can affect it.
func (s *Status) FailedRowsFor(def *Relation, unreadable bool) uint64 {
	if !unreadable && s.Rows == Unreadable && !def.SkipsFailedRows() {
		return 0
	}
	return s.ErrorCount
}

// LongKeys reports whether OptionLongKeys is set.
func (r *Relation) LongKeys() bool { return r.Options.Get(OptionLongKeys) != "" }

// InputViews returns the ids in OptionInputViews.
func (r *Relation) InputViews() (ids []uint32) {
	for field := range strings.FieldsSeq(r.Options.Get(OptionInputViews)) {
		id, _ := strconv.ParseUint(field, 10, 32)
		ids = append(ids, uint32(id))
	}
	return ids
}

// NoteInputViews sets OptionInputViews on a view definition that is under construction.
func (c *Catalog) NoteInputViews(r *Relation) {
	var ids []string
	for _, id := range r.Inputs {
		if c.ByID(id).Kind == View {
			ids = append(ids, strconv.FormatUint(uint64(id), 10))
		}
	}
	r.Options = r.Options.With(OptionInputViews, strings.Join(ids, " "))
}

// SQLSTATEs reported when reading a view from which failed rows are missing.
const (
	StateFailedRows      = "01F01" // as a warning
	StateFailedRowsError = "22000" // as an error
)

// Failure describes a materialized view that omits rows because their evaluation failed.
type Failure struct {
	View *Relation
	Rows uint64
	// Read is the view that the query reads: View itself, or a view that depends on it.
	Read *Relation
	// Strict is a view with on_error = 'fail' on the dependency path from Read to View, or nil if
	// there is none.
	Strict *Relation
}

// Failures returns the views with failed rows among the relations in read and their transitive
// inputs, each view once. lookup returns a relation's definition and error count, or a nil
// definition if the relation should be skipped.
func Failures(read []uint32, lookup func(id uint32) (*Relation, uint64)) []Failure {
	w := failureWalk{lookup: lookup}
	for _, id := range read {
		w.visit(id, nil, nil)
	}
	return w.found
}

type failureWalk struct {
	lookup func(id uint32) (*Relation, uint64)
	found  []Failure
	seen   map[uint32]visited
}

// visited records that the walk has reached a view. A view is visited a second time if it is later
// reached through a strict view.
type visited struct {
	strict bool
	at     int // index into found, if the view has failed rows
}

func (w *failureWalk) visit(id uint32, read, strict *Relation) {
	was, again := w.seen[id]
	if again && (was.strict || strict == nil) {
		return
	}
	def, rows := w.lookup(id)
	if def == nil || def.Kind != View {
		return
	}
	if read == nil {
		read = def
	}
	if strict == nil && def.Options.Get(OptionOnError) == OnErrorFail {
		strict = def
	}
	if rows > 0 {
		if !again {
			was.at, w.found = len(w.found), append(w.found, Failure{})
		}
		w.found[was.at] = Failure{def, rows, read, strict}
	}
	if w.seen == nil {
		w.seen = map[uint32]visited{}
	}
	w.seen[id] = visited{strict != nil, was.at}
	for _, in := range def.Inputs {
		w.visit(in, read, strict)
	}
}

// Refused reports whether the failure is an error for readers. byDefault is set for the protocol
// versions in which that holds unless the view has chosen otherwise.
func (f Failure) Refused(byDefault bool) bool {
	return f.Strict != nil || byDefault && f.View.OnError() == ""
}

// Message returns the text of the warning or error.
func (f Failure) Message() string {
	rows := fmt.Sprintf("%d rows that failed", f.Rows)
	if f.Rows == 1 {
		rows = "1 row that failed"
	}
	if f.Read.ID == f.View.ID {
		return txt.Sprintf("materialized view %q has left out %s", f.View.Name, rows)
	}
	return txt.Sprintf("materialized view %q reads %q, which has left out %s", f.Read.Name,
		f.View.Name, rows)
}

// Hint returns a hint that names the relation containing the failed rows. schema is the name of the
// view's schema, or empty.
func (f Failure) Hint(schema string) string {
	name := txt.Quote(f.View.Name + ErrorsSuffix)
	if schema != "" && schema != PublicName {
		name = txt.Quote(schema) + "." + name
	}
	if f.Strict != nil {
		return txt.Sprintf("See %s. %q has on_error = 'fail'.", name, f.Strict.Name)
	}
	return "See " + name + "."
}

// Remedies is the Hint for a failure that is Refused.
func (f Failure) Remedies(schema string) string {
	if f.Strict != nil {
		return f.Hint(schema)
	}
	return f.Hint(schema) + " Correct or delete the rows, or replace the query with one that " +
		"handles them, as TRY_CAST does. To accept results without them, the owner can run ALTER " +
		"MATERIALIZED VIEW ... SET (on_error = 'warn')."
}
