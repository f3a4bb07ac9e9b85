package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/app/members"
	"weir/client"
)

// A proposal names the first block of the version, and fails if that block precedes the deciding
// vote. Nobody knows when the others will vote, and a distant block would keep everybody waiting.
// So a run proposes a near one, and approves an open proposal even if its height has passed. Its
// failure shows that enough organisations agree, and their runs then pass another within seconds.

const (
	// leadPerMember is the number of blocks that a first proposal allows for each organisation's vote.
	leadPerMember = 15
	// proposalStagger is how much longer each organisation waits before it proposes than the one
	// before it in the alphabet. Otherwise all runs would propose at once after a step or a failure.
	proposalStagger = time.Second
	// emptyStatement changes nothing, but makes an idle network produce a block.
	emptyStatement = "CREATE SCHEMA IF NOT EXISTS public"
)

// lead returns the number of blocks from a proposal to its height, after some have failed. The
// announcement of each node can take a block too.
func (b *ballot) lead(failures int) int64 {
	return int64(leadPerMember*len(b.members)+b.validators) << min(failures, maxAttempts-1)
}

// voter takes part in the vote on one version.
type voter struct {
	*Upgrader
	version  uint32
	org      string
	signer   *client.Signer
	followed int64     // the proposal that it has last approved
	proposed int       // how many it has made
	vacant   time.Time // since when it has seen no proposal, or zero
}

// upgradeByVote returns the first height of a version, once the network has reached it.
func (u *Upgrader) upgradeByVote(ctx context.Context, version uint32) (int64, error) {
	v := &voter{Upgrader: u, version: version}
	err := u.advance(ctx, version, func(height int64) (wait bool, err error) {
		if v.signer == nil {
			if v.org, v.signer, err = u.signer(ctx); err != nil {
				return false, err
			}
		}
		return v.act(ctx, height)
	})
	if err != nil {
		return 0, err
	}
	return u.firstHeight(ctx, members.Upgrades.Name, version)
}

// act does the next thing that the vote needs from this organisation.
func (v *voter) act(ctx context.Context, height int64) (wait bool, _ error) {
	b, err := v.readBallot(ctx, v.version, height)
	if err != nil {
		return false, err
	}
	if b.height != 0 {
		return v.awaitHeight(ctx, b)
	}
	for _, p := range b.closed {
		if p.ID == v.followed && p.state == members.Rejected && len(b.open) == 0 {
			return false, fmt.Errorf("proposal %d was rejected by %s", p.ID, strings.Join(p.Against, ", "))
		}
	}
	// The user has agreed to no other height or binaries than those that the plan has shown.
	open := slices.DeleteFunc(b.open, func(p Proposal) bool {
		return !p.automatic && !slices.Contains(v.shown, p.ID)
	})
	if len(open) == 0 {
		return v.propose(ctx, b, height)
	}
	first := open[0]
	v.vacant, v.followed = time.Time{}, first.ID
	for _, p := range open[1:] { // the result of a race, which would otherwise stay open for days
		if p.automatic && !slices.Contains(p.Against, v.org) {
			return false, v.vote(ctx, p.ID, false)
		}
	}
	if !slices.Contains(first.For, v.org) {
		v.report("version %d: approving proposal %d of %s", v.version, first.ID, first.By)
		return false, v.vote(ctx, first.ID, true)
	}
	missing := slices.DeleteFunc(b.members, func(org string) bool {
		return slices.Contains(first.For, org)
	})
	state := fmt.Sprintf("proposal %d has %d of %d required votes, and lacks those of %s", first.ID,
		first.Yes, first.Needed, strings.Join(missing, ", "))
	if v.Unattended {
		return false, fmt.Errorf("%s: each organisation must run weir upgrade", state)
	}
	v.report("version %d: %s; waiting for them to run weir upgrade", v.version, state)
	return true, nil
}

// vote casts a vote. A proposal that others have decided meanwhile is no error.
func (v *voter) vote(ctx context.Context, proposal int64, yes bool) error {
	_, err := v.signer.Exec(ctx, fmt.Sprintf("CALL vote(%d, %t)", proposal, yes))
	if hasState(err, "55000") {
		return nil
	}
	return err
}

// propose opens a proposal when it is this organisation's turn.
func (v *voter) propose(ctx context.Context, b *ballot, height int64) (wait bool, _ error) {
	if v.vacant.IsZero() {
		v.vacant = time.Now()
	}
	if time.Since(v.vacant) < time.Duration(slices.Index(b.members, v.org))*proposalStagger {
		return true, nil
	}
	if v.proposed++; v.proposed > maxAttempts {
		return false, fmt.Errorf("%d proposals have failed: see weir vote list --all", maxAttempts)
	}
	failures := 0
	for _, p := range b.closed {
		if p.automatic && p.state == members.Failed {
			failures++
		}
	}
	height += b.lead(max(failures, v.proposed-1))
	v.report("version %d: proposing to begin at block %d", v.version, height)
	v.vacant = time.Time{}
	_, err := v.signer.Exec(ctx, "CALL propose($$"+upgradeStatement(v.version, height)+"$$)")
	if hasState(err, "22023") { // a busy network has passed the height already
		return false, nil
	}
	return false, err
}

// awaitHeight waits for a scheduled upgrade, and produces the blocks up to it. It does not while
// nodes are missing, since reaching the height without them would postpone the upgrade.
func (v *voter) awaitHeight(ctx context.Context, b *ballot) (wait bool, _ error) {
	missing, enough, err := v.readSupport(ctx, v.version)
	switch {
	case err != nil:
		return false, err
	case !enough:
		v.report("version %d: approved; waiting for these nodes to run a release that supports it: %s",
			v.version, strings.Join(missing, ", "))
		return true, nil
	case len(missing) > 0:
		v.report("version %d: begins at block %d, where these nodes stop unless they support it: %s",
			v.version, b.height, strings.Join(missing, ", "))
	default:
		v.report("version %d: begins at block %d", v.version, b.height)
	}
	switch {
	case b.chosen && v.Unattended:
		return false, fmt.Errorf("a vote has scheduled it for block %d", b.height)
	case b.chosen:
		return true, nil
	}
	_, err = v.signer.Exec(ctx, emptyStatement)
	return false, err
}
