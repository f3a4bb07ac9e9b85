package tx

// Size describes how much a transaction asks of a block. Nodes use it to decide when to accept and
// propose the transaction; nothing replicated depends on it.
type Size struct {
	Operations uint64
	Rows       uint64
	Bytes      uint64 // in a block
	Unpacked   uint64 // bytes after decompression
	Declared   uint64 // work of its SQL
}

// The limits of a small transaction. Those for each operation keep a group of small statements
// small.
const (
	SmallRows           = 256
	SmallBytes          = 128 << 10
	SmallOperationBytes = 16 << 10
	SmallOperationWork  = 64_000
)

// WholeBlock is the Share of a transaction that fills a block.
const WholeBlock = 1 << 20

// Size returns the size of the transaction.
func (t *Tx) Size() Size {
	return Size{
		Operations: uint64(len(t.Header.GetOperations())), Rows: t.Rows(),
		Bytes: uint64(len(t.Raw)), Unpacked: t.Unpacked, Declared: t.Declared,
	}
}

// Small reports whether the transaction looks interactive. All others are bulk transactions.
func (s Size) Small() bool {
	n := max(s.Operations, 1)
	return s.Rows <= SmallRows && s.Declared <= n*SmallOperationWork &&
		max(s.Bytes, s.Unpacked) <= min(n*SmallOperationBytes, SmallBytes)
}

// Share returns the part of a block that the transaction fills, from 1 to WholeBlock, by the limit
// to which it comes closest.
func (s Size) Share(blockBytes, blockWork uint64) int64 {
	of := func(n, limit uint64) uint64 { return min(n, limit) * WholeBlock / max(limit, 1) }
	return int64(max(1, of(max(s.Bytes, s.Unpacked/BlockGrowth), blockBytes),
		of(s.Operations+s.Rows+s.Declared, blockWork)))
}

// Peek is Decode without computing any hash, so the result proves nothing. It lets a node decide
// whether it has time for a transaction before it spends any.
func Peek(raw []byte, lim Limits) (*Tx, error) {
	if len(raw) > lim.TxBytes {
		return nil, tooLarge(raw, lim)
	}
	return decodeForm(raw, lim)
}
