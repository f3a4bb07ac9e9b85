package library

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"weir/protocol"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/windows"
	"weir/stream/value"
)

// Kind distinguishes scalar, set-returning, aggregate and window functions.
type Kind string

// The kinds of functions.
const (
	Scalar    Kind = "scalar"
	Set       Kind = "set"
	Aggregate Kind = "aggregate"
	Window    Kind = "window"
)

// Signature describes one overload for documentation and system catalogs. The kind Null stands for
// any type, and an array of Null for an array of that type.
type Signature struct {
	Args     []value.Type
	Result   value.Type
	Columns  []fn.SetColumn // the output columns of a set-returning function
	Variadic bool           // the last argument may be repeated
	Wild     bool           // each repetition may have a different type
	Ordered  bool           // the last argument is given in WITHIN GROUP (ORDER BY ...)
}

// Function describes all overloads of one function name.
type Function struct {
	Name  string
	Kind  Kind
	Topic fn.Topic // set only for a scalar function
	Forms []Signature
	fn.About
}

// Query returns an SQL query that evaluates an example.
func (f Function) Query(e fn.Example) string {
	switch {
	case strings.HasPrefix(e.Call, "SELECT "):
		return e.Call
	case e.Over == "":
		return "SELECT " + e.Call
	}
	columns := "x"
	if row, _, _ := strings.Cut(e.Over, ")"); strings.Contains(row, ",") {
		columns = "x, y"
	}
	q := "SELECT " + e.Call + " FROM (VALUES " + e.Over + ") AS t (" + columns + ")"
	if f.Kind == Window {
		q += " ORDER BY x"
	}
	return q
}

// Catalog returns every function that SQL can call, sorted by name and then by kind. The function
// reference, pg_proc and tests are generated from it.
func Catalog() []Function {
	var out []Function
	names := maps.Clone(library.ranges)
	maps.Copy(names, library.byName)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		f := Function{Name: name, Kind: Scalar}
		for _, form := range slices.Concat(library.byName[name], library.ranges[name]) {
			f.Forms = append(f.Forms, signature(form))
			if form.About != nil {
				f.About = merged(f.About, *form.About)
				if form.Doc != "" || f.Topic == 0 {
					f.Topic = form.Topic
				}
			}
		}
		out = append(out, f)
	}
	for _, form := range setLibrary.forms {
		i := slices.IndexFunc(out, func(f Function) bool { return f.Name == form.Name })
		if i < 0 {
			i = len(out)
			out = append(out, Function{Name: form.Name, Kind: Set})
		}
		s := signature(&fn.Form{Args: form.Args, Result: value.Record})
		s.Columns = form.Columns(s.Args)
		out[i].Forms = append(out[i].Forms, s)
		out[i].About = merged(out[i].About, form.About)
	}
	out = append(out, aggregatesAndWindows()...)
	slices.SortFunc(out, func(a, b Function) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
	})
	return out
}

// Names returns the sorted names of the functions that a protocol version has.
func Names(rules protocol.Rules) (out []string) {
	has := func(f *fn.Form) bool { return f.About == nil || rules.Supports(f.Since) }
	for _, f := range catalogOnce() {
		forms := slices.Concat(library.byName[f.Name], library.ranges[f.Name])
		if !f.Unnamed && rules.Supports(f.Since) &&
			(f.Kind != Scalar || slices.ContainsFunc(forms, has)) {
			out = append(append(out, f.Name), f.Aliases...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

var catalogOnce = sync.OnceValue(Catalog)

// aggregatesAndWindows returns the aggregate and window functions.
func aggregatesAndWindows() []Function {
	var out []Function
	for _, f := range aggregates.All() {
		if f.Internal {
			continue
		}
		entry := Function{Name: f.Name, Kind: Aggregate, About: f.About}
		for _, form := range writtenForms(f) {
			s := aggregateForm(form)
			s.Ordered = f.WithinGroup
			entry.Forms = append(entry.Forms, s)
		}
		out = append(out, entry)
	}
	for _, f := range aggregates.Expansions {
		entry := Function{Name: f.Name, Kind: Aggregate, About: f.About}
		for _, form := range f.Forms {
			s := aggregateForm(form)
			s.Ordered = f.WithinGroup
			entry.Forms = append(entry.Forms, s)
		}
		out = append(out, entry)
	}
	for _, f := range windows.All() {
		entry := Function{Name: f.Name, Kind: Window, About: f.About}
		for n := len(f.Args) - f.Optional; n <= len(f.Args); n++ {
			form := aggregates.Form{Args: f.Args[:n], Result: f.Result}
			entry.Forms = append(entry.Forms, aggregateForm(form))
		}
		out = append(out, entry)
	}
	return out
}

// aggregateForm converts an aggregate's form to a Signature, in which the kind Null stands for any
// type.
func aggregateForm(f aggregates.Form) Signature {
	s := Signature{Result: value.Of(f.Result), Variadic: f.Variadic}
	if f.Array {
		s.Result = value.Type{Kind: value.Array, Elem: f.Args[0]}
	}
	for _, a := range f.Args {
		s.Args = append(s.Args, value.Of(a))
	}
	return s
}

// merged adds the documentation b of one overload to a, which was collected from the earlier
// overloads of the same name.
func merged(a, b fn.About) fn.About {
	first, then := a.Examples, b.Examples
	if a.Doc == "" && b.Doc != "" { // the example that accompanies the description comes first
		a.Doc = b.Doc
		first, then = then, first
	}
	a.Examples = slices.Clone(first)
	for _, e := range then { // overloads for different kinds repeat the same examples
		if !slices.Contains(first, e) {
			a.Examples = append(a.Examples, e)
		}
	}
	if len(a.Aliases) == 0 {
		a.Aliases = b.Aliases
	}
	if len(a.Symbols) == 0 {
		a.Symbols = b.Symbols
	}
	if a.Written == "" {
		a.Written = b.Written
	}
	a.Unnamed = a.Unnamed || b.Unnamed
	a.Own = a.Own || b.Own
	return a
}

func signature(f *fn.Form) Signature {
	s := Signature{
		Result: fn.PlainType(f.Result), Variadic: f.Variadic, Wild: f.TakesAny(len(f.Args) - 1),
	}
	for _, a := range f.Args {
		s.Args = append(s.Args, fn.PlainType(a))
	}
	return s
}
