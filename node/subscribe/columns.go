package subscribe

import (
	"fmt"
	"slices"

	"weir/client/api"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Columns finds the columns of a changefeed in later definitions of its relation. It is immutable.
//
// A column keeps its identity when it is renamed. When the query of a view is replaced, which can
// reorder its columns, they are recognised by their names.
type Columns struct {
	// Bound is the definition against which the changefeed was bound, and Now the current one.
	Bound, Now *catalog.Relation
	// At has the index in Now's row space of each column in Bound's, or -1 for one that is gone. The
	// columns that the changefeed reads are never gone.
	At []int

	read []int
}

// NewColumns returns the Columns of a changefeed that reads the given columns of def's row space.
func NewColumns(def *catalog.Relation, read []int) *Columns {
	c := &Columns{Bound: def, Now: def, read: read}
	for i := range def.RowSpace() {
		c.At = append(c.At, i)
	}
	return c
}

// ColumnsOf returns the Columns of a query over the relation def.
func ColumnsOf(def *catalog.Relation, query plan.Node) *Columns {
	var read []int
	plan.Walk(query, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok && s.Relation == def.ID {
			read = append(read, s.Columns...)
		}
	})
	return NewColumns(def, read)
}

// Next returns the Columns under another definition, or the error that ends the changefeed. when
// says where that definition begins, as in "at height 12".
func (c *Columns) Next(now *catalog.Relation, when string) (*Columns, error) {
	if now == c.Now {
		return c, nil
	}
	bound, space := c.Bound.RowSpace(), now.RowSpace()
	next := &Columns{Bound: c.Bound, Now: now, read: c.read, At: c.locate(now)}
	for i, at := range next.At {
		problem := ""
		switch was := &bound[i]; {
		case at < 0 || space[at].Hidden && !was.Hidden:
			problem = "was dropped"
		case space[at].Type.Loose() != was.Type.Loose():
			problem, next.At[i] = "changed its type", -1
		case !was.Hidden && space[at].Name != was.Name && shownColumn(now, was.Name) >= 0:
			problem = "gave its name to another column" // a resumed changefeed would read that one
		}
		// The stored rows of a table or stream are decoded in the types of one definition.
		undecodable := at >= 0 && next.At[i] < 0 && now.Kind != catalog.View
		if problem != "" && (undecodable || slices.Contains(c.read, i)) {
			return nil, Incompatible(
				fmt.Sprintf("column %q of %q %s %s", bound[i].Name, now.Name, problem, when))
		}
	}
	if now.Kind == catalog.View && !next.keepsKey() {
		return nil, Incompatible(fmt.Sprintf("materialized view %q changed its key %s", now.Name, when))
	}
	return next, nil
}

// Incompatible returns the error for a change that a changefeed cannot express.
func Incompatible(message string) error {
	return &pgwire.Error{SQLState: "55000", Message: message, Hint: api.HintIncompatible}
}

// locate returns At for another definition.
func (c *Columns) locate(now *catalog.Relation) []int {
	out := slices.Repeat([]int{-1}, len(c.At))
	if now.Kind != catalog.View {
		// Dropped columns stay in place as hidden ones. Added ones may precede those that a log supplies.
		n := 0
		for at, column := range now.RowSpace() {
			if column.Since <= c.Bound.Version && n < len(out) {
				out[n], n = at, n+1
			}
		}
		return out
	}
	for i, at := range c.At {
		switch {
		case at < 0:
		case now.Storage == c.Now.Storage && len(now.Columns) == len(c.Now.Columns):
			out[i] = at
		case !c.Now.Columns[at].Hidden:
			out[i] = shownColumn(now, c.Now.Columns[at].Name)
		case slices.Contains(c.Now.Key, at):
			if k := slices.Index(c.Now.Key, at); k < len(now.Key) && !slices.Contains(out, now.Key[k]) {
				out[i] = now.Key[k]
			}
		default:
			out[i] = slices.IndexFunc(now.Columns, func(o catalog.Column) bool {
				return o.Hidden && o.Name == c.Now.Columns[at].Name
			})
		}
	}
	return out
}

func shownColumn(def *catalog.Relation, name string) int {
	return slices.IndexFunc(def.Columns, func(c catalog.Column) bool {
		return !c.Hidden && c.Name == name
	})
}

// keepsKey reports whether Now has the key of Bound, if that has one.
func (c *Columns) keepsKey() bool {
	return len(c.Bound.Key) == 0 ||
		slices.EqualFunc(c.Bound.Key, c.Now.Key, func(was, is int) bool { return c.At[was] == is })
}

// Moved reports whether a row of Now differs from one of Bound in the number or order of columns.
func (c *Columns) Moved() bool {
	for i, at := range c.At {
		if at != i {
			return true
		}
	}
	return len(c.At) != len(c.Now.RowSpace())
}

// Names returns the names that Now has for columns of Bound which the changefeed reads.
func (c *Columns) Names(of []int) (names []string) {
	space := c.Now.RowSpace()
	for _, i := range of {
		names = append(names, space[c.At[i]].Name)
	}
	return names
}

// CheckLabels returns an error if an enum among the columns that the changefeed reads has lost a
// label between two catalogs. Rows that were delivered with it could never be retracted.
func (c *Columns) CheckLabels(then, now *catalog.Catalog, when string) error {
	if then == now {
		return nil
	}
	space := c.Bound.RowSpace()
	for _, was := range then.Types() {
		is := now.ByID(was.ID)
		if is == nil || is == was || !slices.ContainsFunc(c.read, func(i int) bool {
			t := space[i].Type
			return max(t.EnumNumber(), t.ElemType().EnumNumber()) == int(was.Number)
		}) {
			continue
		}
		left := is.Labels()
		for _, label := range was.Labels() {
			at := slices.Index(left, label)
			if at < 0 {
				return Incompatible(fmt.Sprintf("a label of type %q was renamed %s", was.Name, when))
			}
			left = left[at+1:]
		}
	}
	return nil
}
