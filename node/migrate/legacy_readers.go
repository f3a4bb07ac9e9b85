package migrate

import (
	"slices"

	"weir/stream/catalog"
)

// legacyReaders adds who reads a relation besides its grantees, under legacy.NewObjectsArePublic.
func (p *describer) legacyReaders(o *object, on string) {
	open, restrict := "GRANT SELECT ON "+on+" TO PUBLIC", "REVOKE SELECT ON "+on+" FROM PUBLIC"
	readers := part{class: classReaders, body: p.privileges.readers[o.id], add: restrict}
	switch {
	case readers.body == readersPublic:
		readers.add = open
	case readers.body == readersPrivate:
	case p.public(o.id): // no statement restores the default, so use the one that is closest to it
		readers.inline, readers.add, readers.alike = true, open, readersPublic
	default:
		readers.inline, readers.alike = true, readersPrivate
	}
	readers.alter = readers.add
	o.parts = append(o.parts, readers)
}

// public reports whether every role can read a relation.
func (p *definitions) public(id uint32) bool {
	r := p.cat.Source(id)
	if readers := p.privileges.readers[r.ID]; readers != readersDefault {
		return readers == readersPublic
	}
	return r.Kind != catalog.View && r.Kind != catalog.PlainView ||
		!slices.ContainsFunc(slices.Concat(r.Inputs, r.Uses), func(in uint32) bool {
			return p.cat.ByID(in) != nil && !p.public(in)
		})
}
