package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/sqlshell"
	"weir/protocol"
	"weir/protocol/changes"
	"weir/protocol/feature"
)

const (
	// pollInterval is how often a waiting run reads the state of the network.
	pollInterval = 200 * time.Millisecond
	// maxAttempts limits how often a run chooses a height for one version. Each attempt doubles the
	// distance to that height.
	maxAttempts = 8
)

// Upgrader upgrades a network on behalf of one organisation. It belongs to one goroutine.
type Upgrader struct {
	Client *client.Client
	Target uint32
	// Organisation returns the organisation to act for. Version 1 has none, so it is not called there.
	Organisation func(context.Context) (string, error)
	// AdminKey returns that organisation's admin key, and GovernKey a key of GovernRole, which
	// upgrades version 1. Each is called only once the key is needed.
	AdminKey, GovernKey func() (*client.Key, error)
	GovernRole          string
	// Owners are the organisations that a network of version 1 is to have. If it is nil, they are
	// those in protocol_owners.
	Owners []Owner
	// Local is set if all validators belong to the user.
	Local bool
	// Unattended makes a run fail instead of waiting for the votes of others.
	Unattended bool
	// Progress receives a line for each action, and for each change in what the run waits for.
	Progress func(string)

	reported string  // the last line of Progress
	shown    []int64 // the proposals in the Plan
}

// Plan is what a run will do.
type Plan struct {
	From  uint32 `json:"from"`
	To    uint32 `json:"to"`
	Steps []Step `json:"steps"`
	// Voters are the organisations that vote on each step, except for the one from version 1.
	Voters []string `json:"voters,omitempty"`
	// Owners are the rows of protocol_owners, if the network has version 1.
	Owners []Owner `json:"owners,omitempty"`
}

// Step is the move to one protocol version.
type Step struct {
	Version uint32   `json:"version"`
	Notes   []string `json:"notes,omitempty"`
	// Proposals are those for this version that are open already, which the run may approve.
	Proposals []Proposal `json:"proposals,omitempty"`
	// Height is the first block of the version, once a vote or the run has settled it.
	Height int64 `json:"height,omitempty"`
}

// Plan reads the network's state, and returns the steps to the target. It changes nothing.
func (u *Upgrader) Plan(ctx context.Context) (*Plan, error) {
	st, err := u.Client.Status(ctx)
	if err != nil {
		return nil, err
	}
	if st.CatchingUp || st.Height == 0 {
		return nil, fmt.Errorf("%s has not caught up: try again when weir status says synced",
			u.Client.Node())
	}
	p := &Plan{From: uint32(st.ProtocolVersion), Steps: []Step{}}
	p.To = max(p.From, u.Target)
	for version := p.From + 1; version <= p.To; version++ {
		p.Steps = append(p.Steps, Step{Version: version, Notes: changes.Notes(version)})
	}
	switch {
	case len(p.Steps) == 0:
		return p, nil
	case !votes(p.From):
		return p, u.planOwners(ctx, p)
	}
	b, err := u.readBallot(ctx, p.From+1, st.Height)
	if err != nil {
		return nil, err
	}
	p.Voters, p.Steps[0].Height = b.members, b.height
	for _, open := range b.open {
		p.Steps[0].Proposals, u.shown = append(p.Steps[0].Proposals, open), append(u.shown, open.ID)
	}
	return p, nil
}

// votes reports whether a network of a version has organisations, which vote on the next one.
func votes(version uint32) bool { return protocol.For(version).Supports(feature.Members) }

// Run takes the steps of a plan, and notes their heights in it.
func (u *Upgrader) Run(ctx context.Context, p *Plan) (err error) {
	for i := range p.Steps {
		s := &p.Steps[i]
		if votes(s.Version - 1) {
			s.Height, err = u.upgradeByVote(ctx, s.Version)
		} else {
			s.Height, err = u.upgradeByRows(ctx, p.Owners)
		}
		if err != nil {
			return fmt.Errorf("upgrade to version %d: %w", s.Version, err)
		}
		u.report("version %d since block %d", s.Version, s.Height)
	}
	return nil
}

// advance calls act until the network has a version. act gets the current height, and reports
// whether it has to wait for others.
func (u *Upgrader) advance(
	ctx context.Context, version uint32, act func(height int64) (wait bool, _ error),
) error {
	var refused error
	return u.poll(ctx, func() (progress, error) {
		st, err := u.Client.Status(ctx)
		switch {
		case err != nil:
			return waiting, err
		case st.ProtocolVersion >= int64(version):
			return finished, nil
		case refused != nil: // and not because the version changed while the statement was under way
			return waiting, refused
		}
		wait, err := act(st.Height)
		if err != nil && !unavailable(err) {
			refused, err = err, nil
		}
		if wait || err != nil {
			return waiting, err
		}
		return working, nil
	})
}

// firstHeight reads the first block of a version from the table that has scheduled it.
func (u *Upgrader) firstHeight(ctx context.Context, table string, version uint32) (
	height int64, err error,
) {
	err = u.poll(ctx, func() (progress, error) {
		rows, err := u.query(ctx, "SELECT max(height) FROM %s WHERE version = %d", table, version)
		if err == nil {
			height = number(rows[0][0])
		}
		return finished, err
	})
	return height, err
}

// progress is the outcome of one round of a loop.
type progress int

const (
	working progress = iota
	waiting
	finished
)

// poll repeats a round until it has finished or fails. It outlasts restarts of the node, which
// belong to an upgrade.
func (u *Upgrader) poll(ctx context.Context, round func() (progress, error)) error {
	for {
		state, err := round()
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("interrupted; the same command continues from here: %w", ctx.Err())
		case unavailable(err):
			u.report("waiting for the node: %v", err)
		case err != nil || state == finished:
			return err
		case state == working:
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}

// unavailable reports whether an error means that the node is down or busy.
func unavailable(err error) bool {
	if _, ok := errors.AsType[net.Error](err); ok || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, client.ErrOutcomeUnknown) {
		return true
	}
	e, ok := errors.AsType[*api.Error](err)
	// A node that shuts down cancels the queries that it is running.
	return ok && (e.Status == http.StatusServiceUnavailable || e.SQLState == "57014")
}

// report passes on a line of progress, unless it repeats the last one.
func (u *Upgrader) report(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); line != u.reported {
		u.reported = line
		u.Progress(line)
	}
}

// signer returns a signer with the organisation's admin key.
func (u *Upgrader) signer(ctx context.Context) (org string, _ *client.Signer, err error) {
	if org, err = u.Organisation(ctx); err != nil {
		return "", nil, err
	}
	key, err := u.AdminKey()
	if err != nil {
		return "", nil, err
	}
	signer, err := u.Client.NewSigner(ctx, key, org)
	return org, signer, err
}

// query returns the rows of a query as strings, with "" for NULL.
func (u *Upgrader) query(ctx context.Context, format string, args ...any) ([][]string, error) {
	res, err := u.Client.Query(ctx, fmt.Sprintf(format, args...))
	if err != nil {
		return nil, err
	}
	return sqlshell.Texts(res.Rows), nil
}

// number converts an integer of a query's result. NULL is 0.
func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// hasState reports whether err is a refusal with one of the SQLSTATEs.
func hasState(err error, states ...string) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && slices.Contains(states, e.SQLState)
}
