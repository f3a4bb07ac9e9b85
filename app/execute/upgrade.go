package execute

import (
	"fmt"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/protocol"
	"weir/app/replicated"
	"weir/ledger"
)

// Next is the version of the rules for the block that follows, and whether it is another one.
//
// It is asked after Finish. Headers are checked against the state of the block before, so consensus
// must know with block H-1.
func (b *Block) Next() (version uint32, moves bool) {
	next := b.x.Rules.Version + 1
	return next, b.beginsAt(next) == b.height+1
}

// NextVersion is the version of the rules for the block that follows the last committed one.
func NextVersion(x *replicated.State, led *ledger.Ledger, height int64) uint32 {
	b := Begin(x, led, members.Head{Height: height}, nil)
	defer b.ledger.Discard()
	if next, moves := b.Next(); moves {
		return next
	}
	return x.Rules.Version
}

// Upgrade makes the block the first of the next version if that begins here. It stores the
// parameters in the new form and adds what the previous version lacked. A checkpoint follows, so
// that an older state is never opened with newer rules.
//
// The error is this node's: it lacks the version or its draft, and must not execute the block.
func (b *Block) Upgrade() error {
	next := b.x.Rules.Version + 1
	if b.beginsAt(next) != b.height {
		return nil
	}
	before, draft := b.x.Rules, uint32(0)
	if before.Members {
		draft = b.s.Members().PlannedDraft(next)
	}
	if err := protocol.Known(next, draft); err != nil {
		return fmt.Errorf("block %d: %w", b.height, err)
	}
	auth.SetProtocol(b.auth, next, b.x.Params)
	b.x.Rules, b.upgraded = protocol.For(next), true
	if !before.Names {
		b.s.Names().AddAll(b.x.Catalog)
	}
	if b.MakeSystemTables() && !before.Members {
		s := b.s.Members()
		s.Migrate()
		s.Deltas(b.stage)
		b.seatSchemas()
	}
	return nil
}

// beginsAt is the height at which a version of the rules begins, 0 if no row says it.
func (b *Block) beginsAt(version uint32) int64 {
	if b.x.Rules.Members {
		return b.s.Members().Planned(version)
	}
	return b.s.Members().Moves(version)
}
