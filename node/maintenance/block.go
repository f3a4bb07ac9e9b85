package maintenance

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/consensus"
	"weir/node/home"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// BlockReport is a stored block with its transactions.
type BlockReport struct {
	Height   int64     `json:"height"`
	Time     time.Time `json:"time"`
	Hash     string    `json:"hash"`
	Protocol uint32    `json:"protocol_version"`
	// Executed is false if this is the last stored block, and the network has decided it but this node
	// has not finished executing it.
	Executed     bool               `json:"executed"`
	Transactions []BlockTransaction `json:"transactions"`
}

// BlockTransaction is a transaction of a block.
type BlockTransaction struct {
	Index      int              `json:"index"`
	Hash       string           `json:"hash"`
	Bytes      int              `json:"bytes"`
	Role       string           `json:"role"`
	Signer     string           `json:"signer"`
	Work       uint64           `json:"declared_work"`
	Operations []BlockOperation `json:"operations"`
	Malformed  string           `json:"malformed,omitempty"` // the decoding error
	Result     *BlockResult     `json:"result"`              // nil if this node has no result
}

// BlockOperation is an operation of a transaction. Rows are counted but never shown, because they
// may have been erased.
type BlockOperation struct {
	Kind     string `json:"kind"`
	SQL      string `json:"sql,omitempty"`
	Relation uint32 `json:"relation,omitempty"`
	Rows     uint32 `json:"rows,omitempty"`
	// Rejected is set for a statement that has failed in a group.
	Rejected bool `json:"rejected,omitempty"`
}

// BlockResult is the outcome of a transaction.
type BlockResult struct {
	Code    uint32 `json:"code"` // 0 if the transaction was applied
	Message string `json:"message,omitempty"`
}

// Block reads a stored block of a stopped node, or the last one if height is 0. It executes nothing
// and does not open the ledger, so it also works on a block that crashes the node.
//
// Errors: ErrRunning, errors of the stores.
func Block(dir string, height int64) (r *BlockReport, err error) {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return nil, home.Running(dir, err)
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	if chain.Height() == 0 {
		return nil, errors.New("this home has no blocks yet")
	}
	height = cmp.Or(height, chain.Height())
	b, err := chain.Block(height)
	if errors.Is(err, consensus.ErrNoBlock) {
		return nil, fmt.Errorf("this home has no block %d: it has blocks %d to %d", height,
			chain.Base(), chain.Height())
	}
	if err != nil {
		return nil, err
	}
	executed, err := chain.StateHeight()
	if err != nil {
		return nil, err
	}
	results, err := chain.Results(height)
	if err != nil {
		return nil, err
	}
	r = &BlockReport{
		Height: height, Time: b.Time.UTC(), Hash: hex.EncodeToString(b.Hash()),
		Protocol: max(uint32(b.Version.App), protocol.First), Executed: height <= executed,
		Transactions: []BlockTransaction{},
	}
	for i, raw := range b.Txs {
		t := describeTx(raw, r.Protocol)
		if t.Index = i; i < len(results) {
			t.Result = &BlockResult{Code: results[i].Code, Message: results[i].Log}
			for k := range t.Operations {
				applied, grouped := app.InGroup(results[i], uint64(k))
				t.Operations[k].Rejected = grouped && !applied
			}
		}
		r.Transactions = append(r.Transactions, t)
	}
	return r, nil
}

func describeTx(raw []byte, version uint32) BlockTransaction {
	hash := sha256.Sum256(raw)
	out := BlockTransaction{
		Hash: hex.EncodeToString(hash[:]), Bytes: len(raw), Operations: []BlockOperation{},
	}
	// The network's parameters are in the ledger, so use limits that accept anything that they could.
	lim := tx.LimitsOf(protocol.For(version))
	lim.TxBytes, lim.Work = math.MaxInt32, math.MaxInt64
	lim.BatchRows, lim.RawPayload = math.MaxInt32, math.MaxInt32
	t, err := tx.Decode(raw, lim)
	if err != nil {
		out.Malformed = err.Error()
		return out
	}
	out.Role, out.Signer = t.Header.GetRole(), hex.EncodeToString(t.Header.GetSigner())
	out.Work = t.Declared
	for _, op := range t.Header.GetOperations() {
		out.Operations = append(out.Operations, describeOperation(op))
	}
	return out
}

func describeOperation(op *weirv1.Operation) BlockOperation {
	m := op.ProtoReflect()
	out := BlockOperation{SQL: cmp.Or(op.GetStatement().GetSql(), op.GetStage().GetTable())}
	if kind := m.WhichOneof(m.Descriptor().Oneofs().ByName("kind")); kind != nil {
		out.Kind = string(kind.Name())
	}
	rows := cmp.Or(op.GetAppend().GetRows(), op.GetChange().GetRows())
	out.Relation = cmp.Or(rows.GetRelation(), op.GetStage().GetRelation())
	out.Rows = cmp.Or(rows.GetRows(), op.GetStage().GetRows())
	return out
}
