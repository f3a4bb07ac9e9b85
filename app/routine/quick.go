package routine

import (
	"slices"

	"weir/stream/expr"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// quickHost is the host of protocol version 5.
type quickHost struct{ *host }

// EvalQuickly implements QuickHost for integers. It needs a binding that Eval has used in this
// call.
func (h quickHost) EvalQuickly(f *bytecode.Frame, i int) (value.Datum, *bytecode.Type, int, bool) {
	b := h.bound[i]
	if b == nil || b.integers == nil || !b.fits(h.host, f) {
		return value.Datum{}, nil, 0, false
	}
	n, ok := b.integers(f.Values)
	return value.Datum{Kind: b.kind, I: n}, &b.Type, b.operations + len(b.uses)/2, ok
}

// Appends implements QuickHost.
func (h quickHost) Appends(f *bytecode.Frame, i, variable int) bool {
	b := h.bound[i]
	return b != nil && b.appends && b.array == variable && b.fits(h.host, f)
}

// Reads implements QuickHost.
func (h quickHost) Reads(f *bytecode.Frame, i, variable int) bool {
	b := h.bound[i]
	return b == nil || b.Fragment == nil || !b.fits(h.host, f) || slices.Contains(b.uses, variable)
}

// CheckArray implements QuickHost.
func (h quickHost) CheckArray(length, bytes int) *value.Error {
	return h.s.Env().Limits.CheckArray(length, bytes)
}

// compileIntegers prepares an expression for EvalQuickly, unless privileges or the caller affect
// it.
func (b *bound) compileIntegers() {
	usesObjects := func(i *sql.Info) bool { return len(i.Bindings)+len(i.Views) > 0 }
	if b.Statement != nil || b.value == nil || b.caller != nil ||
		slices.ContainsFunc(b.infos, usesObjects) {
		return
	}
	b.integers, b.operations = expr.CompileIntegers(b.value)
	b.kind = b.value.Type().Kind
}
