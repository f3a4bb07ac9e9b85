package catalog

import (
	"encoding/binary"
	"slices"
)

// Options of a successor, which its view does not take over.
const (
	// optionHandsOver: views without a successor read the view, and must receive the difference
	// between its rows and the successor's before the swap.
	optionHandsOver = "weir.hands_over"
	optionInherits  = "weir.inherits"
)

// OptionCutover marks a view whose plan applies an earlier query to some windows. Its SQL text has
// only the latest one.
const OptionCutover = "weir.cutover"

// optionStates lists where the operator states of a view are stored, if it has inherited any.
const optionStates = "weir.states"

// HandsOver reports whether a successor keeps the difference between its rows and its view's.
func (r *Relation) HandsOver() bool { return r.Options.Get(optionHandsOver) != "" }

// WithHandover returns a copy of the options for which HandsOver is true.
func (o Options) WithHandover() Options { return o.With(optionHandsOver, "on") }

// handoverBegun is the value of optionHandsOver for which Switching is true.
const handoverBegun = "begun"

// Switching reports whether a successor has begun a handover that cannot be undone. Its group then
// finishes that and is swapped in, even if it is suspended meanwhile.
func (r *Relation) Switching() bool { return r.Options.Get(optionHandsOver) == handoverBegun }

// Switches reports whether a group of successors has one that is Switching.
func Switches(group []*Relation) bool { return slices.ContainsFunc(group, (*Relation).Switching) }

// BeginSwitch makes a successor that hands over Switching, and returns its new definition.
func (c *Catalog) BeginSwitch(successor uint32) *Relation {
	s := *c.successors[successor]
	s.Options = s.Options.With(optionHandsOver, handoverBegun)
	c.successors[s.ID] = &s
	return &s
}

// Inheritance says which operators a successor will take over from its view, with their state.
// Until then it reads their output.
type Inheritance struct {
	From, To, Changed uint32 // as in plan.Graft
	Groups            bool   // likewise
	Partial           bool   // its other operators may lack rows that they need
}

// WithInheritance returns a copy of the options for which Inherits returns in.
func (o Options) WithInheritance(in Inheritance) Options {
	b, _ := binary.Append(nil, binary.BigEndian, in) // it has a fixed size
	return o.With(optionInherits, string(b))
}

// Inherits returns what a successor has yet to take over from its view, or nil.
func (r *Relation) Inherits() *Inheritance {
	text := r.Options.Get(optionInherits)
	if text == "" {
		return nil
	}
	in := new(Inheritance)
	if _, err := binary.Decode([]byte(text), binary.BigEndian, in); err != nil {
		return nil
	}
	return in
}

// StateName identifies a stored operator state. An inherited state keeps its name, because renaming
// it would take time in proportion to its size.
type StateName struct {
	Storage uint64
	Number  uint32
}

const stateNameBytes = 12

// StateName returns the name of the state of a view with the given number. The list of inherited
// names begins with the storage id that it belongs to, so a view with new storage ignores it.
func (r *Relation) StateName(number int) StateName {
	list, at := r.Options.Get(optionStates), 8+stateNameBytes*number
	if len(list) < at+stateNameBytes || binary.BigEndian.Uint64([]byte(list[:8])) != r.Storage {
		return StateName{r.StorageID(), uint32(number)}
	}
	name := []byte(list[at : at+stateNameBytes])
	return StateName{binary.BigEndian.Uint64(name), binary.BigEndian.Uint32(name[8:])}
}

// WithStatesOf returns a copy of the options under which the states of a view keep the names that
// they have in old. A definition that keeps the storage must keep those too.
func (o Options) WithStatesOf(old *Relation) Options {
	return o.With(optionStates, old.Options.Get(optionStates))
}

// Inherited records that a successor has taken over operators, and that its states now have the
// given names. It returns the successor's new definition.
func (c *Catalog) Inherited(successor uint32, states []StateName) *Relation {
	s := *c.successors[successor]
	list, _ := binary.Append(binary.BigEndian.AppendUint64(nil, s.Storage), binary.BigEndian, states)
	s.Options = s.Options.With(optionInherits, "").With(optionStates, string(list))
	c.successors[s.ID] = &s
	return &s
}

// SucceedAll is like Succeed, but creates successors only for the given views, which must be in
// dependency order. The first is the one whose definition changes.
func (c *Catalog) SucceedAll(views []*Relation) []*Relation {
	next := c.Next().Clone()
	next.reshapeIndexes(views[0])
	next.Replace(views[0])
	views = slices.Clone(views)
	for i, v := range views {
		fresh := *v
		fresh.Options, views[i] = v.Options.With(optionStates, ""), &fresh
	}
	return c.succeed(next, views)
}

// HasInherited reports whether a successor has taken over states, which its view then lacks.
func (r *Relation) HasInherited() bool { return r.Options.Get(optionStates) != "" }

// SucceedAgain is like SucceedAll, but changes no definition. It also accepts successors, which it
// replaces with equal ones.
func (c *Catalog) SucceedAgain(views []*Relation) []*Relation {
	views = slices.Clone(views)
	for i, v := range views {
		views[i] = promoted(v)
		views[i].Options = v.Options.With(optionStates, "")
	}
	return c.succeed(c.Next().Clone(), views)
}
