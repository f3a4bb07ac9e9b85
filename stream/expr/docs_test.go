package expr_test

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

var rewriteFunctions = flag.Bool("functions", false, "write the pages that list functions anew")

const functionsHead = `# Functions

This page lists the SQL operators and functions by topic. Unless noted otherwise, PostgreSQL 15
returns the same result for each example. The results t and f mean true and false.
[differences.md](differences.md) lists the cases in which results and errors differ.

In the signatures, *any* stands for any type. It is the same type throughout a signature, and is the
element type of *any[]*. *number* is any numeric type, *integer* is int2, int4 or int8, and
*timestamp(tz)* is timestamp or timestamptz. A *range*, *multirange* and *element* have the same
type of bounds. Arguments in brackets are optional, and an ellipsis marks an argument that can be
repeated. Casts work as in PostgreSQL, and arrays are cast element by element.
`

// topicNotes are what the declarations cannot say of a topic.
var topicNotes = map[fn.Topic]string{
	fn.TopicComparisons: "`AND`, `OR`, `BETWEEN`, `IN`, `CASE`, `coalesce` and `nullif` are " +
		"also supported.\n" +
		"`x op ANY (array)` and `x op ALL (array)` apply an operator to x and each element.",
	fn.TopicTimes: "Like `now()`, `current_date`, `localtime`, `localtimestamp` and " +
		"`statement_timestamp()` are based on\nthe block time.",
	fn.TopicRanges: "Other sections list what [ranges](ranges.md) share with other types: `lower` " +
		"and `upper` (the bounds), `@>`, `<@`, `&&`,\n`<<` and `>>` (entirely before and after), " +
		"`+`, `*` and `-` (union, intersection and difference), `unnest` and the aggregates.",
	fn.TopicJSON: "Functions that PostgreSQL provides for both json and jsonb are listed under " +
		"their\n" +
		"jsonb names. The json names, such as `json_build_object`, are also available.",
}

// kindTitles are the headings of functions that are not about one row, in their order.
var kindTitles = []struct {
	kind  library.Kind
	title string
}{
	{library.Set, "Set-returning functions"},
	{library.Aggregate, "Aggregate functions"},
	{library.Window, "Window functions"},
}

// TestFunctionsDocument: docs/sql/functions.md is what the declarations say.
func TestFunctionsDocument(t *testing.T) {
	checkPage(t, "sql/functions.md", functionsPage(library.Catalog()))
	checkPage(t, "spec/operator-names.md", operatorNamesPage(library.Catalog()))
}

func checkPage(t *testing.T, name, text string) {
	got, path := []byte(text), filepath.Join("..", "..", "docs", name)
	if *rewriteFunctions {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(want, got) {
		t.Errorf("%s is not what the library has (%v): go test ./stream/expr -run %s -functions", path,
			err, t.Name())
	}
}

func functionsPage(all []library.Function) string {
	var b strings.Builder
	b.WriteString(functionsHead)
	section := func(title, note string, in func(f library.Function) bool) {
		var fs []library.Function
		for _, f := range all {
			if in(f) {
				fs = append(fs, f)
			}
		}
		if len(fs) == 0 {
			return
		}
		slices.SortStableFunc(fs, func(a, b library.Function) int { // operators come first
			return cmp.Or(cmp.Compare(calledName(a), calledName(b)), cmp.Compare(a.Written, b.Written))
		})
		fmt.Fprintf(&b, "\n## %s\n\n", title)
		if note != "" {
			b.WriteString(note + "\n\n")
		}
		b.WriteString("| Call | Description | Example |\n| --- | --- | --- |\n")
		for _, f := range fs {
			b.WriteString(functionLine(f))
		}
	}
	for topic := fn.TopicComparisons; topic <= fn.TopicRanges; topic++ {
		section(topic.String(), topicNotes[topic], func(f library.Function) bool {
			return f.Kind == library.Scalar && f.Topic == topic
		})
	}
	for _, k := range kindTitles {
		section(k.title, "", func(f library.Function) bool { return f.Kind == k.kind })
	}
	return b.String()
}

func operatorNamesPage(all []library.Function) string {
	var b strings.Builder
	b.WriteString("# Names of SQL operators\n\n")
	b.WriteString("[Plans](plans.md#functions) refer to SQL's operators by these names.\n\n")
	b.WriteString("| Operator | Name |\n| --- | --- |\n")
	for _, f := range all {
		if calledName(f) == "" {
			o := overload{args: []string{"x", "y", "z", "u", "v"}[:strings.Count(writtenForm(f), "%s")]}
			b.WriteString(tableLine("`"+o.call(f)+"`", "`"+f.Name+"`"))
		}
	}
	return b.String()
}

func tableLine(cells ...string) string {
	for i, c := range cells {
		cells[i] = strings.ReplaceAll(c, "|", `\|`)
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// calledName is the name that stands before the arguments; "": SQL writes it otherwise.
func calledName(f library.Function) string {
	switch {
	case writtenForm(f) != "":
		return ""
	case f.Unnamed:
		return f.Aliases[0]
	}
	return f.Name
}

// writtenForm is how SQL writes what is no call.
func writtenForm(f library.Function) string {
	if f.Unnamed && f.Written == "" && len(f.Symbols) > 0 {
		return map[string]string{
			"ARRAY[]": "ARRAY[%s]", "[]": "(%s)[%s]", "[:]": "(%s)[%s:%s]",
			"ARRAY[][]": "ARRAY[%s]", "[][]": "(%s)[%s][%s]", "[:][:]": "(%s)[%s:%s][%s:%s]",
		}[f.Symbols[0]]
	}
	return f.Written
}

// functionLine is the row of a table.
func functionLine(f library.Function) string {
	doc := f.Doc
	if more := otherSpellings(f); len(more) > 0 {
		doc += " Also `" + strings.Join(more, "`, `") + "`."
	}
	var calls, examples []string
	for _, o := range overloads(f) {
		calls = append(calls, "`"+o.call(f)+"`")
	}
	for _, e := range f.Examples {
		between := "`<br>`"
		if f.Kind != library.Scalar {
			between = "`, `"
		}
		call := "`" + e.Call + "`"
		if e.Over != "" {
			call += " over `" + e.Over + "`"
		}
		examples = append(examples, call+" → `"+strings.ReplaceAll(e.Want, "\n", between)+"`")
	}
	return tableLine(strings.Join(calls, "<br>"), doc, strings.Join(examples, "<br>"))
}

// otherSpellings are names and operators that the calls do not show.
func otherSpellings(f library.Function) []string {
	var more []string
	for _, s := range slices.Concat(f.Aliases, f.Symbols) {
		if s != calledName(f) && !strings.Contains(writtenForm(f), strings.TrimPrefix(s, "unary ")) {
			more = append(more, s)
		}
	}
	return more
}

// overload is a signature in words.
type overload struct {
	args   []string
	dots   bool // the last argument may repeat
	more   int  // arguments at the end that may be left out
	result string
}

func (o overload) equal(p overload) bool {
	return o.result == p.result && o.dots == p.dots && slices.Equal(o.args, p.args)
}

// call writes an overload as SQL calls it.
func (o overload) call(f library.Function) string {
	result := ""
	if o.result != "" {
		result = " → " + o.result
	}
	if f.Kind == library.Set {
		result = " → rows of " + o.result
	}
	args := slices.Clone(o.args)
	if f.Forms[0].Ordered {
		last := len(args) - 1
		result = " WITHIN GROUP (ORDER BY " + args[last] + ")" + result
		args = args[:last]
	}
	if o.dots {
		args[len(args)-1] += ", ..."
	}
	if parts := strings.Split(writtenForm(f), "%s"); len(parts) > 1 && len(parts) == len(args)+1 {
		for i, a := range args {
			parts[i] += a
		}
		return strings.Join(parts, "") + result
	}
	for i := range args {
		if i > 0 {
			args[i] = ", " + args[i]
		}
		if i >= len(args)-o.more {
			args[i] = strings.TrimPrefix(" ["+args[i], " "[min(i, 1):])
		}
	}
	name := cmp.Or(calledName(f), f.Name)
	return name + "(" + strings.Join(args, "") + strings.Repeat("]", o.more) + ")" + result
}

// family is a word for types.
type family struct {
	word  string
	whole bool // an array is a type of its own, and not one of elements
	types []string
}

// families are tried in this order.
var families = []family{
	{"any", true, kindNames(append(fn.AllShapes(), value.Record)...)},
	{"any", false, kindNames(fn.ScalarKinds()...)},
	{"number", false, kindNames(value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4,
		value.Float8)},
	{"number", false, kindNames(value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8)},
	{"integer", false, kindNames(value.Int2, value.Int4, value.Int8)},
	{"timestamp(tz)", false, kindNames(value.Timestamp, value.TimestampTZ)},
}

func kindNames(kinds ...fn.Shape) []string {
	var names []string
	for _, k := range kinds {
		names = append(names, typeName(fn.PlainType(k)))
	}
	return names
}

// rename puts one type in the place of another.
func (f family) rename(o overload, from, to string) overload {
	rename := func(t string) string {
		elem, array := strings.CutSuffix(t, "[]")
		switch {
		case t == from:
			return to
		case array && !f.whole && elem == from:
			return to + "[]"
		}
		return t
	}
	o.args = slices.Clone(o.args)
	for i, a := range o.args {
		o.args[i] = rename(a)
	}
	o.result = rename(o.result)
	return o
}

// fold says with one word what is there for each type of the family.
func (f family) fold(list []overload) []overload {
	for _, o := range list {
		for _, from := range f.types {
			one := f.rename(o, from, f.word)
			if one.equal(o) {
				continue
			}
			var folded []int
			for _, to := range f.types {
				folded = append(folded, slices.IndexFunc(list, f.rename(one, f.word, to).equal))
			}
			if slices.Contains(folded, -1) {
				continue
			}
			list[slices.Min(folded)] = one
			return f.fold(without(list, folded))
		}
	}
	return list
}

// foldRanges lets the overloads for ranges of int4 stand for those of all range types.
func foldRanges(list []overload) (out []overload) {
	for _, o := range list {
		if len(o.args) == 0 || !strings.Contains(strings.Join(o.args, " "), "range") {
			out = append(out, o)
		} else if strings.HasPrefix(o.args[0], "int4") {
			o = family{}.rename(o, "int4range", "range")
			o = family{}.rename(o, "int4multirange", "multirange")
			out = append(out, family{}.rename(o, "int4", "element"))
		}
	}
	return out
}

// without removes what stands at the places, but for the first of them.
func without(list []overload, places []int) []overload {
	var out []overload
	for i, o := range list {
		if i == slices.Min(places) || !slices.Contains(places, i) {
			out = append(out, o)
		}
	}
	return out
}

// either joins overloads that differ in one argument.
func either(list []overload) []overload {
	for j, b := range list {
		for i, a := range list[:j] {
			if a.result != b.result || a.dots != b.dots || a.more != b.more ||
				len(a.args) != len(b.args) {
				continue
			}
			var at []int
			for k := range a.args {
				if a.args[k] != b.args[k] {
					at = append(at, k)
				}
			}
			if len(at) == 1 {
				list[i].args = slices.Clone(a.args)
				list[i].args[at[0]] += " or " + b.args[at[0]]
				return either(without(list, []int{i, j}))
			}
		}
	}
	return list
}

func typeOrAny(t value.Type) string {
	if t.Elem == value.Null {
		return strings.Replace(typeName(t), value.Null.String(), "any", 1)
	}
	return typeName(t)
}

// overloads says the forms of a function in as few lines as the families allow.
func overloads(f library.Function) []overload {
	var list []overload
	for _, s := range f.Forms {
		o := overload{dots: s.Variadic, result: typeOrAny(s.Result)}
		for _, a := range s.Args {
			o.args = append(o.args, typeOrAny(a))
		}
		if s.Wild {
			o.args[len(o.args)-1] = "any"
		}
		var columns []string
		for _, c := range s.Columns {
			columns = append(columns, c.Name+" "+typeName(c.Type))
		}
		if o.result = cmp.Or(strings.Join(columns, ", "), o.result); len(columns) == 1 {
			o.result = typeName(s.Columns[0].Type)
		}
		list = append(list, o)
	}
	for _, family := range families {
		list = family.fold(list)
	}
	if k, _ := value.KindByName(f.Name); !k.Ranged() {
		list = foldRanges(list)
	}
	slices.SortStableFunc(list, func(a, b overload) int { return len(a.args) - len(b.args) })
	if f.Written != "" {
		return either(list)
	}
	var out []overload
	for _, o := range list {
		i := slices.IndexFunc(out, func(p overload) bool {
			n := len(o.args) - 1
			return p.result == o.result && !p.dots && len(p.args) == n && slices.Equal(p.args, o.args[:n])
		})
		if i < 0 {
			out = append(out, o)
		} else {
			o.more = out[i].more + 1
			out[i] = o
		}
	}
	return either(out)
}
