package ddl

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/internal/substr"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Limits on the warning about stale inlined function bodies.
const (
	copiesNamed = 8
	// copiesSearched limits the bytes of definitions that are searched, because protocol versions 1
	// and 2 do not meter the search.
	copiesSearched = 4 << 20
)

// checkOldCopies refuses to replace a function that a view or function of its owner may have
// inlined before protocol version 3. These record no calls, so they cannot follow.
func (d *Runner) checkOldCopies(f *catalog.Function) *tx.Reject {
	if d.s.X.Rules.Has(legacy.FunctionCopiesGoStale) {
		return nil
	}
	user := ""
	note := func(name, owner, text string, options catalog.Options) {
		if owner != f.Owner || options.BindingBytes() > 0 {
			return
		}
		if d.s.Budget.Take(int64(len(text) >> 10)); name != f.Name && mentions(text, f.Name) {
			user = name
		}
	}
	d.s.ChargeCatalog(1)
	for _, r := range d.s.Catalog().All() {
		if r.Of == 0 && (r.Kind == catalog.View || r.Kind == catalog.PlainView) {
			note(r.Name, r.Owner, r.SQL, r.Options)
		}
	}
	for _, o := range d.s.Catalog().Functions("") {
		if o.Module() == nil && !o.IsModel() {
			note(o.Name, o.Owner, txt.ToLower(o.SQL), o.Options)
		}
	}
	if user == "" {
		return nil
	}
	rej := tx.RejectSQL("0A000", txt.Sprintf("cannot replace function %s because %q, which was "+
		"defined before protocol version 3, would keep its old body", f.Signature(), user))
	rej.Hint = "Define that again first, with CREATE OR REPLACE."
	return rej
}

// warnOfCopies adds a notice that names the definitions which still contain an inlined copy of a
// function that was just replaced, renamed or dropped. These are temporary definitions, index
// predicates, and definitions from before protocol version 3, which record no calls and are found
// by a text search.
func (d *Runner) warnOfCopies(functions []*catalog.Function) {
	if !d.s.X.Rules.Has(legacy.FunctionCopiesGoStale) {
		return
	}
	cat, left := d.s.Catalog(), copiesSearched
	var names []string
	for _, f := range functions {
		note := func(kind, name, text string) {
			if left -= len(text) + 16; left > 0 && mentions(text, f.Name) {
				if name = txt.Sprintf("%s %q", kind, name); !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
		dropped := cat.FunctionByID(f.ID) == nil
		for _, r := range cat.All() {
			left -= searchCost(r.Options)
			_, recorded := r.Options.Bindings()
			calls := sql.Calls(r, f.ID)
			if r.Of == 0 && (!recorded && !calls || calls && (dropped || catalog.IsTemporary(r.ID))) {
				note("relation", r.Name, r.SQL)
			}
		}
		for _, x := range cat.Indexes(0) {
			note("index", x.Name, x.SQL)
		}
		for _, o := range cat.Functions("") {
			left -= searchCost(o.Options)
			_, recorded := o.Options.Bindings()
			if o.Name != f.Name && (!recorded || dropped && o.Options.Calls(f.ID)) {
				note("function", o.Name, txt.ToLower(o.SQL))
			}
		}
		if left <= 0 || len(names) > copiesNamed {
			break
		}
	}
	if !d.s.X.Rules.Has(legacy.UnmeteredCopySearch) {
		d.s.Budget.Take(int64(copiesSearched-left) >> 10)
	}
	if len(names) > copiesNamed || left <= 0 {
		names = append(names[:min(len(names), copiesNamed)], "perhaps others")
	}
	if len(names) > 0 {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: tx.StateBodyKept,
			Message: fmt.Sprintf("these objects keep the old body of function %s: %s",
				functions[0].Signature(), strings.Join(names, ", ")),
			Hint: "Define them again, for example with CREATE OR REPLACE. Until then a dump " +
				"may restore them with other results.",
		})
	}
}

func searchCost(options catalog.Options) (n int) {
	for _, o := range options {
		n += len(o.Value)
	}
	return n
}

// mentions reports whether text appears to call a function with the given name.
func mentions(text, name string) bool {
	for at, next := 0, 0; ; at++ {
		i := substr.Index(text[at:], name)
		if i < 0 {
			return false
		}
		at += i
		if next < at+len(name) { // a name of spaces occurs at every position of a run of them
			next = len(text) - len(strings.TrimLeft(text[at+len(name):], "\" \t\n"))
		}
		if strings.HasPrefix(text[next:], "(") && (at == 0 || !inName(text[at-1])) {
			return true
		}
	}
}

func inName(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z' || c >= 0x80
}
