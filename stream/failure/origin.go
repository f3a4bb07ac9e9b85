package failure

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Origin is a stream whose values reach a failing operator unchanged.
type Origin struct {
	Stream *catalog.Relation
	// Columns has, for each column of the operator's input, that of the stream's row space or -1.
	Columns []int
	scanned int // the number of the stream's columns that the plan reads
}

// Decides reports whether all rows with the same values in some of the Columns fail alike.
// Otherwise a filter or a join on another column may have removed some.
func (o Origin) Decides(columns []int) bool {
	return len(slices.Compact(slices.Sorted(slices.Values(columns)))) == o.scanned
}

// Select returns those of the known values of a failed row that come from the stream, and their
// columns in it.
func (o Origin) Select(known []value.Datum) (columns []int, values []value.Datum) {
	for i, d := range known {
		if o.Columns[i] >= 0 {
			columns, values = append(columns, o.Columns[i]), append(values, d)
		}
	}
	return columns, values
}

// inputTypes returns the types of the concatenated inputs of a node.
func (s *site) inputTypes() (types []value.Type) {
	for _, child := range s.children {
		types = append(types, plan.Types(child.fields)...)
	}
	return types
}

// Values returns the known values of a row that has failed in an operator with Origins.
func (t *Tracer) Values(view uint32, op int64, input string) []value.Datum {
	return knownValues(t.plans[view][op-1].inputTypes(), input)
}

// Origins returns the streams with a value that can make an operator of a view fail. There are none
// behind an aggregate, whose rows have no single sender.
func (t *Tracer) Origins(view uint32, op int64, cat Relations) (out []Origin) {
	if op < 1 || op > int64(len(t.plans[view])) {
		return nil
	}
	s := t.plans[view][op-1]
	var suspects []int
	for _, e := range s.node.Scalars() {
		if expr.CanFail(e) {
			suspects = append(suspects, expr.Columns(e)...)
		}
	}
	var descend func(s *site, columns []int)
	// inputs follows columns of the concatenated inputs of a node.
	inputs := func(children []*site, columns []int) {
		first := 0
		for _, child := range children {
			descend(child, mapColumns(columns, func(c int) int {
				if c >= first+len(child.fields) {
					return -1
				}
				return max(c-first, -1)
			}))
			first += len(child.fields)
		}
	}
	descend = func(s *site, columns []int) {
		if !slices.ContainsFunc(suspects, func(c int) bool { return columns[c] >= 0 }) ||
			!t.Pay(s.work) {
			return
		}
		switch n := s.node.(type) {
		case *plan.Scan:
			if def := cat.ByID(n.Relation); def.Events() {
				out = append(out, originOf(s, def, columns, cat))
			} else if t.Has(def.ID) && !s.reshaped {
				descend(t.plans[def.ID][0], mapColumns(columns, func(c int) int { return n.Columns[c] }))
			}
		case *plan.Project:
			descend(s.children[0], mapColumns(columns, func(c int) int {
				if column, ok := n.Exprs[c].(expr.Column); ok {
					return column.Index
				}
				return -1
			}))
		case *plan.UnionAll:
			for _, child := range s.children {
				descend(child, columns)
			}
		case *plan.Join, *plan.Asof:
			inputs(s.children, columns)
		case *plan.Filter, *plan.Window, *plan.Flatten, *plan.EmitOnClose, *plan.Admit, *plan.Lateness,
			*plan.Retract, *plan.TemporalFilter, *plan.Frontier, *plan.LateInput, *plan.DropClosed:
			inputs(s.children[:1], columns)
		}
	}
	switch s.node.(type) {
	case *plan.Filter, *plan.Project, *plan.Flatten, *plan.Join:
		inputs(s.children, firstColumns(len(s.inputTypes())))
	}
	return out
}

// originOf finds the columns of a scan by name, since the stream may have gained others since.
func originOf(scan *site, def *catalog.Relation, columns []int, cat Relations) Origin {
	if def.Of != 0 {
		def = cat.ByID(def.Of)
	}
	all := def.RowSpace()
	return Origin{def, mapColumns(columns, func(c int) int {
		return slices.IndexFunc(all, func(o catalog.Column) bool { return o.Name == scan.fields[c].Name })
	}), len(scan.fields)}
}

// mapColumns applies f to the columns that are not -1.
func mapColumns(columns []int, f func(int) int) []int {
	out := slices.Clone(columns)
	for i, c := range out {
		if c >= 0 {
			out[i] = f(c)
		}
	}
	return out
}
