package scan

import (
	"context"
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/stream/catalog"
)

// reading is a schema and a relation that a text can mean.
type reading struct{ schema, name string }

// readings returns what a text can mean, in the order in which catalog.Find tries it.
func readings(text string) []reading {
	exact := reading{catalog.PublicName, text}
	switch parts := catalog.Dotted(text); {
	case len(parts) == 2:
		return []reading{{parts[0], parts[1]}, exact}
	case len(parts) == 1 && parts[0] != text:
		return []reading{exact, {catalog.PublicName, parts[0]}}
	}
	return []reading{exact}
}

// IsNamed reports whether a text means this relation, whichever other relations exist.
func (r *Relation) IsNamed(text string) bool {
	return readings(text)[0] == reading{r.Schema, r.Def.Name}
}

// proveMeant proves that a text means this relation, which the node has chosen: it must be one of
// the readings, and no earlier reading may exist.
func (r *Relation) proveMeant(ctx context.Context, text string) error {
	all := readings(text)
	rank := slices.Index(all, reading{r.Schema, r.Def.Name})
	meant := rank == 0
	if rank == 1 {
		// Protocol version 1 has no name keys. There the relation's own is absent, and proves nothing.
		keyed, err := r.exists(ctx, all[1])
		if err != nil {
			return err
		}
		shadowed, err := r.exists(ctx, all[0])
		if err != nil {
			return err
		}
		meant = keyed && !shadowed
	}
	if !meant {
		return reject("42P01", "Give the name with its schema, in SQL's syntax.",
			"the node resolves %q to the relation that is named %+q.%+q at block %d", text, r.Schema,
			r.Def.Name, r.Height)
	}
	return nil
}

// exists proves whether the catalog has a name key for a reading.
func (r *Relation) exists(ctx context.Context, at reading) (bool, error) {
	name := catalog.Name{Schema: catalog.Public, Name: at.name}
	if at.schema != catalog.PublicName {
		id, found, err := r.lookup(ctx, units.SchemaNames, catalog.Name{Name: at.schema})
		if name.Schema = id; !found {
			return false, err
		}
	}
	_, found, err := r.lookup(ctx, units.RelationNames, name)
	return found, err
}

func (r *Relation) lookup(ctx context.Context, class units.NameClass, name catalog.Name) (
	id uint32, found bool, err error,
) {
	if len(name.Name) > catalog.MaxNameBytes {
		return 0, false, nil
	}
	lo, hi := units.NameRange(class, name)
	keys, err := r.system(ctx, units.KindCatalog, lo, hi)
	if len(keys) == 0 {
		return 0, false, err
	}
	return binary.BigEndian.Uint32(keys[0].Key[len(lo)-4:]), true, nil
}
