package app

import (
	"time"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/replicated"
	"weir/internal/invariant"
)

// quietMargin allows for the difference between this node's clock and block time.
const quietMargin = time.Second

// QuietFor returns a duration from now, at most limit, in which empty blocks would change nothing.
// It executes an empty block at the end of that time on a fork, so that it need not know every kind
// of deadline. The answer must only decide when blocks are proposed.
func (a *App) QuietFor(now time.Time, limit time.Duration) time.Duration {
	if limit = a.untilElection(now, limit); limit <= 0 {
		return 0
	}
	if quiet, err := a.isQuietAt(now.Add(limit + quietMargin)); err != nil || !quiet {
		return 0 // a real block reports the error
	}
	return limit
}

// blocksPerEpoch is the least number of blocks in an epoch of a quiet network, twice what an
// election needs.
const blocksPerEpoch = 20

// untilElection reduces limit to the time until the next election. An election must take place even
// if it changes nothing, since it restarts the count of attendance.
func (a *App) untilElection(now time.Time, limit time.Duration) time.Duration {
	a.running.Lock()
	defer a.running.Unlock()
	// Early protocol versions and private databases have no elections.
	if a.state == nil || a.state.Attendance.Last == 0 || a.cfg.Derived {
		return limit
	}
	epoch := int64(a.state.Params.EpochMS) * 1000
	next := time.UnixMicro((a.state.Attendance.Begun/epoch + 1) * epoch)
	return min(limit, next.Sub(now), time.Duration(epoch)*time.Microsecond/blocksPerEpoch)
}

func (a *App) isQuietAt(at time.Time) (quiet bool, err error) {
	defer replicated.Recover(&err)
	defer func() { quiet = invariant.Contain(recover()) == nil && quiet }()
	f, err := a.Fork()
	if err != nil {
		return false, err
	}
	defer f.Close()
	f.x.Attendance.Blocks = 0 // it is that of the last checkpoint, and must cause no election
	head := members.Head{Height: f.snapshot.Height() + 1, Now: at.UnixMicro()}
	return execute.Begin(f.x, f.led, head, nil).IsQuiet(), nil
}
