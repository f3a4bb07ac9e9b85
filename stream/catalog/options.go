package catalog

import (
	"slices"
	"strings"

	"weir/internal/canon"
)

// Option is a named attribute of a relation, like an entry of PostgreSQL's reloptions.
type Option struct{ Name, Value string }

// Options is a list of options sorted by name. No value is empty. Definitions are shared between
// catalog versions, so a list is never modified in place.
type Options []Option

func (o Options) search(name string) (int, bool) {
	return slices.BinarySearchFunc(o, name, func(e Option, name string) int {
		return strings.Compare(e.Name, name)
	})
}

// Get returns the value of an option, or "" if it is not set.
func (o Options) Get(name string) string {
	if i, ok := o.search(name); ok {
		return o[i].Value
	}
	return ""
}

// With returns a copy in which the named option has the given value. An empty value removes the
// option.
func (o Options) With(name, value string) Options {
	i, found := o.search(name)
	out := append(Options(nil), o[:i]...)
	if value != "" {
		out = append(out, Option{name, value})
	}
	if found {
		i++
	}
	return append(out, o[i:]...)
}

func appendOptions(b []byte, o Options) []byte {
	b = canon.AppendUvarint(b, uint64(len(o)))
	for _, e := range o {
		b = canon.AppendString(canon.AppendString(b, e.Name), e.Value)
	}
	return b
}

func readOptions(rd *canon.Reader) Options {
	var o Options
	for range rd.Count() {
		e := Option{rd.String(), rd.String()}
		if e.Value == "" || len(o) > 0 && o[len(o)-1].Name >= e.Name {
			rd.Fail(canon.ErrValue)
		}
		o = append(o, e)
	}
	return o
}
