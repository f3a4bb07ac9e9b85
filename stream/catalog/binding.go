package catalog

import (
	"weir/internal/canon"
)

// optionBindings holds the bindings of a definition.
const optionBindings = "weir.bindings"

// Class says what kind of object a name means. The numbers are part of encoded definitions.
type Class uint8

// The classes of names.
const (
	ClassRelation Class = 1
	ClassFunction Class = 2
	ClassType     Class = 3
)

// Binding records what a name in the text of a definition meant when the text was written. With
// its bindings a text keeps its meaning after renames, and under any search path.
type Binding struct {
	Class        Class
	Schema, Name string // as written
	ID           uint32
	// Columns are the names that the columns of a relation had, by their numbers.
	Columns []string
}

// Bindings returns those that WithBindings has stored, and false if it was not called: the
// definition is from before protocol version 3.
func (o Options) Bindings() (list []Binding, ok bool) {
	text := o.Get(optionBindings)
	if text == "" {
		return nil, false
	}
	rd := canon.NewReader([]byte(text))
	for range rd.Count() {
		b := Binding{Class: Class(rd.Byte()), Schema: rd.String(), Name: rd.String(), ID: rd.U32()}
		for range rd.Count() {
			b.Columns = append(b.Columns, rd.String())
		}
		list = append(list, b)
	}
	return list, rd.Close() == nil
}

// WithBindings returns a copy that has some bindings.
func (o Options) WithBindings(list []Binding) Options {
	out := canon.AppendUvarint(nil, uint64(len(list)))
	for _, b := range list {
		out = canon.AppendString(canon.AppendString(append(out, byte(b.Class)), b.Schema), b.Name)
		out = canon.AppendUvarint(canon.AppendU32(out, b.ID), uint64(len(b.Columns)))
		for _, c := range b.Columns {
			out = canon.AppendString(out, c)
		}
	}
	return o.With(optionBindings, string(out))
}
