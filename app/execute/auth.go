package execute

import (
	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/catalog"
)

// target returns the relation that a batch is for, if it is of the right kind and version.
func (b *Block) target(in *tx.Batch, kind catalog.Kind) (*replicated.Relation, *tx.Reject) {
	rel := b.x.Relations[in.Lane.Relation]
	if rel == nil {
		return nil, tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist",
			in.Lane.Relation)
	}
	if rel.Def.Kind != kind {
		return nil, tx.Rejectf(tx.CodeWrongRelationKind,
			"the operation cannot write to %q", rel.Def.Name)
	}
	if in.SchemaVersion < max(rel.Def.Oldest, 1) || in.SchemaVersion > rel.Def.Version {
		return nil, tx.Rejectf(tx.CodeSchemaVersion, "%q has no schema version %d",
			rel.Def.Name, in.SchemaVersion)
	}
	if rej := b.redefined(rel.Def); rej != nil {
		return nil, rej
	}
	return rel, nil
}

// redefined refuses an operation that is no statement if a statement before it in the body has
// dropped or altered its relation: it was made for the definition before. Version 1 refuses such a
// body anyway, with a code of its own.
func (b *Block) redefined(def *catalog.Relation) *tx.Reject {
	switch now := b.s.Catalog().ByID(def.ID); {
	case !b.x.Rules.Programs || b.s.Relation(def.ID) == b.x.Relations[def.ID]:
		return nil
	case now == nil:
		return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", def.ID)
	}
	return tx.Rejectf(tx.CodeSchemaVersion, "%q was altered by the same transaction", def.Name)
}
