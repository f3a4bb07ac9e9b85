package consensus

import "fmt"

// Header holds the light block and consensus parameters that a joining node needs for one height,
// in CometBFT's encoding. A node can have headers below its oldest block, such as that of the
// snapshot from which it started, but has no parameters for them.
type Header struct {
	LightBlock, Parameters []byte
	Oldest, Newest         int64 // the range of blocks that this node stores
}

// Header returns the Header for a height, or for the newest block if height is 0.
//
// Errors: ErrNoBlock.
func (n *Node) Header(height int64) (*Header, error) {
	h := &Header{Oldest: n.node.BlockStore().Base(), Newest: n.node.BlockStore().Height()}
	if height == 0 {
		height = h.Newest
	}
	b, err := n.LightBlock(height)
	if err != nil {
		return nil, err
	}
	block, err := b.ToProto()
	if err == nil {
		h.LightBlock, err = block.Marshal()
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: header %d: %w", height, err)
	}
	params, err := n.states.LoadConsensusParams(height)
	if err != nil && (h.Oldest == 0 || height <= h.Oldest) {
		h.Parameters = []byte{}
		return h, nil
	} else if err != nil {
		return nil, fmt.Errorf("consensus: parameters of height %d: %w", height, err)
	}
	p := params.ToProto()
	h.Parameters, err = p.Marshal()
	return h, err
}
