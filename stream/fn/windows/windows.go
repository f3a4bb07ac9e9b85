package windows

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// ID is the number of a window function. Plans store it, so it must never change.
type ID uint8

// The window functions.
const (
	Aggregate   ID = 0 // an aggregate function over the frame
	RowNumber   ID = 1
	Rank        ID = 2
	DenseRank   ID = 3
	PercentRank ID = 4
	CumeDist    ID = 5
	Ntile       ID = 6 // arguments: number of buckets
	Lag         ID = 7 // arguments: value, offset, default
	Lead        ID = 8
	First       ID = 9
	Last        ID = 10
	Nth         ID = 11 // arguments: value, position
)

// Function is the declaration of a window function other than an aggregate.
type Function struct {
	fn.About
	Name     string
	ID       ID
	Args     []value.Kind // Null matches any type
	Optional int          // number of trailing arguments that may be omitted
	Result   value.Kind   // Null means the type of the first argument
	Framed   bool         // the function reads only its frame
	Fails    bool         // the function can raise an error
	// ByRank is set if peers, the rows that tie in the window's order, have the same result.
	ByRank bool
}

// sample holds the input rows of the examples.
const sample = "('a', 10), ('b', 20), ('c', 20)"

// about builds the documentation of a function. want lists the results for the rows of sample,
// separated by commas.
func about(doc, call, want string) fn.About {
	want = strings.ReplaceAll(want, ", ", "\n")
	return fn.About{Doc: doc, Examples: []fn.Example{{Call: call, Want: want, Over: sample}}}
}

// shifted lists the argument kinds of lag and lead: the value, the offset and the default.
var shifted = []value.Kind{value.Null, value.Int4, value.Null}

// table holds the functions, indexed by ID.
var table = [...]*Function{
	RowNumber: {
		About: about("Returns the number of the current row within its partition, counting from 1.",
			"row_number() OVER (ORDER BY x)", "1, 2, 3"),
		Name: "row_number", Result: value.Int8,
	},
	Rank: {
		About: about("Returns the rank of the current row, with gaps: the row number of its first peer.",
			"rank() OVER (ORDER BY y DESC)", "3, 1, 1"),
		Name: "rank", Result: value.Int8, ByRank: true,
	},
	DenseRank: {
		About: about("Returns the rank of the current row, without gaps.",
			"dense_rank() OVER (ORDER BY y DESC)", "2, 1, 1"),
		Name: "dense_rank", Result: value.Int8, ByRank: true,
	},
	PercentRank: {
		About: about("Returns the relative rank of the current row, from 0 to 1.",
			"percent_rank() OVER (ORDER BY y)", "0, 0.5, 0.5"),
		Name: "percent_rank", Result: value.Float8, ByRank: true,
	},
	CumeDist: {
		About: about(
			"Returns the fraction of partition rows that precede or are peers of the current row.",
			"cume_dist() OVER (ORDER BY x DESC)", "1, 0.6666666666666666, 0.3333333333333333"),
		Name: "cume_dist", Result: value.Float8, ByRank: true,
	},
	Ntile: {
		About: about(
			"Returns a bucket number from 1 to n, dividing the partition as equally as possible.",
			"ntile(2) OVER (ORDER BY x)", "1, 1, 2"),
		Name: "ntile", Args: []value.Kind{value.Int4}, Result: value.Int4, Fails: true,
	},
	Lag: {
		About: about("Returns the value at the row that is n rows before the current one (1 by default).",
			"lag(x) OVER (ORDER BY x)", "NULL, a, b"),
		Name: "lag", Args: shifted, Optional: 2,
	},
	Lead: {
		About: about("Returns the value at the row that is n rows after the current one (1 by default).",
			"lead(x) OVER (ORDER BY x)", "b, c, NULL"),
		Name: "lead", Args: shifted, Optional: 2,
	},
	First: {
		About: about("Returns the value at the first row of the window frame.",
			"first_value(x) OVER (ORDER BY x)", "a, a, a"),
		Name: "first_value", Args: []value.Kind{value.Null}, Framed: true,
	},
	Last: {
		About: about("Returns the value at the last row of the window frame.",
			"last_value(x) OVER (ORDER BY x)", "a, b, c"),
		Name: "last_value", Args: []value.Kind{value.Null}, Framed: true,
	},
	Nth: {
		About: about("Returns the value at the nth row of the window frame.",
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

// ByName returns the function with the given SQL name, or nil if there is none.
func ByName(name string) *Function {
	for _, f := range All() {
		if f.Name == name {
			return f
		}
	}
	return nil
}

// All returns all functions in order of ID.
func All() []*Function { return table[1:] }

// Valid reports whether id is a known window function or Aggregate.
func (id ID) Valid() bool { return int(id) < len(table) }

// Def returns the declaration of the function, or nil for Aggregate.
func (id ID) Def() *Function { return table[id] }
