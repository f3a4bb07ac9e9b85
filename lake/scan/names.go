package scan

import (
	"context"
	"encoding/binary"
	"math"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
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
		shadowed, err := r.shadowedBy(ctx, all[0])
		if meant = !shadowed; err != nil {
			return err
		}
	}
	if !meant {
		return reject("42P01", "Give the name with its schema, in SQL's syntax.",
			"the node resolves %q to the relation that is named %+q.%+q at block %d", text, r.Schema,
			r.Def.Name, r.Height)
	}
	return nil
}

// shadowedBy proves whether another reading exists.
func (r *Relation) shadowedBy(ctx context.Context, other reading) (bool, error) {
	keyed, err := r.exists(ctx, reading{r.Schema, r.Def.Name})
	if err != nil {
		return false, err
	} else if keyed {
		return r.exists(ctx, other)
	}
	// Protocol version 1 has neither name keys nor schemas, so read all definitions.
	leaves, err := r.system(ctx, units.KindCatalog, units.CatalogKey(0, catalog.LeafDefinition),
		units.CatalogKey(math.MaxUint32, catalog.LeafDefinition))
	return slices.ContainsFunc(leaves, func(leaf proof.Entry) bool {
		if catalog.LeafKind(leaf.Key[len(leaf.Key)-1]) != catalog.LeafDefinition {
			return false
		}
		def, err := catalog.DecodeDefinition(leaf.Value)
		return err != nil || other == reading{catalog.PublicName, def.Name}
	}), err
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
