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

// IsHome reports whether a directory is an existing home, with a validator key that must be
// preserved.
func IsHome(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "config", "priv_validator_key.json"))
	return err == nil
}

// Rejoin configures a stopped node to fetch its data from other nodes at the next start. The node
// keeps its keys, its signing state and, if a full check passes, its ledger. The rest is moved to
// data/damaged. If join specifies no trusted header, the node's own last header is used. Rejoin
// returns the height of the trusted header.
//
// Errors: ErrRunning, ctx.Err().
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
		if err := quarantine(dir, name); err != nil {
			return 0, err
		}
	}
	return join.Height, nil
}
