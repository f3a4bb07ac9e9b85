package sysunits

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
)

// The owner of a view or a table function can replace it at any time. If what it shows depends on
// its reader, the owner could point it at the reader's private rows, and collect them from a
// relation to which the reader writes.

// CheckCopy returns a 42501 rejection if role reads such a source of another party, which can show
// it more than its owner may read, and writes to a target that is not hidden from that owner.
func (r *Readers) CheckCopy(role string, source uint32, target *catalog.Relation) error {
	r.Visited++
	o := r.Catalog.Object(source)
	if !o.Exists() || o.Owner() == role || catalog.IsTemporary(source) ||
		catalog.IsTemporary(target.ID) {
		return nil
	}
	w := &exposure{Readers: r, author: o.Owner(), seen: map[uint32]bool{}}
	if w.party = w.partyOf(w.author); w.party == w.partyOf(role) {
		return w.err
	}
	private := w.find(o)
	if private == nil || w.partyOf(target.Owner) == w.partyOf(role) && !w.readsPart(target) {
		return w.err
	}
	rej := tx.RejectSQL("42501", txt.Sprintf("permission denied: %s %q of %q could copy rows of %q "+
		"that its owner may not read to %q", o.Kind(), o.Named().Name, w.author, private.Name,
		target.Name))
	rej.Hint = "What it shows depends on its reader. To pass those rows on, select them directly."
	return cmp.Or(w.err, error(rej))
}

// exposure searches the definitions below a source.
type exposure struct {
	*Readers
	author, party string // the owner of the source, and its party
	seen          map[uint32]bool
	err           error
}

func (w *exposure) partyOf(role string) string {
	m, err := auth.LoadMembership(w.Grants, role)
	w.err = cmp.Or(w.err, err)
	return cmp.Or(m.Org, role)
}

// readsPart reports whether the author may read any part of a relation.
func (w *exposure) readsPart(def *catalog.Relation) bool {
	may, err := w.mayRead(def, plan.Reading{By: w.author, Named: plan.Named{Partial: true}})
	w.err = cmp.Or(w.err, err)
	return may
}

// find returns a relation of another party than the author's, of which o can show its reader rows
// that it would not show the author. It returns nil if there is none.
func (w *exposure) find(o catalog.Object) *catalog.Relation {
	var reads []uint32
	invoker := true
	switch v, f := o.Relation, o.Function; {
	case w.seen[o.ID()]:
	case v != nil && v.Kind == catalog.PlainView:
		w.Visited += int64(v.DependencyCost())
		reads, invoker = v.Uses, v.Invoker()
	case f != nil && f.Kind() == catalog.TableFunction:
		w.Visited += int64(f.Options.BindingBytes() / bytesPerLookup)
		reads = o.Reads()
	}
	w.seen[o.ID()] = true
	for _, id := range reads {
		w.Visited++
		if def := w.Catalog.ByID(id); def != nil && def.Kind != catalog.Enum &&
			w.partyOf(def.Owner) != w.party && w.varies(def, o.Owner(), invoker) {
			return def
		}
		if private := w.find(w.Catalog.Object(id)); private != nil {
			return private
		}
	}
	return nil
}

// varies reports whether a definition of owner can show rows of def that the author cannot read.
func (w *exposure) varies(def *catalog.Relation, owner string, invoker bool) bool {
	switch {
	case def.Kind == catalog.PlainView && w.readsCaller(def.Plan):
		return true
	case invoker:
		return w.Check(w.author, []plan.Reading{{Relation: def.ID}}) != nil
	}
	restricted := w.Restricting(cmp.Or(def.Of, def.ID), owner)
	return restricted != nil &&
		(restricted.HasPolicyQueries() || w.readsCaller([]byte(restricted.ActivePolicies())))
}

// readsCaller reports whether an encoded plan or policy may depend on who runs it.
func (w *exposure) readsCaller(code []byte) bool {
	names := []string{
		"current_user", "session_user", "current_subject", "current_key", "current_setting",
		string(volatile.Routine),
	}
	w.Visited += int64(len(names) * len(code) / bytesPerSearch)
	//weir:superlinear the names are short constants
	return slices.ContainsFunc(names, func(s string) bool { return bytes.Contains(code, []byte(s)) })
}
