package fn

import (
	"slices"

	"weir/protocol/feature"
)

// Example is a call in SQL syntax together with its result in text form.
type Example struct {
	Call, Want string
	// Over lists the input rows (x, y) of an aggregate or window function, in VALUES syntax.
	Over string
}

// Topic is the section of the function reference in which a function is listed.
type Topic uint8

// The topics, in the order of their sections.
const (
	TopicComparisons Topic = iota + 1
	TopicNumbers
	TopicTexts
	TopicPatterns
	TopicBytes
	TopicTimes
	TopicFormats
	TopicArrays
	TopicJSON
	TopicRanges
)

// String returns the heading of the section.
func (t Topic) String() string {
	return [...]string{
		"Other functions", "Comparisons and conditions", "Numbers", "Text", "Patterns",
		"Bytes and hashes", "Dates and times", "Formats", "Arrays", "JSON", "Ranges",
	}[t]
}

// Added sets the protocol version that introduced f.
func (f *Form) Added(since feature.Since) *Form {
	f.about().Since = since
	return f
}

// Under assigns topic t to those of the given functions that have no topic yet, and returns all of
// them.
func Under(t Topic, families ...[]*Form) []*Form {
	all := slices.Concat(families...)
	for _, f := range all {
		if f.Topic == 0 {
			f.Topic = t
		}
	}
	return all
}

// About holds the documentation and SQL syntax of a function. If a name has several overloads, only
// one of them carries it.
type About struct {
	Doc      string    // one sentence, which does not repeat the name
	Examples []Example // PostgreSQL returns the same results
	Aliases  []string  // alternative SQL names
	Symbols  []string  // operators that call the function; "unary -" is a prefix operator
	// SQL syntax with %s for each operand, such as "%s IS NULL"; empty for call syntax
	Written string
	Unnamed bool // available only as an operator, not by name
	Own     bool // PostgreSQL has no such function to compare with
	// Since is the first protocol version that has the function. Every overload must carry it.
	Since feature.Since
}

// about returns f.About, allocating it on first use, since most overloads have none.
func (f *Form) about() *About {
	if f.About == nil {
		f.About = &About{}
	}
	return f.About
}

// Describe sets the description of f and adds an example.
func (f *Form) Describe(doc, call, want string) *Form {
	f.about().Doc = doc
	return f.Example(call, want)
}

// Example adds an example to f. An overload may have examples even if another one carries the
// description.
func (f *Form) Example(call, want string) *Form {
	f.about().Examples = append(f.Examples, Example{Call: call, Want: want})
	return f
}

// In sets the topic of f, overriding that of its group.
func (f *Form) In(t Topic) *Form {
	f.Topic = t
	return f
}

// Also sets the alternative names of f.
func (f *Form) Also(names ...string) *Form {
	f.about().Aliases = names
	return f
}

// Operator makes the symbols operators for f. Calls are still printed in function syntax.
func (f *Form) Operator(symbols ...string) *Form {
	f.about().Symbols = symbols
	return f
}

// Infix makes the symbols binary operators for f. Calls are printed with the first symbol.
func (f *Form) Infix(symbols ...string) *Form {
	return f.Operator(symbols...).As("%s " + symbols[0] + " %s")
}

// Prefix makes symbol a prefix operator for f.
func (f *Form) Prefix(symbol string) *Form {
	return f.Operator("unary " + symbol).As(symbol + " %s")
}

// As sets the SQL syntax in which calls of f are printed, with %s for each operand.
func (f *Form) As(written string) *Form {
	f.about().Written = written
	return f
}

// OnlyOperator makes f available only as an operator, not by name.
func (f *Form) OnlyOperator() *Form {
	f.about().Unnamed = true
	return f
}

// Describe sets the description of f and adds an example, whose result has one line per row.
func (f *SetForm) Describe(doc, call, want string) *SetForm {
	f.Doc = doc
	return f.Example(call, want)
}

// Example adds an example to f.
func (f *SetForm) Example(call, want string) *SetForm {
	f.Examples = append(f.Examples, Example{Call: call, Want: want})
	return f
}
