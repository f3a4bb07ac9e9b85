package session

import (
	"weir/app/tx"
	"weir/stream/catalog"
)

// scatteredWork is about the work of a write that copies a full leaf and its parent. The sizes in
// this file assume it for each row in each tree, so that they hold however large a table grows.
const scatteredWork = 66

// BatchRows returns the number of rows up to which a signed batch for a table fits into a block, or
// 0 if the largest batch does.
func BatchRows(cat *catalog.Catalog, def *catalog.Relation, lim tx.Limits) int {
	// An update can remove an entry from one leaf, add it to another, and look up a parent. A delete
	// looks for children.
	trees := secondaryTrees(cat, def)
	rows := fittingRows(1+trees+max(trees+len(def.References), len(cat.ReferredBy(def.ID))), lim)
	if def.Kind != catalog.Table || rows == int(lim.BatchRows) {
		return 0
	}
	return rows
}

// maxPartRows is like BatchRows for a part of a load, which has no indexes. It is never 0.
func maxPartRows(def *catalog.Relation, lim tx.Limits) int {
	return fittingRows(1+len(def.Uniques)+len(def.References), lim)
}

// fittingRows returns how many rows with so many writes each fit into a transaction without SQL,
// which can get half of a block's work.
func fittingRows(writes int, lim tx.Limits) int {
	return int(max(1, min(uint64(lim.BatchRows), lim.Work/2/uint64(writes*scatteredWork))))
}

// insertRowWork returns a generous estimate of the work of binding and inserting one row.
func insertRowWork(state State, table uint32) uint64 {
	const unindexed = 64
	def := state.Catalog().ByID(table)
	if def == nil {
		return unindexed
	}
	return unindexed + scatteredWork*uint64(secondaryTrees(state.Catalog(), def)+len(def.References))
}

// secondaryTrees returns the number of other trees that a write to a table changes.
func secondaryTrees(cat *catalog.Catalog, def *catalog.Relation) int {
	n := len(cat.Indexes(def.ID)) + len(def.Uniques) + len(def.References)
	if def.Versioned {
		n++
	}
	if def.Blinding() != 0 {
		n++
	}
	return n
}
