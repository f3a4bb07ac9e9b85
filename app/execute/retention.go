package execute

// keep keeps the logs of streams.
func (b *Block) keep() *keeper {
	return &keeper{
		State: b.x, Ledger: b.ledger, Leaves: b.kept, Height: b.height, Now: b.now, Changed: &b.changed,
	}
}

// Retain forgets what streams and histories do not have to keep any more. It is a timer: it
// comes before the block's first transaction.
func (b *Block) Retain() {
	b.keep().Retain()
	b.keepHistories()
}
