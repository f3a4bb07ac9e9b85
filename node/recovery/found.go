package recovery

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"weir/app/auth"
	"weir/node/backup"
	"weir/node/setup"
)

// Options describe a successor network.
type Options struct {
	Backup        *backup.Fetched
	Organisations []*setup.Organisation
	// Trust, if set, is the HEIGHT:HASH of the header at which the backup must end.
	Trust string
	// Home, if set, is the home of one of the organisations, in which the successor is installed.
	Home string
	// Replace lets the home give up blocks that the backup lacks, or another successor.
	Replace bool
	// accept a backup that lacks an ERASE which the home has executed
	AllowErased bool
	Progress    func(total, done uint64) // in bytes; may be nil
}

// Result is a successor network, and what its founders should review.
type Result struct {
	Network *setup.Network      `json:"-"`
	Own     *setup.Organisation `json:"-"` // the owner of the home

	ChainID     string   `json:"chain_id"` // of the predecessor, like the next two
	Fingerprint string   `json:"fingerprint"`
	LastHeader  string   `json:"last_header"`
	Changes     []string `json:"changes"`
	// Unsigned is set if the backup ends at its checkpoint, so that no header signs its state.
	Unsigned bool   `json:"unsigned_state"`
	OldData  string `json:"old_data,omitempty"` // where the home's data have been moved
}

// Found computes a successor network from a backup, and installs it if a home is given.
func Found(ctx context.Context, o Options) (_ *Result, err error) {
	last, err := o.Backup.Read()
	if err != nil {
		return nil, fmt.Errorf("the backup cannot be used: %w", err)
	}
	r := &Result{
		ChainID: last.Init.ChainId, Fingerprint: setup.Fingerprint(last.Genesis),
		LastHeader: fmt.Sprintf("%d:%X", last.Height, last.Hash), Unsigned: len(last.Blocks) == 0,
	}
	switch {
	case o.Trust != "" && !strings.EqualFold(o.Trust, r.LastHeader):
		return nil, fmt.Errorf("the backup ends at header %s, not at the trusted one", r.LastHeader)
	case o.Trust == "" && !last.Traced:
		return nil, fmt.Errorf("the backup does not show that its validators follow from its genesis "+
			"file. Compare its last header with the other organisations, and pass --trust %s",
			r.LastHeader)
	}
	s, err := setup.NewSuccessor(r.ChainID, last.Height, last.Time,
		auth.Predecessor{Genesis: last.Genesis, LastHeader: r.LastHeader}, o.Organisations)
	if err != nil {
		return nil, err
	}
	r.Network = &s.Network
	var to *target
	if o.Home != "" {
		if to, err = openTarget(o, last, r.Network); err != nil {
			return nil, err
		}
	}
	scratch, err := to.scratch()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	machine, err := last.Replay(ctx, scratch, o.Progress)
	if err != nil {
		return nil, fmt.Errorf("the backup cannot be used: %w", err)
	}
	defer func() { err = errors.Join(err, machine.Close()) }()
	state, err := machine.ExecuteRecovery(s.ChainID, s.RecoveryTime(), s.Members(), s.Founders())
	if err != nil {
		return nil, err
	}
	r.Changes = append([]string{}, state.Changes...)
	if err := s.SetState(state.Version, state.Parameters, state.AppHash); err != nil || to == nil {
		return r, err
	}
	return r, to.install(ctx, machine.Ledger(), scratch, r)
}
