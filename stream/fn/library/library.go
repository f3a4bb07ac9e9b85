package library

import (
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/fn"
	"weir/stream/fn/embedded"
	"weir/stream/fn/flink"
	"weir/stream/fn/nested"
	"weir/stream/fn/numbers"
	"weir/stream/fn/ranges"
	"weir/stream/fn/texts"
	"weir/stream/fn/times"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// Version is the version of the function library to which plans are bound. It must be incremented
// if a function's result changes for any input.
const Version = 0

// table indexes the functions of the library. It is immutable once built.
type table struct {
	// rows has the overloads for arrays of records by name; see candidates.
	rows     map[string][]*fn.Form
	ranges   map[string][]*fn.Form // likewise those for ranges, multiranges and their arrays
	byID     map[fn.Func]*fn.Form
	byName   map[string][]*fn.Form
	variants map[string][]*fn.Form // by prefixed name; not callable from SQL
	wide     map[fn.Func]*fn.Form  // see fn.WideSuffix
	spelling
}

// library is never modified after initialisation.
var library = newTable(
	fn.Under(fn.TopicComparisons, boolFunctions(), countFunctions(), compareFunctions()),
	numbers.Functions(), times.Functions(), texts.Functions(), nested.Functions(),
	allCasts(), volatile.Functions(), ambientFunctions(), settingsFunctions(), flink.Functions(),
	deferredFunctions(),
	exactCompareFunctions(), ranges.Functions(),
)

// Find returns the overload with the given ID and the kinds of its arguments, or nil if there is
// none.
func Find(id fn.Func) (*fn.Form, []fn.Shape) { return library.find(id) }

// Has reports whether SQL can call a scalar function by the given name.
func Has(name string) bool {
	lib, _ := library.meant(name, 1)
	return library.byName[lib] != nil
}

// Since returns the first protocol version that has a scalar function.
func Since(id fn.Func) feature.Since {
	if f, _ := Find(id); f != nil && overRows(f) {
		return feature.UserTypes
	} else if f != nil && f.About != nil {
		return f.Since
	}
	return 0
}

// Exact maps a function that has a known defect, retained for the sake of stored plans, to the
// corrected function that matches PostgreSQL. It returns any other ID unchanged.
func Exact(id fn.Func) fn.Func { return nested.Wide(id) }

func newTable(families ...[]*fn.Form) *table {
	size := 0
	for _, fs := range families {
		size += len(fs)
	}
	t := &table{
		byID: make(map[fn.Func]*fn.Form, size), byName: map[string][]*fn.Form{},
		variants: map[string][]*fn.Form{}, rows: map[string][]*fn.Form{}, spelling: newSpelling(),
		ranges: map[string][]*fn.Form{},
	}
	for _, fs := range families {
		for _, f := range fs {
			id := f.ID(f.Args)
			invariant.Check(t.byID[id] == nil, "function %s is defined twice", id)
			t.byID[id] = f
			if !f.Hidden && overRows(f) {
				t.rows[f.Name] = append(t.rows[f.Name], f)
			} else if !f.Hidden && overRanges(f) {
				t.ranges[f.Name] = append(t.ranges[f.Name], f)
				t.learn(f)
			} else if !f.Hidden {
				t.byName[f.Name] = append(t.byName[f.Name], f)
				t.learn(f)
			} else if fn.Original(f.Name) != f.Name {
				t.variants[f.Name] = append(t.variants[f.Name], f)
			}
		}
	}
	t.wide = wideForms(t.byID)
	return t
}

// find returns the overload with the given ID and the kinds of its arguments. It constructs local,
// ANY/ALL and VARIADIC forms on demand.
func (t *table) find(id fn.Func) (*fn.Form, []fn.Shape) {
	if f := t.byID[id]; f != nil {
		return f, f.Args
	}
	if f := t.wide[id]; f != nil {
		return f, f.Args
	}
	if id == Try {
		return tryForm, nil
	}
	if f := volatile.Untyped(id); f != nil {
		return f, nil
	}
	if base, ok := BaseOf(id); ok {
		return t.local(base, strings.HasPrefix(string(id), extendedPrefix))
	}
	name, rest, ok := strings.Cut(string(id), "(")
	list, ok2 := strings.CutSuffix(rest, ")")
	if !ok || !ok2 || len(id) > 16*fn.MaxArgs {
		return nil, nil
	}
	var kinds []fn.Shape
	for part := range strings.SplitSeq(list, ",") {
		k, ok := fn.ShapeByName(part)
		if !ok {
			return nil, nil
		}
		kinds = append(kinds, k)
	}
	if f := embedded.Find(name, kinds); f != nil {
		return f, kinds
	}
	if f := t.overArray(name, kinds); f != nil {
		return f, kinds
	}
	if f := t.ofElements(name, kinds); f != nil {
		return f, kinds
	}
	for _, f := range t.named(name) {
		if f.Variadic && f.Accepts(kinds) && f.ID(kinds) == id {
			return f, kinds
		}
	}
	return nil, nil
}

// named returns the overloads of a function or of a variant.
func (t *table) named(name string) []*fn.Form {
	if forms := t.byName[name]; forms != nil {
		if more := t.ranges[name]; more != nil && more[0].Variadic {
			return slices.Concat(forms, t.rows[name], more)
		}
		return forms
	}
	if forms := t.ranges[name]; forms != nil {
		return forms
	}
	return t.variants[name]
}

// Lookup returns the argument and result types of id, without modifiers. ok is false if the
// function is unknown.
func Lookup(id fn.Func) (args []value.Type, ret value.Type, ok bool) {
	f, shapes := library.find(id)
	if f == nil {
		return nil, value.Type{}, false
	}
	for _, s := range shapes {
		args = append(args, fn.PlainType(s))
	}
	return args, fn.PlainType(f.Result), true
}

// Functions returns the IDs of all overloads in ascending order, for documentation and tests.
// Variadic functions appear in their shortest form.
func Functions() []fn.Func {
	var out []fn.Func
	//weir:unordered the result is sorted below
	for id := range library.byID {
		out = append(out, id)
	}
	slices.Sort(out)
	return out
}
