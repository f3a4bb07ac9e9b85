package sysunits

import (
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Readers checks SELECT privileges in one state. It caches its results, so it must not be used
// after privileges change. It is not safe for concurrent use.
type Readers struct {
	Catalog *catalog.Catalog
	Grants  auth.Reader
	// Past is the older state whose rows are being read, or nil. Its privileges and policies apply
	// too, and it supplies the former inputs of replaced views.
	Past *Readers
	// Last returns the last state that had a relation of Past which has since been dropped. That state
	// supplies its privileges and policies. Last must be set if Past is.
	Last func(relation uint32) (*Readers, error)
	// Retained reports whether a relation still shows all that it showed in Past, so that the
	// privileges and policies of Past do not matter. It must be set if Past is.
	Retained func(relation uint32) bool
	// OpenSystemTables lets every role read all scripts and positions, as blocks do before protocol
	// version 5.
	OpenSystemTables bool
	// OpenErrors lets every reader of a view read its error relation, as protocol version 2 does.
	OpenErrors bool
	// ImpliedLate is set from protocol version 3 on, where views read <stream>_late in addition to
	// <stream>_on_time.
	ImpliedLate bool
	// Customer is set if the role acts for a customer, who is no part of its organisation.
	Customer bool
	// Visited counts the relations whose privileges were looked up, and the cost of following
	// their dependencies.
	Visited int64

	allowed map[plan.Reading]bool
	refused map[plan.Reading]refusal // views whose inputs may not be read
	owners  map[uint32]error         // results of CheckOwner for plain views
	reached map[string][]uint32      // results of indirectInputs, by the ids of the plain views
}

// refusal is a result of Readers.denied.
type refusal struct {
	denied *catalog.Relation
	err    error
}

// Check returns a 42501 rejection unless role may read all the relations. The empty role is
// anonymous and can read only public relations. Relations in the query of a plain view are read
// with the privileges of the view's owner. A reading of a function requires EXECUTE.
func (r *Readers) Check(role string, relations []plan.Reading) error {
	for _, read := range relations {
		if read.By == "" {
			read.By = role
		}
		denied, err := r.denied(read)
		if err != nil {
			return err
		}
		if denied != nil {
			return r.rejection(read.Relation, denied)
		}
	}
	return nil
}

// CheckOwner returns a 42501 rejection unless the owner of a materialized view may read its inputs,
// and likewise the owner of each plain view that its query uses.
func (r *Readers) CheckOwner(view *catalog.Relation) error {
	if !view.Invoker() { // what such a view reads is among the Uses of the materialized view
		if err := r.Check("", allRowsOf(r.named(view), view.Owner)); err != nil {
			return err
		}
	}
	if r.owners == nil {
		r.owners = map[uint32]error{}
	}
	for _, used := range r.plainViews(view) {
		err, checked := r.owners[used.ID]
		if !checked {
			r.owners[used.ID] = nil // DDL rejects cycles, but a stack overflow could not be recovered
			err = r.CheckOwner(used)
			r.owners[used.ID] = err
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// plainViews returns the plain views among the uses of a view.
func (r *Readers) plainViews(view *catalog.Relation) (out []*catalog.Relation) {
	for _, id := range view.Uses {
		if def := r.Catalog.ByID(id); def != nil && def.Kind == catalog.PlainView {
			out = append(out, def)
		}
	}
	return out
}

// denied returns a relation on which the reading role lacks a required SELECT privilege, or nil.
func (r *Readers) denied(read plan.Reading) (*catalog.Relation, error) {
	r.Visited++
	denied, left, err := r.needs(read)
	if len(left) == 0 { // always the case for tables and streams
		return denied, err
	}
	var visited []plan.Reading
	if r.allowed == nil {
		r.allowed, r.refused = map[plan.Reading]bool{}, map[plan.Reading]refusal{}
	}
	for ; len(left) > 0; left = left[1:] {
		next := left[0]
		if r.allowed[next] {
			continue
		}
		r.allowed[next], visited = true, append(visited, next)
		r.Visited++
		denied, also, err := r.needs(next)
		if denied != nil || err != nil {
			for _, v := range visited {
				delete(r.allowed, v)
			}
			r.refused[read] = refusal{denied, err}
			return denied, err
		}
		left = append(left, also...)
	}
	return nil, nil
}

// needs returns the relation as denied if its own grants exclude role. Otherwise it returns the
// other relations that role must be able to read in order to read this one.
func (r *Readers) needs(read plan.Reading) (
	denied *catalog.Relation, also []plan.Reading, err error,
) {
	if known, ok := r.refused[read]; ok {
		return known.denied, nil, known.err
	}
	id, role := read.Relation, read.By
	if err := r.CheckUsage(id, role); err != nil {
		return nil, nil, err
	}
	def := r.Catalog.ByID(id)
	switch {
	case r.dropped(id):
		last, err := r.Last(id)
		if err != nil {
			return nil, nil, err
		}
		return last.needs(read)
	case def == nil && r.droppedModel(id): // its grants have gone with it
		return r.Past.needs(read)
	case def == nil: // if it is no function either, the query reports that it does not exist
		return nil, nil, r.checkExecute(r.Catalog.FunctionByID(id), role)
	case def.Kind == catalog.Errors && !r.OpenErrors:
		// Its rows quote the failed input rows, including values that the view does not expose.
		inputs := r.currentAndPast(def.Of,
			func(_ *Readers, v *catalog.Relation) []uint32 { return v.Inputs })
		return nil, allRowsOf(append([]uint32{def.Of}, inputs...), role), nil
	case def.Of != 0:
		return nil, []plan.Reading{{Relation: def.Of, By: role, Policies: read.Policies}}, nil
	}
	if may, err := r.mayRead(def, read); err != nil || !may {
		return def, nil, err
	}
	if err := r.checkPolicies(def, read); err != nil {
		return nil, nil, err
	}
	if def.Kind != catalog.View && def.Kind != catalog.PlainView {
		// Scripts first, so that the error does not depend on whether a block has arrived meanwhile.
		if err := r.checkScripts(def, read); err != nil {
			return nil, nil, err
		}
		return nil, nil, r.checkPast(def, read)
	}
	if err := r.checkPast(def, read); err != nil {
		return nil, nil, err
	}
	if member, err := auth.ReadsOnlyAsMember(r.Grants, id, def.Owner, role); err != nil || member {
		return nil, allRowsOf(r.jointInputs(def), role), err
	}
	if inherits, err := auth.InheritsReaders(r.Grants, id); err != nil || !inherits {
		return nil, nil, err
	}
	if owns, err := auth.ReadsAsOwner(r.Grants, def.Owner, role); err != nil || owns {
		return nil, nil, err
	}
	return nil, allRowsOf(r.currentAndPast(id, (*Readers).named), role), nil
}

// jointInputs returns the relations of a joint role that a member must be able to read in full to
// read the role's view. Otherwise a view without policies would bypass those of its inputs.
func (r *Readers) jointInputs(view *catalog.Relation) []uint32 {
	if view.Invoker() || view.ActivePolicies() != "" {
		return nil
	}
	return slices.DeleteFunc(r.currentAndPast(view.ID, (*Readers).named), func(id uint32) bool {
		in := r.Catalog.ByID(id)
		return in != nil && (in.Owner != view.Owner || in.Kind == catalog.Errors)
	})
}

// dropped reports whether a relation of Past no longer exists.
func (r *Readers) dropped(id uint32) bool {
	return r.Past != nil && r.Catalog.ByID(id) == nil && r.Past.Catalog.ByID(id) != nil
}

// droppedModel is dropped for a model.
func (r *Readers) droppedModel(id uint32) bool {
	if r.Past == nil || r.Catalog.FunctionByID(id) != nil {
		return false
	}
	f := r.Past.Catalog.FunctionByID(id)
	return f != nil && f.IsModel()
}

// allRowsOf returns readings that apply no policies.
func allRowsOf(relations []uint32, role string) []plan.Reading {
	out := make([]plan.Reading, len(relations))
	for i, id := range relations {
		out[i] = plan.Reading{Relation: id, By: role}
	}
	return out
}

// dependencyLookups is the number of lookups that a unit of DependencyCost counts as.
const dependencyLookups = 4

// currentAndPast concatenates the results of inputs for a view's definitions in this state and in
// Past.
func (r *Readers) currentAndPast(
	view uint32, inputs func(*Readers, *catalog.Relation) []uint32,
) (out []uint32) {
	for state := r; state != nil; state = state.Past {
		if def := state.Catalog.ByID(view); def != nil {
			r.Visited += dependencyLookups * int64(def.DependencyCost())
			out = append(out, inputs(state, def)...)
		}
	}
	return out
}

// named returns the relations that a view's query names directly. The Inputs of a materialized view
// include relations read through plain views; those count only if they are also in Uses.
func (r *Readers) named(view *catalog.Relation) []uint32 {
	reached := r.indirectInputs(view)
	indirect := func(id uint32) bool {
		_, found := slices.BinarySearch(reached, id)
		return found
	}
	out := slices.Clone(view.Uses)
	for _, id := range view.Inputs {
		// A view that excludes late rows reads <stream>_on_time and <stream>_late where its query names
		// the stream.
		in := r.Catalog.ByID(id)
		if !indirect(id) && (in == nil || !indirect(in.Of) || !r.isSubstitute(view, in)) {
			out = append(out, id)
		}
	}
	return out
}

// indirectInputs returns the sorted ids that a materialized view reaches through plain views.
func (r *Readers) indirectInputs(view *catalog.Relation) []uint32 {
	if len(view.Inputs) == 0 {
		return nil
	}
	left := r.plainViews(view)
	var key []byte
	for _, def := range left {
		key = binary.BigEndian.AppendUint32(key, def.ID)
	}
	out, known := r.reached[string(key)]
	if known || len(left) == 0 {
		return out
	}
	for seen := map[uint32]bool{}; len(left) > 0; left = left[1:] {
		r.Visited += 1 + int64(left[0].DependencyCost())
		for _, id := range left[0].Uses {
			if seen[id] {
				continue
			}
			seen[id], out = true, append(out, id)
			if def := r.Catalog.ByID(id); def != nil && def.Kind == catalog.PlainView {
				left = append(left, def)
			}
		}
	}
	if r.reached == nil {
		r.reached = map[string][]uint32{}
	}
	slices.Sort(out)
	r.reached[string(key)] = out
	return out
}

// isSubstitute reports whether view reads the derived relation in as a substitute for its stream.
func (r *Readers) isSubstitute(view, in *catalog.Relation) bool {
	if in.Kind != catalog.Late || !r.ImpliedLate {
		return in.Kind == catalog.OnTime || in.Kind == catalog.Corrections
	}
	r.Visited += int64(view.DependencyCost())
	return slices.ContainsFunc(view.Inputs, func(id uint32) bool {
		other := r.Catalog.ByID(id)
		return other != nil && other.Kind == catalog.OnTime && other.Of == in.Of
	})
}

// rejection returns the error for reading relation id without SELECT on denied.
func (r *Readers) rejection(id uint32, denied *catalog.Relation) *tx.Reject {
	def := r.Catalog.ByID(id)
	if def == nil || def.ID == denied.ID || def.Of == denied.ID {
		rej := tx.RejectSQL("42501", "permission denied for "+denied.Name)
		rej.Hint = "Its owner, " + txt.Quote(denied.Owner) + ", can GRANT SELECT on it."
		return rej
	}
	rej := tx.RejectSQL("42501", "permission denied for "+def.Name)
	rej.Hint = "It shows rows of " + txt.Quote(denied.Name) + ", whose owner, " +
		txt.Quote(denied.Owner) + ", can GRANT SELECT on that."
	return rej
}
