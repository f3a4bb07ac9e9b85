package verdict

import (
	"fmt"
	"slices"

	"weir/client/verify"
	"weir/stream/catalog"
)

// Object is a relation, type or function whose definition an answer depends on. Names can look
// alike, so a reader should also check the schema and the owner.
type Object struct {
	Kind string `json:"kind"`
	// Name has the schema, and is in ASCII: a part with unusual characters is quoted and escaped.
	Name  string `json:"name"`
	Owner string `json:"owner,omitempty"` // quoted like Name
}

// String describes the object in a phrase.
func (o Object) String() string {
	if o.Owner == "" {
		return o.Kind + " " + o.Name
	}
	return fmt.Sprintf("%s %s, owned by %s", o.Kind, o.Name, o.Owner)
}

func kindOf(def *catalog.Relation) string {
	switch def.Kind {
	case catalog.Stream:
		return "stream"
	case catalog.Table:
		return "table"
	case catalog.View:
		return "materialized view"
	case catalog.PlainView:
		return "view"
	case catalog.Enum:
		return "type"
	}
	return "relation"
}

func objectsOf(rep *verify.Report) (out []Object) {
	for _, def := range slices.Concat(rep.Relations, rep.Views) {
		out = append(out, newObject(rep, kindOf(def), def.Schema, def.Name, def.Owner))
	}
	for _, f := range rep.Functions {
		out = append(out, newObject(rep, "function", f.Schema, f.Name, f.Owner))
	}
	return slices.Compact(out) // overloads
}

func newObject(rep *verify.Report, kind string, schema uint32, name, owner string) Object {
	in := fmt.Sprintf("(schema %d)", schema) // in a consistency file before version 5
	if schema == catalog.Public {
		in = catalog.PublicName
	}
	for _, s := range rep.Schemas {
		if s.ID == schema {
			in = verify.QuoteName(s.Name)
		}
	}
	o := Object{Kind: kind, Name: in + "." + verify.QuoteName(name)}
	if owner != "" {
		o.Owner = verify.QuoteName(owner)
	}
	return o
}
