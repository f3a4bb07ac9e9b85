package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/internal/canon"
	"weir/stream/expr"
	"weir/stream/value"
)

// Given is a placeholder for rows that another part of the same statement produces, and that
// therefore exist only when the statement runs. Fill replaces it with those rows. It never occurs
// in a stored plan.
type Given struct {
	Number int // identifies the part of the statement
	Fields []Field
	Key    []int // columns that are unique; nil if none are known
	// Numbered is set if the last field is the row's position, which Fill adds.
	Numbered bool
}

// Schema implements Node.
func (n *Given) Schema() []Field { return n.Fields }

// Children implements Node.
func (n *Given) Children() []Node { return nil }

// With implements Node.
func (n *Given) With([]Node) Node { return n }

// Scalars implements Node.
func (n *Given) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Given) WithScalars([]expr.Expr) Node { return n }

func (n *Given) props([]Props) Props {
	return Props{Key: n.Key, AppendOnly: true, Frozen: make([]bool, len(n.Fields))}
}

func (n *Given) check() error {
	if n.Number < 0 {
		return errors.New("negative statement part number")
	}
	return allInRange(n.Key, len(n.Fields))
}

func (n *Given) describe() string {
	return fmt.Sprintf("Given %d [%s]", n.Number, strings.Join(names(n.Fields), ", "))
}

// encode is used only to compare nodes. The encoding is never decoded.
func (n *Given) encode(b []byte) []byte {
	b = canon.AppendUvarint(append(b, tagGiven), uint64(n.Number))
	return appendInts(appendFields(b, n.Fields), n.Key)
}

// GivenBy returns the distinct numbers of the Given nodes in a plan, in ascending order.
func GivenBy(n Node) (out []int) {
	Walk(n, func(n Node) {
		if g, ok := n.(*Given); ok {
			out = append(out, g.Number)
		}
	})
	slices.Sort(out)
	return slices.Compact(out)
}

// Fill replaces each Given node with a Values node that contains its rows.
func Fill(n Node, rows func(number int) [][]value.Datum) Node {
	if g, ok := n.(*Given); ok {
		out := &Values{Fields: g.Fields, Rows: rows(g.Number)}
		if g.Numbered {
			out.Rows = slices.Clone(out.Rows)
			for i, r := range out.Rows {
				out.Rows[i] = append(slices.Clip(r), value.NewInt8(int64(i)))
			}
		}
		return out
	}
	old := n.Children()
	kids, changed := make([]Node, len(old)), false
	for i, c := range old {
		kids[i] = Fill(c, rows)
		changed = changed || kids[i] != c
	}
	if !changed {
		return n
	}
	return n.With(kids)
}
