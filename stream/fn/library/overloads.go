package library

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// Overloads returns the signatures of a function in condensed form. Overloads that exist for every
// type are collapsed into one, with the kind Null in place of that type.
func (f Function) Overloads() []Signature {
	var out []Signature
	for _, s := range f.Forms {
		short := s
		for _, k := range kindsOf(s) {
			if open := replaced(s, k, value.Null, false); f.hasAll(open) {
				short = open
				break
			}
			if open := replaced(s, k, value.Null, true); f.hasAll(open) {
				short = open
				break
			}
		}
		if !slices.ContainsFunc(out, short.equal) {
			out = append(out, short)
		}
	}
	return out
}

// hasAll reports whether f has an overload for each scalar kind substituted for Null in open.
func (f Function) hasAll(open Signature) bool {
	for _, k := range fn.ScalarKinds() {
		if !slices.ContainsFunc(f.Forms, replaced(open, value.Null, k, false).equal) {
			return false
		}
	}
	return true
}

// replaced returns s with the kind from replaced by to. If elements is set, only the element kinds
// of arrays are replaced.
func replaced(s Signature, from, to value.Kind, elements bool) Signature {
	change := func(t value.Type) value.Type {
		switch {
		case t.Kind == from && !elements:
			t.Kind = to
		case t.Kind == value.Array && t.Elem == from:
			t.Elem = to
		}
		return t
	}
	s.Args = slices.Clone(s.Args)
	for i, a := range s.Args {
		s.Args[i] = change(a)
	}
	s.Columns = slices.Clone(s.Columns)
	for i, c := range s.Columns {
		s.Columns[i].Type = change(c.Type)
	}
	s.Result = change(s.Result)
	return s
}

func kindsOf(s Signature) (out []value.Kind) {
	for _, a := range s.Args {
		if a.Kind == value.Array {
			out = append(out, a.Elem)
		} else {
			out = append(out, a.Kind)
		}
	}
	return out
}

func (s Signature) equal(t Signature) bool {
	return slices.Equal(s.Args, t.Args) && s.Result == t.Result && slices.Equal(s.Columns, t.Columns)
}
