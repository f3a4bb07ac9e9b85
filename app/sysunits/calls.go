package sysunits

import (
	"bytes"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
)

// Calls collects the functions that a statement calls itself, or through the plain views, inlined
// functions and defaults that become part of it. It omits what the statements of routines call.
type Calls struct {
	Catalog *catalog.Catalog
	// Functions has a reading for each function; see Readers.Check.
	Functions []plan.Reading
	// Indirect lists the calls of interpreted routines that a definition has chosen.
	Indirect []IndirectCall
	// Sequences lists the changes of sequences that a definition has chosen.
	Sequences []SequenceCall
	// Visited counts the work, as in Readers.
	Visited int64

	below map[uint32][]*catalog.Function // the results of visit
}

// IndirectCall is a call of an interpreted routine by a view, a function or a table's default.
type IndirectCall struct {
	From    catalog.Object
	Routine *catalog.Function
}

// SequenceCall is a call of nextval or setval by a view, a function or a default.
type SequenceCall struct {
	From catalog.Object
	Next *catalog.Relation // the sequence of nextval; nil for setval
}

// Add adds the functions among the bindings of a statement, and its plain views.
func (c *Calls) Add(bindings []catalog.Binding, views []uint32) {
	for _, b := range bindings {
		if b.Class == catalog.ClassFunction {
			c.visit(b.ID)
		}
	}
	for _, id := range views {
		c.visit(id)
	}
}

// AddDefaults adds the interpreted routines and the calls of setval in the defaults of a table.
// nextval is left out, since a default can name a sequence only with a privilege on it. callees
// returns the functions that the table has inlined.
func (c *Calls) AddDefaults(table *catalog.Relation, callees func(*catalog.Relation) []uint32) {
	var ids []uint32
	acts := false
	for _, col := range table.Columns {
		from := catalog.Object{Relation: table}
		if col.DomainDefault {
			from = c.Catalog.Object(col.Domain)
		}
		c.addSequences(from, col.Default, nil)
		acts = acts || bytes.Contains(col.Default, []byte(volatile.Next)) ||
			bytes.Contains(col.Default, []byte(volatile.Set))
		if bytes.Contains(col.Default, []byte(volatile.Routine)) {
			e, _, _ := expr.DecodeExpr(col.Default)
			called := appendRoutines(nil, e)
			c.Visited += int64(len(col.Default) / bytesPerLookup)
			if ids, acts = append(ids, called...), true; col.DomainDefault {
				c.follow(from, called)
			}
		}
	}
	if c.follow(catalog.Object{Relation: table}, ids); !acts {
		return
	}
	// The owner of an inlined function can replace its body in the default. Calling it there needs no
	// privilege, so it is not among the Functions.
	for _, o := range table.Options {
		c.Visited += int64(len(o.Value) / bytesPerLookup)
	}
	called := len(c.Functions)
	for _, id := range callees(table) {
		c.visit(id)
	}
	c.Functions = c.Functions[:called]
}

// bytesPerLookup is the size of a definition that can be decoded in the time of a lookup.
const bytesPerLookup = 32

// bytesPerSearch is the size of one that can be searched for a name in that time.
const bytesPerSearch = 1024

func appendRoutines(ids []uint32, e expr.Expr) []uint32 {
	expr.Walk(e, func(e expr.Expr) bool {
		if id := expr.RoutineOf(e); id != 0 {
			ids = append(ids, id)
		}
		return true
	})
	return ids
}

// visit returns the interpreted routines that an object is or calls, one for each owner.
func (c *Calls) visit(id uint32) []*catalog.Function {
	o := c.Catalog.Object(id)
	found, seen := c.below[id]
	if c.Visited++; seen || o.Function == nil &&
		(o.Relation == nil || o.Relation.Kind != catalog.PlainView) {
		return found
	}
	if c.below == nil {
		c.below = map[uint32][]*catalog.Function{}
	}
	c.below[id] = nil // definitions of protocol version 2 can form a cycle
	f, options := o.Function, catalog.Options(nil)
	if f == nil {
		options = o.Relation.Options
	} else {
		c.Functions, options = append(c.Functions, plan.Reading{Relation: id}), f.Options
	}
	switch {
	case f != nil && f.Interpreted():
		c.below[id] = []*catalog.Function{f}
	case f != nil && IsDefiner(f): // it calls with its owner's privileges
		c.Visited += int64(f.RoutineBytes() / bytesPerLookup)
	default:
		c.Visited += int64(options.BindingBytes() / bytesPerLookup)
		reads := o.Reads()
		if f != nil {
			c.addSequences(o, f.Body, reads)
		} else {
			c.addSequences(o, o.Relation.Plan, reads)
		}
		c.below[id] = c.follow(o, reads)
	}
	return c.below[id]
}

// addSequences adds the changes of sequences in the encoded plan or expression of a definition.
// named lists the objects that it names.
func (c *Calls) addSequences(from catalog.Object, code []byte, named []uint32) {
	if bytes.Contains(code, []byte(volatile.Set)) {
		c.Sequences = append(c.Sequences, SequenceCall{From: from})
	}
	c.Visited += int64(len(code) / bytesPerSearch)
	// The code of a table function is a text, so it counts as changing each sequence that it names.
	isText := from.Function != nil && from.Function.Kind() == catalog.TableFunction
	if len(named) == 0 || !isText && !bytes.Contains(code, []byte(volatile.Next)) {
		return
	}
	for _, id := range named {
		if r := c.Catalog.ByID(id); r != nil && r.Sequence != nil {
			c.Sequences = append(c.Sequences, SequenceCall{from, r})
		}
	}
}

// follow is visit for all that a definition names.
func (c *Calls) follow(from catalog.Object, ids []uint32) (out []*catalog.Function) {
	for _, id := range ids {
		for _, f := range c.visit(id) {
			c.Visited += 1 + int64(len(out)/16)
			if !slices.ContainsFunc(out, func(o *catalog.Function) bool { return o.Owner == f.Owner }) {
				out, c.Indirect = append(out, f), append(c.Indirect, IndirectCall{from, f})
			}
		}
	}
	return out
}

// Sources returns the plain views and the functions that the statement has taken over or calls.
func (c *Calls) Sources(views []uint32) []uint32 {
	ids := slices.Clone(views)
	for _, f := range c.Functions {
		ids = append(ids, f.Relation)
	}
	return ids
}
