package maintenance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/consensus"
	"weir/node/home"
)

// IsHome tells whether a folder is the home of a node, which has a key to keep.
func IsHome(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "config", "priv_validator_key.json"))
	return err == nil
}

// Rejoin makes a stopped node fetch its data from other nodes at the next start. It keeps its keys,
// what its validator has signed, and its ledger if every byte of it is right; the rest is put
// aside, into data/damaged. Without a trusted header it trusts the last one that it has agreed on
// itself. It returns the height of that.
//
// Errors: ErrRunning, that of ctx.
func Rejoin(ctx context.Context, dir string, join *consensus.Join) (trusted int64, err error) {
	err = consensus.CheckSigning(dir)
	if errors.Is(err, consensus.ErrSigning) {
		err = consensus.RepairSigning(dir)
	}
	if err != nil {
		return 0, fmt.Errorf("%w\n%s", err, home.SigningWay)
	}
	height, hash, err := consensus.LastHeader(dir)
	if err != nil {
		return 0, home.Running(dir, err)
	}
	if join.Height == 0 {
		if join.Height, join.Hash = height, hash; height == 0 {
			return 0, errors.New("this home has no readable header to trust: name one with --trust")
		}
	}
	e := &examiner{ctx: ctx, dir: dir, deep: true}
	damage := e.read(home.StoreName)
	if errors.Is(damage, home.ErrRunning) || ctx.Err() != nil {
		return 0, errors.Join(damage, ctx.Err())
	}
	if err := consensus.SetJoin(dir, join); err != nil {
		return 0, err
	}
	old := []string{"blockstore.db", "state.db", "evidence.db", "cs.wal"}
	if damage != nil {
		old = append(old, home.StoreName+".db")
	}
	if e.read("trust") != nil {
		old = append(old, "trust.db")
	}
	for _, name := range old {
		if err := aside(dir, name); err != nil {
			return 0, err
		}
	}
	return join.Height, nil
}
