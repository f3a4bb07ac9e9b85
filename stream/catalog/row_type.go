package catalog

import (
	"slices"
	"strconv"
	"strings"

	"weir/internal/canon"
	"weir/stream/value"
)

// Composite types and domains are definitions of the kind Enum, and share its namespace, owners and
// limit. The columns of a composite type are its attributes. A domain has the one column "value",
// whose type, default, NOT NULL and checks are those of the domain.

// OptionTypeKind distinguishes composite types and domains from enums, which lack it.
const (
	OptionTypeKind = "weir.type"
	Composite      = "composite"
	Domain         = "domain"
)

// IsEnum reports whether r is an enum.
func (r *Relation) IsEnum() bool { return r.Kind == Enum && r.Options.Get(OptionTypeKind) == "" }

// IsComposite reports whether r is a composite type.
func (r *Relation) IsComposite() bool {
	return r.Kind == Enum && r.Options.Get(OptionTypeKind) == Composite
}

// IsDomain reports whether r is a domain.
func (r *Relation) IsDomain() bool {
	return r.Kind == Enum && r.Options.Get(OptionTypeKind) == Domain
}

// RowType returns the type of the rows of a relation or composite type. It has a field for each
// shown column.
func (r *Relation) RowType() (value.Type, *value.Error) {
	var fields []value.Field
	for _, i := range r.ShownColumns() {
		c := &r.Columns[i]
		fields = append(fields, value.Field{Name: c.Name, Type: c.Type, Domain: c.Domain})
	}
	if r.ID == 0 {
		return value.RecordOf(fields)
	}
	return value.RowType(r.ID, fields)
}

// Types returns the ids of the domains and row types that the columns of a relation or the
// signature of a function have, and of the types that a function names. They are not sorted, and
// may repeat.
func (o Object) Types() (ids []uint32) {
	var add func(t value.Type, domain uint32)
	add = func(t value.Type, domain uint32) {
		if domain != 0 {
			ids = append(ids, domain)
		}
		if id := t.RowID(); id != 0 {
			ids = append(ids, id)
		} else if t.HoldsRows() {
			for f := range t.EachField() {
				add(f.Type, f.Domain)
			}
		}
	}
	if f := o.Function; f != nil {
		for _, a := range slices.Concat(f.Args, f.Columns(), []Argument{{Type: f.Result}}) {
			add(a.Type, 0)
		}
		bindings, _ := f.Options.Bindings()
		for _, b := range bindings {
			if b.Class == ClassType {
				ids = append(ids, b.ID)
			}
		}
	} else if r := o.Relation; r != nil {
		for i := range r.Columns {
			if c := &r.Columns[i]; !c.Dropped() {
				add(c.Type, c.Domain)
			}
		}
	}
	return ids
}

// domainCheckPrefix begins the name of a check that enforces the domains of a column.
const domainCheckPrefix = "........pg.domain."

// DomainCheckName returns the name of the check that enforces the domains in the type of column i.
func DomainCheckName(i int) string { return domainCheckPrefix + strconv.Itoa(i+1) + "........" }

// OfDomain reports whether the binder derived k from the domains of a column. Such a check raises
// its own error, and is not shown as a constraint.
func (k Check) OfDomain() bool { return strings.HasPrefix(k.Name, domainCheckPrefix) }

// DeclaredChecks returns the checks of r that are not OfDomain.
func (r *Relation) DeclaredChecks() []Check {
	return slices.DeleteFunc(slices.Clone(r.Checks), Check.OfDomain)
}

// One of these bytes and the id of a domain precede the type of a column that has one.
const (
	markDomain        = 0x80
	markDomainDefault = 0x81
)

func appendDomain(b []byte, c Column) []byte {
	switch {
	case c.Domain == 0:
		return b
	case c.DomainDefault:
		return canon.AppendU32(append(b, markDomainDefault), c.Domain)
	}
	return canon.AppendU32(append(b, markDomain), c.Domain)
}

// readDomain reads what appendDomain wrote, and returns the byte after it.
func readDomain(rd *canon.Reader, c *Column) byte {
	mark := rd.Byte()
	if mark != markDomain && mark != markDomainDefault {
		return mark
	}
	c.Domain, c.DomainDefault = rd.U32(), mark == markDomainDefault
	return rd.Byte()
}
