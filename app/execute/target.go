package execute

import (
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// target returns the relation that a batch writes to, after checking its kind and schema version.
func (b *blockExecutor) target(in *tx.Batch, kind catalog.Kind) (*replicated.Relation, *tx.Reject) {
	rel := b.x.Relations[in.Lane.Relation]
	if rel == nil {
		return nil, tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist",
			in.Lane.Relation)
	}
	if rel.Def.Kind != kind {
		return nil, tx.Rejectf(tx.CodeWrongRelationKind,
			"the operation cannot write to %q", rel.Def.Name)
	}
	if rel.Def.Linked() {
		return nil, writeset.ReadOnlyLink(rel.Def)
	}
	if in.SchemaVersion < max(rel.Def.Oldest, 1) || in.SchemaVersion > rel.Def.Version {
		return nil, tx.Rejectf(tx.CodeSchemaVersion, "%q has no schema version %d",
			rel.Def.Name, in.SchemaVersion)
	}
	if rej := b.checkNotRedefined(rel.Def); rej != nil {
		return nil, rej
	}
	return rel, b.s.MayUse(rel.Def.ID, in.Lane.Role)
}

// checkEnumLabels rejects signed rows with a text that is not a label of its enum.
func (b *blockExecutor) checkEnumLabels(def *catalog.Relation, cols []*value.Vec) *tx.Reject {
	arrays := !b.x.Rules.Has(legacy.EnumLabelsUnchecked)
	return replicated.CheckLabels(b.s.Catalog(), def, cols, arrays, b.s.Budget)
}

// checkNotRedefined rejects a non-SQL operation whose relation was dropped or altered by an earlier
// statement of the transaction, because it was encoded for the previous definition.
func (b *blockExecutor) checkNotRedefined(def *catalog.Relation) *tx.Reject {
	switch now := b.s.Catalog().ByID(def.ID); {
	case !b.x.Rules.Supports(feature.MixedTransactions): // checkOps rejects it, with another code
		return nil
	case b.s.Relation(def.ID) == b.x.Relations[def.ID]:
		return nil
	case now == nil:
		return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", def.ID)
	}
	return tx.Rejectf(tx.CodeSchemaVersion, "%q was altered by the same transaction", def.Name)
}
