package catalog

import (
	"weir/internal/canon"
)

// optionBindings is the option that stores the bindings of a definition.
const optionBindings = "weir.bindings"

// optionBodyBindings stores what the names in a routine's standard body meant at its creation.
// Unlike those of optionBindings, these objects can be changed and dropped.
const optionBodyBindings = "weir.body"

// Class is the kind of object to which a name refers. The values are part of the encoding of
// definitions.
type Class uint8

// The classes of objects.
const (
	ClassRelation Class = 1
	ClassFunction Class = 2
	ClassType     Class = 3
)

// Binding records the object to which a name in a definition's SQL text resolved when the
// definition was created. Bindings preserve the meaning of the text after renames and under any
// search path.
type Binding struct {
	Class        Class
	Schema, Name string // as written in the text
	ID           uint32
	// Columns are the names that the relation's columns had at that time, indexed by column number.
	Columns []string
	// Version is the schema version of a view that had been reshaped by then, and otherwise 0. Either
	// selects the layout to which Columns refers; see Relation.FormerLayout.
	Version uint32
}

// hasVersion is added to the encoded class of a binding that ends with its Version.
const hasVersion = 0x80

// Bindings returns the bindings stored by WithBindings. ok is false if none were stored, which
// means that the definition predates protocol version 3.
func (o Options) Bindings() (list []Binding, ok bool) {
	return decodeBindings(o.Get(optionBindings))
}

// BodyBindings returns the bindings stored by WithBodyBindings.
func (o Options) BodyBindings() []Binding {
	list, _ := decodeBindings(o.Get(optionBodyBindings))
	return list
}

// HasBodyBindings reports whether WithBodyBindings has stored a list, which may be empty.
func (o Options) HasBodyBindings() bool { return o.Get(optionBodyBindings) != "" }

func decodeBindings(text string) (list []Binding, ok bool) {
	if text == "" {
		return nil, false
	}
	rd := canon.NewReader([]byte(text))
	for range rd.Count() {
		b := Binding{Class: Class(rd.Byte()), Schema: rd.String(), Name: rd.String(), ID: rd.U32()}
		for range rd.Count() {
			b.Columns = append(b.Columns, rd.String())
		}
		if b.Class&hasVersion != 0 {
			b.Class, b.Version = b.Class&^hasVersion, rd.U32()
		}
		list = append(list, b)
	}
	return list, rd.Close() == nil
}

// WithBindings returns a copy of the options that contains the given bindings.
func (o Options) WithBindings(list []Binding) Options {
	return o.With(optionBindings, encodeBindings(list))
}

// WithBodyBindings is like WithBindings for the names in a standard body.
func (o Options) WithBodyBindings(list []Binding) Options {
	return o.With(optionBodyBindings, encodeBindings(list))
}

func encodeBindings(list []Binding) string {
	out := canon.AppendUvarint(nil, uint64(len(list)))
	for _, b := range list {
		if b.Version > 0 {
			b.Class |= hasVersion
		}
		out = canon.AppendString(canon.AppendString(append(out, byte(b.Class)), b.Schema), b.Name)
		out = canon.AppendUvarint(canon.AppendU32(out, b.ID), uint64(len(b.Columns)))
		for _, c := range b.Columns {
			out = canon.AppendString(out, c)
		}
		if b.Version > 0 {
			out = canon.AppendU32(out, b.Version)
		}
	}
	return string(out)
}

// BindingBytes returns the size of the encoded bindings.
func (o Options) BindingBytes() int { return len(o.Get(optionBindings)) }
