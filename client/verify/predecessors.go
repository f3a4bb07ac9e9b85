package verify

import (
	"encoding/binary"
	"slices"

	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// maxPredecessors is more than fit into a genesis file.
const maxPredecessors = 64

// Predecessor is an earlier chain of a network. Producers signed their batches for it up to Height.
type Predecessor struct {
	ChainID     string
	GenesisHash comet.Hash
	Height      int64
}

// PredecessorsOf returns the earlier chains of a network, newest first.
func PredecessorsOf(g *comet.Genesis) (list []Predecessor) {
	for p := g.Predecessor; p != nil; p = p.Genesis.Predecessor {
		list = append(list, Predecessor{p.Genesis.ChainID, p.Genesis.Hash, p.Last.Height})
	}
	return list
}

// domainAt returns the chain for which the transactions of a block were signed.
func (e *Evidence) domainAt(height int64) (chainID string, genesis comet.Hash) {
	for _, p := range slices.Backward(e.Predecessors) {
		if height <= p.Height {
			return p.ChainID, p.GenesisHash
		}
	}
	return e.ChainID, e.GenesisHash
}

// ownRoot returns the trust root of the file's chain. Trust in a genesis file extends to its
// predecessors, but never to a successor, which anybody with a backup can found.
func (e *Evidence) ownRoot(trusted *comet.Root) (*comet.Root, error) {
	g := trusted.Genesis
	if g == nil {
		return trusted, nil
	}
	var p *comet.Predecessor
	for g.ChainID != e.ChainID || g.Hash != e.GenesisHash {
		if p = g.Predecessor; p == nil {
			return nil, refusal.New(refusal.Chain,
				"the file is from chain %q with genesis %s, but you trust %q with %s",
				e.ChainID, e.GenesisHash, trusted.Genesis.ChainID, trusted.Genesis.Hash)
		}
		g = p.Genesis
	}
	if len(e.Predecessors) > 0 && !slices.Equal(e.Predecessors, PredecessorsOf(g)) {
		return nil, refusal.New(refusal.Chain, "the file names other predecessors than the genesis file")
	}
	if p == nil {
		return trusted, nil
	}
	top := &e.Chain.Final.Header
	return &comet.Root{Genesis: g}, p.Includes(top.Height, top.Hash())
}

func (e *Evidence) appendPredecessors(b []byte) []byte {
	if len(e.Predecessors) > 0 {
		b = binary.BigEndian.AppendUint16(b, uint16(len(e.Predecessors)))
	}
	for _, p := range e.Predecessors {
		b = append(wire.AppendShort(b, []byte(p.ChainID)), p.GenesisHash[:]...)
		b = binary.BigEndian.AppendUint64(b, uint64(p.Height))
	}
	return b
}

func (e *Evidence) decodePredecessors(r *wire.Reader, format uint16) {
	if format&FormatPredecessors == 0 {
		return
	}
	e.Predecessors = make([]Predecessor, r.Count(maxPredecessors, comet.HashSize, "predecessors"))
	if len(e.Predecessors) == 0 || format&FormatLineage == 0 {
		r.Fail(refusal.Malformed, "the format has predecessors, but the file has none or no lineage")
	}
	for i := range e.Predecessors {
		p := &e.Predecessors[i]
		p.ChainID = string(r.Short(comet.MaxChainID, "a chain id"))
		copy(p.GenesisHash[:], r.Take(comet.HashSize))
		p.Height = r.I64()
	}
}
