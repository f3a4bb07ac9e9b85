package dml

import (
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// HintCascade is the hint of the rejection for an UPDATE whose cascades would mix up children.
const HintCascade = "Move the rows to unused keys first, and then to their new keys."

// orderCascades handles an UPDATE that gives one row the former key of another, as SET id = id + 1
// does. An action finds children by value, so those of 2 must move on to 3 before those of 1 become
// children of 2. A change collides if the keys form a cycle.
func (ck *Checker) orderCascades() {
	if ck.s.X.Rules.Has(legacy.CascadesMoveChildrenTwice) {
		return
	}
	changes, previous := ck.parentChanges, previousHolders(ck.parentChanges)
	if previous == nil {
		return
	}
	ordered, seen := make([]parentChange, 0, len(changes)), make([]bool, len(changes))
	for first := range changes {
		start := len(ordered)
		for i := first; !seen[i]; {
			c := changes[i]
			c.position = changes[first].position // no trigger may see the chain half moved
			if seen[i] = true; previous[i] != i {
				c.collides, i = previous[i] == first, previous[i]
			}
			ordered = append(ordered, c)
		}
		slices.Reverse(ordered[start:])
	}
	ck.parentChanges = ordered
}

// previousHolders returns, for each change, the cascading change that vacates its new key, or else
// its own index. It returns nil if fewer than two keys are vacated.
func previousHolders(changes []parentChange) []int {
	if len(changes) < 2 {
		return nil
	}
	type parent struct {
		child, id uint32
		batch     int
		key       string
	}
	vacatedBy := map[parent]int{}
	for i, c := range changes {
		if c.cascades {
			vacatedBy[parent{c.child, c.id, c.batch, string(entryKey(c.old))}] = i
		}
	}
	if len(vacatedBy) < 2 {
		return nil
	}
	previous := make([]int, len(changes))
	for i, c := range changes {
		if previous[i] = i; !c.cascades {
			continue
		}
		if j, ok := vacatedBy[parent{c.child, c.id, c.batch, string(entryKey(c.next))}]; ok {
			previous[i] = j
		}
	}
	return previous
}

// cascadeCollision returns the rejection for a colliding change that has children. PostgreSQL
// reports a cycle as a duplicate key, because it checks uniqueness after each row.
func (ck *Checker) cascadeCollision(f *catalog.Reference) *tx.Reject {
	rej := tx.RejectSQL("23505", "cannot give a row of table "+
		txt.Quote(ck.s.Catalog().ByID(f.Parent).Name)+
		" the former key of another, because foreign key constraint "+txt.Quote(f.Name)+" cascades")
	rej.Hint = HintCascade
	return rej
}
