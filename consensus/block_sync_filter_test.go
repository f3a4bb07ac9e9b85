package consensus

import (
	"testing"

	bcproto "github.com/cometbft/cometbft/proto/tendermint/blocksync"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

func blockMessage(txs [][]byte, padding int) []byte {
	block := &cmtproto.Block{Data: cmtproto.Data{Txs: txs}}
	block.Header.AppHash = make([]byte, padding)
	b, _ := (&bcproto.BlockResponse{Block: block}).Wrap().(*bcproto.Message).Marshal()
	return b
}

func TestBlockThatWouldTakeGigabytesIsNotDecoded(t *testing.T) {
	padding := 2*maxBlockOverhead - len(blockMessage(nil, maxBlockOverhead))
	for excess := range 2 {
		for name, message := range map[string][]byte{
			"transactions": blockMessage(make([][]byte, maxBlockTxs+excess), 0),
			"other bytes":  blockMessage(nil, padding+excess),
		} {
			if err := checkBlockMessage(message); (err != nil) != (excess > 0) {
				t.Errorf("%s, %d above the limit: %v", name, excess, err)
			}
		}
	}
	if err := checkBlockMessage(blockMessage([][]byte{make([]byte, 16<<20)}, 0)); err != nil {
		t.Error(err)
	}
}

// Each transaction that CometBFT decodes is counted, or takes two of the other bytes.
func FuzzBlockMessage(f *testing.F) {
	f.Add(blockMessage([][]byte{nil, {1, 2}}, 3))
	f.Fuzz(func(t *testing.T, b []byte) {
		txs, size := measureFields(b, txPath)
		var m bcproto.Message
		_ = m.Unmarshal(b)
		decoded := len(m.GetBlockResponse().GetBlock().GetData().Txs)
		if size > len(b) || decoded > txs+(len(b)-size)/2 {
			t.Errorf("measured %d transactions of %d bytes, and decoded %d", txs, size, decoded)
		}
	})
}
