package windows

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// ID is the number of a window function, which plans store: it is frozen.
type ID uint8

// The window functions.
const (
	Aggregate   ID = 0 // an aggregate function over the frame
	RowNumber   ID = 1
	Rank        ID = 2
	DenseRank   ID = 3
	PercentRank ID = 4
	CumeDist    ID = 5
	Ntile       ID = 6 // of the number of buckets
	Lag         ID = 7 // of value, offset, default
	Lead        ID = 8
	First       ID = 9
	Last        ID = 10
	Nth         ID = 11 // of value, position
)

// Function is all that is declared of a window function that is no aggregate.
type Function struct {
	fn.About
	Name     string
	ID       ID
	Args     []value.Kind // Null: any type
	Optional int          // arguments at the end that may be left out
	Result   value.Kind   // Null: that of the first argument
	Framed   bool         // it sees its frame only
	Fails    bool         // it can raise an error
	// ByRank: rows that are equal in the order of the window have one result.
	ByRank bool
}

// sample are the rows of the examples.
const sample = "('a', 10), ('b', 20), ('c', 20)"

// about has the results of the sample's rows one after the other.
func about(doc, call, gives string) fn.About {
	gives = strings.ReplaceAll(gives, ", ", "\n")
	return fn.About{Doc: doc, Examples: []fn.Example{{Call: call, Want: gives, Over: sample}}}
}

// shifted are the value, how many rows away it stands, and what there is where no row is.
var shifted = []value.Kind{value.Null, value.Int4, value.Null}

// table has the functions by number.
var table = [...]*Function{
	RowNumber: {
		About: about("The number of the row in its partition, from 1.",
			"row_number() OVER (ORDER BY x)", "1, 2, 3"),
		Name: "row_number", Result: value.Int8,
	},
	Rank: {
		About: about("The row number of the first row that is equal in the order, so ranks have gaps.",
			"rank() OVER (ORDER BY y DESC)", "3, 1, 1"),
		Name: "rank", Result: value.Int8, ByRank: true,
	},
	DenseRank: {
		About: about("The rank without gaps.", "dense_rank() OVER (ORDER BY y DESC)", "2, 1, 1"),
		Name:  "dense_rank", Result: value.Int8, ByRank: true,
	},
	PercentRank: {
		About: about("The rank as a fraction from 0, for the first row, to 1.",
			"percent_rank() OVER (ORDER BY y)", "0, 0.5, 0.5"),
		Name: "percent_rank", Result: value.Float8, ByRank: true,
	},
	CumeDist: {
		About: about("The fraction of the partition's rows that come before the row or are equal to it.",
			"cume_dist() OVER (ORDER BY x DESC)", "1, 0.6666666666666666, 0.3333333333333333"),
		Name: "cume_dist", Result: value.Float8, ByRank: true,
	},
	Ntile: {
		About: about("The row's bucket, from 1, of n equal ones for an argument n.",
			"ntile(2) OVER (ORDER BY x)", "1, 1, 2"),
		Name: "ntile", Args: []value.Kind{value.Int4}, Result: value.Int4, Fails: true,
	},
	Lag: {
		About: about("The value of the row before, or n rows before for a second argument n.",
			"lag(x) OVER (ORDER BY x)", "NULL, a, b"),
		Name: "lag", Args: shifted, Optional: 2,
	},
	Lead: {
		About: about("The value of the next row, or n rows after for a second argument n.",
			"lead(x) OVER (ORDER BY x)", "b, c, NULL"),
		Name: "lead", Args: shifted, Optional: 2,
	},
	First: {
		About: about("The value of the first row of the frame.",
			"first_value(x) OVER (ORDER BY x)", "a, a, a"),
		Name: "first_value", Args: []value.Kind{value.Null}, Framed: true,
	},
	Last: {
		About: about("The value of the last row of the frame.",
			"last_value(x) OVER (ORDER BY x)", "a, b, c"),
		Name: "last_value", Args: []value.Kind{value.Null}, Framed: true,
	},
	Nth: {
		About: about("The value of the row at a position of the frame.",
			"nth_value(x, 2) OVER (ORDER BY x)", "NULL, b, b"),
		Name: "nth_value", Args: []value.Kind{value.Null, value.Int4}, Framed: true, Fails: true,
	},
}

func init() {
	for id, f := range table {
		if f != nil {
			f.ID = ID(id)
		}
	}
}

// ByName returns the function that SQL calls by a name, nil if there is none.
func ByName(name string) *Function {
	for _, f := range All() {
		if f.Name == name {
			return f
		}
	}
	return nil
}

// All returns every function in the order of numbers.
func All() []*Function { return table[1:] }

// Valid reports whether there is such a function, Aggregate included.
func (id ID) Valid() bool { return int(id) < len(table) }

// Def returns the declaration of a function that is no aggregate.
func (id ID) Def() *Function { return table[id] }
