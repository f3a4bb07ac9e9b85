package replicated

import (
	"fmt"
	"maps"

	"weir/app/tx"
	"weir/ledger"
)

// Savepoint holds the state at the start of a block that the block may change and that cannot be
// rebuilt from the ledger.
type Savepoint struct {
	attendance Attendance
	used       map[uint32][]int64
}

// Savepoint returns a savepoint for Rewind. It must be taken between blocks.
func (x *State) Savepoint() Savepoint { return Savepoint{x.Attendance.clone(), x.Used} }

func (a Attendance) clone() Attendance {
	a.Present, a.Jailed = maps.Clone(a.Present), maps.Clone(a.Jailed)
	return a
}

// Rewind undoes all changes that a block has made to x before JournalStates, even if the block
// stopped midway. Like a restart, it loads the definitions from the last ledger version. Operator
// states are persistent data structures, so the engine still has their previous versions.
func (x *State) Rewind(to Savepoint, domain tx.Domain, last *ledger.Version) error {
	fresh, err := LoadSharing(domain, last, x.Catalog)
	if err != nil {
		return fmt.Errorf("loading the state of height %d: %w", last.Height(), err)
	}
	if err := fresh.Engine.RestoreSaved(x.Engine); err != nil {
		return fmt.Errorf("restoring the views of height %d: %w", last.Height(), err)
	}
	fresh.Work, fresh.Headers, fresh.Founders = x.Work, x.Headers, x.Founders
	fresh.Attendance, fresh.Used = to.attendance.clone(), to.used
	fresh.Weigh()
	*x = *fresh
	return nil
}
