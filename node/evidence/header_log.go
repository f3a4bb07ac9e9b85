package evidence

import (
	"context"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"weir/app"
)

// HeaderLog returns the size and the hashes of the RFC 6962 tree over all committed headers from a
// height on. Unlike the header tree in the state, it does not wait for a checkpoint.
func (p *Prover) HeaderLog(
	ctx context.Context, first int64,
) (_ int64, _ tlog.HashReader, err error) {
	defer app.Recover(&err)
	snap := p.App.Snapshot()
	if snap == nil || snap.Height() < first {
		return 0, nil, fmt.Errorf("this node does not have header %d yet", first)
	}
	agreed, err := headerTree(snap)
	if err == nil {
		err = p.Node.KeepHashes(ctx, first, snap.Height(), agreed)
	}
	read := func(indexes []int64) ([]tlog.Hash, error) {
		hashes := make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			level, n := tlog.SplitStoredHashIndex(index)
			root, err := p.Node.Subtree(first, level, n)
			if err != nil {
				return nil, err
			}
			hashes[i] = tlog.Hash(root)
		}
		return hashes, nil
	}
	return snap.Height() - first + 1, tlog.HashReaderFunc(read), err
}
