package session

import "context"

// Bringer is a Trial that can be shown a load that has come since it began.
type Bringer interface {
	Bring(from TxnState, load uint64) error
	// Loading reports whether there is a load still.
	Loading(from TxnState, load uint64) bool
}

// Bring lets the block use a load. When the block has ended and nothing has used the load, drop
// drops it.
func (b *Block) Bring(ctx context.Context, load uint64, drop func()) error {
	t, err := b.opened(ctx)
	if err != nil {
		return err
	}
	to, ok := t.(Bringer)
	if !ok {
		return nil
	}
	state, err := b.session.Latest(ctx)
	if err != nil {
		return err
	}
	b.ends = append(b.ends, func() {
		ctx := context.WithoutCancel(ctx)
		if now, err := b.session.Latest(ctx); err == nil && to.Loading(now, load) {
			drop()
		}
	})
	if state.Height() <= t.Height() {
		return nil
	}
	return to.Bring(state, load)
}

// end runs what the end of the block brings about.
func (b *Block) end() {
	for _, f := range b.ends {
		f()
	}
	b.ends = nil
}
