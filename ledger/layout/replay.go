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
	for _, batch := range batches {
		if t, err = t.Apply(batch); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
	}
	t.Root()
	return t, nil
}
