package consensus

import (
	"errors"
	"fmt"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/history"
)

// Changes are the changes of the validator set that a node knows, Change is one of them, and
// Transition what it says.
type (
	Changes    = history.Changes
	Change     = history.Change
	Transition = history.Transition
)

// ExportChanges returns the changes of the validator set up to the last block of a home whose node
// does not run.
func ExportChanges(home string) (c *Changes, err error) {
	s, err := OpenStores(home)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	state, err := s.StateHeight()
	if err != nil {
		return nil, err
	}
	if state = min(state, s.Height()); state > 0 {
		if err := s.trust.Advance(state); err != nil {
			return nil, err
		}
	}
	return s.trust.Changes()
}

// ImportChanges verifies changes of the validator set and adds them to those of a data folder of a
// home. If they do not overlap with those that are there, they take their place: the chain that
// was restored beside them goes on from theirs.
func ImportChanges(home, data string, c *Changes) (err error) {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	g, err := types.GenesisDocFromFile(conf.GenesisFile())
	if err != nil {
		return fmt.Errorf("consensus: genesis: %w", err)
	}
	if err := c.Verify(g.ChainID); err != nil {
		return fmt.Errorf("consensus: transitions: %w", err)
	}
	if c.To == 0 {
		return nil
	}
	conf.DBPath = data
	db, err := openStore(&cfg.DBContext{ID: trustStore, Config: conf})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	t, err := history.Open(db, nil, nil)
	if err != nil {
		return err
	}
	return t.Add(c)
}
