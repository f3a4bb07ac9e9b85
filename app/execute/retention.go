package execute

// retention returns the logRetention for this block.
func (b *Block) retention() *logRetention {
	return &logRetention{
		State: b.x, Ledger: b.ledger, Leaves: b.retentionUnit, Height: b.height, Now: b.now,
		Changed: &b.changed,
	}
}

// Retain expires old rows of streams and histories. It runs before the block's first transaction.
func (b *Block) Retain() {
	b.retention().Retain()
	b.maintainHistories()
}
