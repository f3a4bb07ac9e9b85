package library

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// A deferred call stands for an entry of a node's system catalogs while a query is bound. Its
// arguments are the number of a list, the OID or name of an object, and a key. The node replaces it
// before the query runs, so it is in no stored plan.

const deferredName = "deferred"

// DeferredID returns the ID of the deferred call for an object that a bigint or a text identifies.
func DeferredID(subject value.Kind) fn.Func {
	return deferredFunction(subject).ID([]fn.Shape{value.Int4, subject, value.Text})
}

// IsDeferred reports whether a function is a result of DeferredID.
func IsDeferred(id fn.Func) bool { return strings.HasPrefix(string(id), deferredName+"(") }

func deferredFunction(subject fn.Shape) *fn.Form {
	f := fn.Define(deferredName, value.Text,
		func(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
			return value.NullDatum, value.Errorf(value.StateUnsupported,
				"a function of the system catalogs cannot be used here")
		}, value.Int4, subject, value.Text)
	f.Hidden, f.Ambient = true, true
	return f.Safe()
}

func deferredFunctions() []*fn.Form {
	return []*fn.Form{deferredFunction(value.Int8), deferredFunction(value.Text)}
}
