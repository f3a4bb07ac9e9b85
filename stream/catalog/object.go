package catalog

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"weir/internal/canon"
)

// Object is a relation, a type or a function, which all take their ids from one counter. The zero
// value stands for none.
type Object struct {
	Relation *Relation
	Function *Function
}

// Object returns the definition with which queries are answered now.
func (c *Catalog) Object(id uint32) Object { return Object{c.byID[id], c.functions[id]} }

// Upcoming is like Object, but returns the next definition of a view that is being replaced.
func (c *Catalog) Upcoming(id uint32) Object {
	if s := c.successors[SuccessorOf(id)]; s != nil {
		return Object{Relation: promoted(s)}
	}
	return c.Object(id)
}

// ObjectsOf returns the ids of the objects of a role in ascending order, without derived relations.
func (c *Catalog) ObjectsOf(role string) (ids []uint32) {
	for _, id := range slices.Concat(sortedIDs(c, c.byID), sortedIDs(c, c.functions)) {
		if o := c.Object(id); o.Owner() == role && !o.Derived() {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Changed returns the ids of the objects that may have been created, changed or dropped since an
// earlier catalog, in ascending order. It omits derived and temporary relations.
func (c *Catalog) Changed(before *Catalog) []uint32 {
	if c == before {
		return nil
	}
	ids := map[uint32]bool{}
	for _, pair := range [][2]*Catalog{{c, before}, {before, c}} {
		other := *pair[1].ordered
		for i, r := range *pair[0].ordered { // most are at the same position
			if (i >= len(other) || other[i] != r) && pair[1].byID[r.ID] != r {
				ids[Succeeds(r.ID)] = true
			}
		}
		noteDifferent(ids, pair[0].successors, pair[1].successors)
		noteDifferent(ids, pair[0].functions, pair[1].functions)
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(ids)), func(id uint32) bool {
		return IsTemporary(id) || c.Object(id).Derived() || before.Object(id).Derived()
	})
}

func noteDifferent[T any](ids map[uint32]bool, in, other map[uint32]*T) {
	//weir:unordered the result is a set
	for id, def := range in {
		if other[id] != def {
			ids[Succeeds(id)] = true
		}
	}
}

// Exists reports whether o is not the zero value.
func (o Object) Exists() bool { return o != Object{} }

// Derived reports whether o belongs to another relation, as <view>_errors does.
func (o Object) Derived() bool { return o.Relation != nil && o.Relation.Of != 0 }

// header returns the fields that functions have in common with relations.
func (o Object) header() *Relation {
	if f := o.Function; f != nil {
		return &Relation{ID: f.ID, Schema: f.Schema, Name: f.Name, Owner: f.Owner, SQL: f.SQL}
	}
	if o.Relation == nil {
		return &Relation{}
	}
	return o.Relation
}

// ID returns the id of the object.
func (o Object) ID() uint32 { return o.header().ID }

// Named returns the schema and the name of the object, as SQL has it.
func (o Object) Named() Name {
	name := o.header().Named()
	name.Name, _ = name.Enum()
	return name
}

// Owner returns the role that owns the object.
func (o Object) Owner() string { return o.header().Owner }

// SQL returns the text of the object's CREATE statement.
func (o Object) SQL() string { return o.header().SQL }

// Kind returns the kind of the object, as SQL names it. The words are stored in weir_definitions.
func (o Object) Kind() string {
	switch f := o.Function; {
	case f == nil:
	case f.IsModel():
		return "model"
	case f.Kind() == AggregateFunction:
		return "aggregate"
	case f.Kind() == Procedure:
		return "procedure"
	default:
		return "function"
	}
	switch o.header().Kind {
	case Stream:
		return "stream"
	case View:
		return "materialized view"
	case PlainView:
		return "view"
	case Numbers:
		return "sequence"
	case Enum:
		if o.Relation.IsDomain() {
			return "domain"
		}
		return "type"
	}
	return "table"
}

// Data reports whether the object holds or types rows, but computes none: a stream, a table, or an
// enum.
func (o Object) Data() bool {
	return o.Relation != nil && slices.Contains([]Kind{Stream, Table, Enum}, o.Relation.Kind)
}

// Reads returns the ids of the objects that a definition reads, names or belongs to. They are not
// sorted, and may repeat.
func (o Object) Reads() (ids []uint32) {
	var options Options
	if r := o.Relation; r != nil {
		if ids, options = slices.Concat(r.Inputs, r.Uses), r.Options; r.Of != 0 {
			ids = append(ids, r.Of)
		}
	} else if o.Function != nil {
		options = o.Function.Options
	}
	bindings, _ := options.Bindings()
	for _, b := range bindings {
		ids = append(ids, b.ID)
	}
	return append(ids, o.Types()...)
}

// Digest is a SHA-256 hash of a definition.
type Digest [sha256.Size]byte

// bookkeeping lists the options that change with the rows or the state of a relation.
var bookkeeping = []string{
	OptionSince, OptionGap, OptionErased, OptionBlinded, OptionLinkLevel, optionFormerRetention,
	optionStates, optionHandsOver, optionInherits,
}

// Meaning returns the digest of all that determines the results of an object. It covers neither
// names, owners and comments, nor where the rows are stored. It is part of the protocol.
func (o Object) Meaning() Digest {
	if o.Function != nil {
		f := *o.Function
		f.Name, f.Schema, f.Owner, f.Options = "", Public, "", f.Options.With(OptionComment, "")
		return sha256.Sum256(AppendFunction([]byte{byte(LeafFunction)}, &f))
	}
	if o.Relation == nil {
		return Digest{}
	}
	r := *o.Relation
	r.Name, r.Schema, r.Owner, r.KeyName, r.Comments = "", Public, "", "", nil
	r.Version, r.Oldest, r.Storage = 1, 0, 1
	r.Uniques = slices.Clone(r.Uniques)
	for i := range r.Uniques {
		r.Uniques[i].ID, r.Uniques[i].Name = 0, "" // TRUNCATE creates the indexes anew
	}
	r.Options = slices.DeleteFunc(slices.Clone(r.Options), func(e Option) bool {
		return slices.Contains(bookkeeping, e.Name) || e == Option{OptionOnError, OnErrorKept}
	})
	return sha256.Sum256(AppendDefinition([]byte{byte(LeafDefinition)}, &r))
}

// MeaningToReaders is like Meaning, but for a stream or a table it omits what only determines which
// rows get in and how long they stay: defaults, checks, foreign keys and retention.
func (o Object) MeaningToReaders() Digest {
	if !o.Data() || o.Relation.Kind == Enum {
		return o.Meaning()
	}
	r := *o.Relation
	r.SQL, r.Uses, r.Checks, r.References, r.Retention = "", nil, nil, nil, Retention{}
	r.PlanCodec, r.Functions, r.Columns = 0, 0, slices.Clone(r.Columns)
	for i := range r.Columns {
		c := &r.Columns[i]
		c.Default, c.Identity, c.Computed, c.DomainDefault = nil, NoIdentity, false, false
	}
	r.Options = slices.DeleteFunc(slices.Clone(r.Options), func(e Option) bool {
		return strings.HasPrefix(e.Name, "weir.") && e.Name != OptionRowSecurity
	})
	return Object{Relation: &r}.Meaning()
}

// Identity is like Meaning, but also covers the name and the owner.
func (o Object) Identity() Digest {
	meaning, name := o.Meaning(), o.Named()
	b := canon.AppendString(canon.AppendU32(meaning[:], name.Schema), name.Name)
	return sha256.Sum256(canon.AppendString(b, o.Owner()))
}
