package layout

import (
	"fmt"

	"weir/ledger/tree"
)

// Replay applies one block's stored batches to t and hashes the result. A nil t is an empty tree;
// an empty body records that the block created the tree.
func Replay(t *tree.Tree, body []byte) (*tree.Tree, error) {
	batches, err := DecodeBatches(body)
	if err != nil {
		return nil, err
	}
	if t == nil {
		t = tree.New()
	}
	if t, err = ApplyBatches(t, batches); err == nil {
		t.Root()
	}
	return t, err
}

// AppendShape begins the stored batches of a block. An empty batch, which is otherwise never
// stored, means that those after it have the shape tree.BySize.
func AppendShape(b []byte, shape tree.Shape) []byte {
	if shape == tree.BySize {
		return AppendBatch(b, nil)
	}
	return b
}

// ApplyBatches applies one block's decoded batches to t, without hashing the result.
//
// Errors: ErrCorrupt.
func ApplyBatches(t *tree.Tree, batches [][]tree.Change) (_ *tree.Tree, err error) {
	shape := tree.ByCount
	for _, batch := range batches {
		if len(batch) == 0 {
			shape = tree.BySize
		} else if t, err = t.ApplyAs(shape, batch); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
	}
	return t, nil
}
