package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
)

// slotState describes a replication slot. The zero value means that it does not exist.
type slotState struct {
	Exists    bool
	Lost      bool // the server has removed WAL that the slot needs
	Active    bool
	CaughtUp  bool // the slot has confirmed the LSN that readSlot was given
	Elsewhere bool // the slot belongs to another database
}

func (s slotState) usable() bool { return s.Exists && !s.Lost }

func (s *session) readSlot(ctx context.Context, lsn string) (slotState, error) {
	slots, err := queryJSON[slotState](ctx, s.conn, `SELECT json_build_object('Exists', true,
  'Lost', wal_status = 'lost', 'Active', active, 'Elsewhere', database <> current_database(),
  'CaughtUp', confirmed_flush_lsn >= `+sqlquote.Literal(lsn)+`)
FROM pg_replication_slots WHERE slot_name = `+sqlquote.Literal(s.slot))
	if err != nil {
		return slotState{}, fmt.Errorf("read the slots: %w", err)
	}
	if len(slots) == 0 {
		return slotState{}, nil
	}
	return slots[0], nil
}

// releaseTimeout is how long the server may take to release the slot of a closed connection.
const releaseTimeout = 5 * time.Second

// awaitSlot returns the state of the slot once no connection uses it.
func (s *session) awaitSlot(ctx context.Context) (slotState, error) {
	for end := time.Now().Add(releaseTimeout); ; {
		slot, err := s.readSlot(ctx, "0/0")
		switch {
		case slot.Elsewhere:
			return slot, fmt.Errorf("replication slot %s belongs to another database of the server: give "+
				"this source another name", s.slot)
		case err != nil || !slot.Active:
			return slot, err
		case time.Now().After(end):
			return slot, fmt.Errorf("replication slot %s is active: stop the gateway that uses it", s.slot)
		}
		if err := sleep(ctx, restartPause); err != nil {
			return slot, err
		}
	}
}

// createSlot ensures that a usable replication slot exists, which makes the server retain the WAL
// that is still to be read.
func (s *session) createSlot(ctx context.Context, changes *pgconn.PgConn, slot slotState) error {
	if slot.usable() {
		return nil
	}
	s.resumeAt = 0
	if slot.Exists {
		if err := pglogrepl.DropReplicationSlot(ctx, changes, s.slot,
			pglogrepl.DropReplicationSlotOptions{}); err != nil {
			return fmt.Errorf("drop the slot that has lost its changes: %w", err)
		}
	}
	s.log("creating replication slot %s, which waits for open transactions to end", s.slot)
	_, err := pglogrepl.CreateReplicationSlot(ctx, changes, s.slot, "pgoutput",
		pglogrepl.CreateReplicationSlotOptions{SnapshotAction: "NOEXPORT_SNAPSHOT"})
	return explain(err)
}
