package migrate

import (
	"cmp"
	"slices"

	"weir/app/sysunits"
	"weir/client/api"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// publicAccess lists the objects of a model that PUBLIC can read or call. It can call
// most functions without any statement that says so.
func (d *definitions) publicAccess(m *model) (out []api.PublicAccess) {
	for _, o := range m.objects {
		def := d.cat.Object(o.id)
		if o.kind == kindRole || o.kind == kindSchema ||
			slices.Contains(d.privileges.revoked[def.Named().Schema], "") {
			continue
		}
		if f := def.Function; f != nil {
			if d.everybodyCalls(f) {
				out = append(out, api.PublicAccess{
					Name: o.name, Privilege: "EXECUTE", Definer: sysunits.IsDefiner(f),
				})
			}
			continue
		}
		for _, r := range append([]*catalog.Relation{o.relation}, d.cat.Owned(o.id)...) {
			if r != o.relation && m.byID(r.ID) != nil {
				continue // an object of its own
			}
			a := api.PublicAccess{Name: relationName(d.cat, r), Privilege: "SELECT"}
			if !d.everybodyReads(r) {
				if a.Columns = d.publicColumns(r); a.Columns == nil {
					continue
				}
			}
			out = append(out, a)
		}
	}
	slices.SortFunc(out, func(a, b api.PublicAccess) int {
		return cmp.Or(cmp.Compare(b.Privilege, a.Privilege), cmp.Compare(a.Name, b.Name))
	})
	return out
}

func (d *definitions) everybodyCalls(f *catalog.Function) bool {
	if callers := d.privileges.readers[f.ID]; callers != readersDefault {
		return callers == readersPublic
	}
	return !sysunits.IsDefiner(f) || d.privileges.rules.Has(legacy.EverybodyCallsDefiners)
}

func (d *definitions) everybodyReads(r *catalog.Relation) bool {
	if d.privileges.public {
		return r.Kind != catalog.Enum && d.public(r.ID)
	}
	_, granted := d.privileges.grants[r.ID][grant{privilege: "SELECT"}]
	return granted
}

func (d *definitions) publicColumns(r *catalog.Relation) (names []string) {
	for _, c := range r.Columns {
		if _, granted := d.privileges.grants[r.ID][grant{"", "SELECT", c.Name}]; granted {
			names = append(names, c.Name)
		}
	}
	return names
}
