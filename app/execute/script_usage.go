package execute

import (
	"cmp"
	"slices"
	"strings"

	"weir/app/joint"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// usage collects the objects that a run of a script uses.
type usage struct {
	named  []uint32 // the objects that its names refer to
	last   []uint32 // those of the last statement, even if it has failed
	copied []uint32 // those that its DML statements and routines use
	code   []string // the statements that can have the source of a routine that it runs
	stored []string // those that define a routine which no statement could have called yet
	// reached has the objects that its routines have used.
	reached map[uint32]bool
	read    []uint32 // the relations whose rows it depends on
	scanned map[uint32]bool

	// byName selects legacy.ScriptsWatchNames, which an open proposal keeps after the upgrade.
	byName bool

	// These describe the current statement.
	defining bool // it stores its queries, rather than running them
	// closing is set if it stands for those of a closing view, which take the rows of their source as
	// they are when the script runs.
	closing bool
	// adjusted is the joint relation that it changes as it finds it at the agreed time, or 0.
	adjusted    uint32
	insertsInto uint32 // the target of an INSERT, or 0
}

// observe makes the script depend on an object that one of its routines uses.
func (r *scriptRun) observe(id uint32) {
	if r.reached[id] {
		return
	}
	r.reached[id], r.named, r.copied = true, append(r.named, id), append(r.copied, id)
}

// observeRead makes the script depend on the rows of a relation that a statement reads.
func (r *scriptRun) observeRead(id uint32, inRoutine bool) {
	def := r.s.Catalog().ByID(id)
	if def == nil || r.scanned[id] || r.closing ||
		!inRoutine && (r.defining || cmp.Or(def.Of, id) == r.adjusted) {
		return
	}
	r.scanned[id], r.read = true, append(r.read, id)
	if def.Kind == catalog.View && r.x.Catalog.ByID(id) == nil { // its query is evaluated in its place
		for _, in := range def.Inputs {
			r.observeRead(in, true)
		}
	}
}

// classify describes the statement that is about to be executed.
func (r *scriptRun) classify(stmt sql.Statement) {
	r.defining, r.adjusted, r.insertsInto = false, 0, 0
	switch st := stmt.(type) {
	case *sql.Insert:
		r.insertsInto = st.Target
	case *sql.Select, *sql.CreateTableAs, *sql.CreateModel:
	case *sql.Update:
		r.adjusted = st.Target
	case *sql.Delete:
		r.adjusted = st.Target
	case *sql.Merge:
		r.adjusted = st.Target
	default:
		r.defining = true
	}
	if r.byName || r.adjusted == 0 || r.sc.At == 0 ||
		!r.s.Members().Joint().Collective(r.s.Catalog().Object(r.adjusted).Owner()) {
		r.adjusted = 0
	}
}

// noteCode collects the sources of the routines that the script may run.
func (r *scriptRun) noteCode(stmt sql.Statement, text string) {
	switch stmt.(type) {
	case *sql.CreateFunction:
		r.stored = append(r.stored, text)
	case *sql.Grant, *sql.CreatePlainView:
	case *sql.Select:
		r.code, r.stored = append(append(r.code, r.stored...), text), nil
	default:
		r.code, r.stored = append(r.code, r.stored...), nil
	}
}

// skip notes that a trial has skipped its last statement, which may not have got to its reads.
func (r *scriptRun) skip(text string) {
	if r.named = append(r.named, r.last...); r.closing {
		return
	}
	r.copied = append(r.copied, r.last...)
	read := r.s.Members().Joint().MayRead(r.s.Catalog(), text, r.sc.Role)
	for _, id := range r.last {
		if id != r.insertsInto || slices.Contains(read, id) {
			r.observeRead(id, false)
		}
	}
}

// dependencies returns those of the statements so far. changed lists the objects of before that
// they have changed.
func (r *scriptRun) dependencies(before *catalog.Catalog, changed []uint32) joint.Dependencies {
	c := r.s.Members().Joint()
	var own, taken []uint32
	for _, id := range changed {
		// Anybody can create dependents that change with an object, and must not make the script lapse.
		was := before.Object(id)
		if !was.Exists() || !slices.Contains(r.sc.Parties, c.Party(was.Owner())) {
			continue
		}
		if own = append(own, id); was.Data() && was.Owner() != r.s.Catalog().Object(id).Owner() {
			taken = append(taken, id)
		}
	}
	if r.named = append(r.named, own...); r.byName {
		return c.LegacyRecord(before, r.named, slices.Concat(r.copied, taken))
	}
	u := joint.Usage{
		Named: r.named, Operands: slices.Concat(r.copied, own), Read: r.read, Timed: r.sc.At != 0,
		Incomplete: r.incomplete(), Role: r.sc.Role, Code: strings.Join(r.code, "\n"),
	}
	for _, id := range taken { // a stream is handed over while it flows, and a table with its rows
		if o := before.Object(id); o.Relation.Kind == catalog.Table && !c.Collective(o.Owner()) &&
			r.s.Catalog().Object(id).Exists() {
			u.Read = append(u.Read, id)
		}
	}
	for _, id := range r.copied {
		if def := before.ByID(id); def != nil && def.Sequence != nil && def.Sequence.Table == 0 {
			u.Read = append(u.Read, id)
		}
	}
	return c.Record(before, u)
}
