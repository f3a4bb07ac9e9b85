package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/internal/sqlquote"
)

// sourcePrefix returns the start of the source in the position of every table of the database.
func (s *session) sourcePrefix() string { return "postgres:" + s.system + "/" + s.database + "/" }

// openWriter opens a writer for the network's table, and loads its position.
func (s *session) openWriter(ctx context.Context, t *table) (err error) {
	cfg := s.dest.Writer
	cfg.Relation, cfg.Replace = t.name, true
	if t.w, err = s.dest.Client.NewWriter(ctx, cfg); err != nil {
		return err
	}
	positions, untracked, err := t.w.Positions()
	switch {
	case err != nil:
		return err
	case untracked != nil:
		return fmt.Errorf("producer %s of role %s has written rows to %s without a source position: "+
			"give this source a producer of its own", cfg.Writer, cfg.Role, t.name)
	}
	t.position = client.Position{Source: s.sourcePrefix() + t.name}
	for _, p := range positions {
		if p.Source == t.position.Source {
			t.position, t.hasPosition = p, true
		}
	}
	return nil
}

// copied reports whether the copy of the table is complete, so that only changes are needed.
func (t *table) copied() bool { return t.position.Next > 0 }

// writePosition commits the table's position.
func (t *table) writePosition() error {
	if err := t.w.WritePosition(t.position); err != nil {
		return err
	}
	return t.w.Flush()
}

// forgetCopy records that the table must be compared with the database.
func (t *table) forgetCopy() error {
	if !t.copied() {
		return nil
	}
	t.position.Next, t.position.Rows = 0, 0
	return t.writePosition()
}

// checkPositions determines the tables whose positions no longer hold, and records that in the
// network. It refuses to overwrite rows that the source may not have written.
func (s *session) checkPositions(ctx context.Context, slot slotState) error {
	res, err := s.queryAtLeast(ctx, s.tables[0].w.Height(), fmt.Sprintf(
		"SELECT source, relation, next FROM %s WHERE role = %s AND writer = %s", client.PositionsTable,
		sqlquote.Literal(s.dest.Writer.Role), sqlquote.Literal(s.dest.Writer.Writer)))
	if err != nil {
		return fmt.Errorf("read the positions: %w", err)
	}
	for _, t := range s.tables {
		// Unlike hasPosition, this is still true after ALTER TABLE has rewritten the network's table.
		written := slices.ContainsFunc(res.Rows, func(r []*string) bool {
			return *r[0] == t.position.Source && *r[1] == fmt.Sprint(t.schema.Relation.ID)
		})
		if s.recopy || written && slot.usable() {
			continue
		}
		if t.hasPosition {
			return fmt.Errorf("the server no longer has the changes of table %s: its replication slot %s "+
				"is gone. Add the option recopy to the address: it compares the tables and applies the "+
				"differences", t.name, s.slot)
		}
		if foreign, err := s.hasRows(ctx, t); err != nil {
			return err
		} else if foreign {
			return fmt.Errorf("the network's table %s has rows that did not come from here. To replace "+
				"them by those of the database, and delete what it does not have, add the option recopy to "+
				"the address", t.name)
		}
	}
	for _, t := range s.tables {
		stale, seen := s.stale[t.name]
		switch {
		case stale || !slot.usable() || s.recopy && !seen:
		case !t.copied() || bytes.Equal(t.position.Mark, t.mark()):
			continue
		default:
			s.log("the definition, the partitions or the publication of table %s have changed; comparing "+
				"it with the database", t.name)
		}
		if err := t.forgetCopy(); err != nil {
			return err
		}
		s.stale[t.name] = false
	}
	for _, r := range res.Rows {
		if name, ok := strings.CutPrefix(*r[0], s.sourcePrefix()); ok && *r[2] != "0" {
			if err := s.forgetIfLeft(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// forgetIfLeft invalidates the position of a table that is no longer replicated, because the slot
// is about to advance past its changes.
func (s *session) forgetIfLeft(ctx context.Context, name string) error {
	if slices.ContainsFunc(s.tables, func(t *table) bool { return t.name == name }) {
		return nil
	}
	t := &table{name: name}
	err := s.openWriter(ctx, t)
	if t.w != nil {
		defer t.w.Close()
	}
	if err == nil && t.copied() {
		s.logOnce("table %s is no longer replicated; the network keeps the rows that it has", name)
		err = t.forgetCopy()
	}
	var refused *api.Error
	switch {
	case notFound(err):
		return nil
	case errors.As(err, &refused) && refused.SQLState == "42501":
		s.logOnce("the position of table %s cannot be reset: %v. Use the option recopy if the table is "+
			"replicated again", name, err)
		return nil
	}
	return err
}

// hasRows reports whether the network's table has any rows.
func (s *session) hasRows(ctx context.Context, t *table) (bool, error) {
	res, err := s.queryAtLeast(ctx, t.w.Height(), "SELECT 1 FROM "+relationSQL(t.name)+" LIMIT 1")
	return err == nil && len(res.Rows) > 0, err
}
