package recorded

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/klauspost/compress/zstd"

	"weir/app/members"
	"weir/app/tx"
)

// Start holds the values that a validator reads from genesis.json.
type Start struct {
	Domain   tx.Domain
	Founders []members.Founder
	Init     *abci.RequestInitChain `json:"-"`
}

// Block is a committed block and the response that every validator must compute for it.
type Block struct {
	Request *abci.RequestFinalizeBlock
	Agreed  *abci.ResponseFinalizeBlock
}

// Chain is the history of a network from its first block.
type Chain struct {
	Start
	Blocks []Block
}

// Read reads a chain from a file.
func Read(path string) (*Chain, error) {
	packed, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	plain, err := zstd.DecodeTo(nil, packed)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	line, messages, _ := bytes.Cut(plain, []byte("\n"))
	c, r := &Chain{Start: Start{Init: &abci.RequestInitChain{}}}, bytes.NewReader(messages)
	err = errors.Join(json.Unmarshal(line, &c.Start), abci.ReadMessage(r, c.Init))
	for err == nil && r.Len() > 0 {
		b := Block{&abci.RequestFinalizeBlock{}, &abci.ResponseFinalizeBlock{}}
		err = errors.Join(abci.ReadMessage(r, b.Request), abci.ReadMessage(r, b.Agreed))
		c.Blocks = append(c.Blocks, b)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

func (c *Chain) write(to io.Writer) error {
	w, err := zstd.NewWriter(to, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return err
	}
	err = errors.Join(json.NewEncoder(w).Encode(c.Start), abci.WriteMessage(c.Init, w))
	for _, b := range c.Blocks {
		err = errors.Join(err, abci.WriteMessage(b.Request, w), abci.WriteMessage(b.Agreed, w))
	}
	return errors.Join(err, w.Close())
}
