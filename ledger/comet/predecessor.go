package comet

import (
	"encoding/json"

	"weir/ledger/refusal"
)

// Predecessor is the chain whose state a successor network continues.
type Predecessor struct {
	Genesis *Genesis
	Last    Root // its last header; later ones are abandoned
}

// parsePredecessor returns the predecessor in the app_state of a genesis file, or nil. Each level
// of nesting shrinks the text by a quarter, which bounds the recursion.
func parsePredecessor(appState json.RawMessage) (p *Predecessor, err error) {
	state, err := object(appState)
	if err != nil || state["predecessor"] == nil {
		return nil, nil // the application validates its own state
	}
	var genesis []byte
	var last string
	fields, err := object(state["predecessor"])
	if err != nil || json.Unmarshal(fields["genesis"], &genesis) != nil ||
		json.Unmarshal(fields["last_header"], &last) != nil {
		return nil, refusal.New(refusal.Trust, "the genesis document's predecessor is malformed")
	}
	p = &Predecessor{}
	if p.Last, err = ParseRoot(last); err == nil {
		p.Genesis, err = ParseGenesis(genesis)
	}
	return p, err
}

// Origin returns the genesis hash of the oldest predecessor, or the network's own if it has none.
func (g *Genesis) Origin() Hash {
	for g.Predecessor != nil {
		g = g.Predecessor.Genesis
	}
	return g.Hash
}

// Includes returns an error if a header of the predecessor is known not to be in the history that
// the successor continues.
func (p *Predecessor) Includes(height int64, hash Hash) error {
	if height < p.Last.Height || height == p.Last.Height && hash == p.Last.Hash {
		return nil
	}
	return refusal.New(refusal.Chain, "the successor network abandons header %d:%s of chain %s: it "+
		"continues from %s", height, hash, p.Genesis.ChainID, p.Last.String())
}
