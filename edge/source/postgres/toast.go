package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"weir/stream/row"
	"weir/stream/value"
)

// fetchConcurrency is the number of rows that are fetched from the network concurrently.
const fetchConcurrency = 8

// fillUnchanged fills in the TOAST values that the database omitted because an update did not
// change them. It takes them from the previous version of the row, which is either an earlier
// change or in the network.
func (s *session) fillUnchanged(ctx context.Context, changes []change) error {
	if !slices.ContainsFunc(changes, func(c change) bool { return c.missing != nil }) {
		return nil
	}
	seen := map[string]bool{}
	var toFetch []*change
	for i := range changes {
		c := &changes[i]
		if c.missing != nil && !seen[c.t.id(c.base)] {
			toFetch = append(toFetch, c)
		}
		seen[c.t.id(c.vals)] = true
	}
	if err := s.fetch(ctx, toFetch); err != nil {
		return err
	}
	latest := map[string][]value.Datum{}
	for i := range changes {
		c := &changes[i]
		if c.missing != nil {
			base := c.base
			if !c.baseComplete {
				base = latest[c.t.id(c.base)]
			}
			for _, column := range c.missing {
				c.vals[column] = base[column]
			}
			if err := c.t.checkSize(c.vals); err != nil {
				return err
			}
		}
		if c.op != row.OpDelete {
			latest[c.t.id(c.vals)] = c.vals
		}
	}
	return nil
}

// id returns a string that identifies a row across all tables.
func (t *table) id(vals []value.Datum) string { return t.name + "\x00" + string(t.key(vals)) }

// fetch reads the previous row of each change from the network.
func (s *session) fetch(ctx context.Context, changes []*change) error {
	var running sync.WaitGroup
	errs := make([]error, fetchConcurrency)
	for worker := range fetchConcurrency {
		running.Go(func() {
			for i := worker; i < len(changes) && errs[worker] == nil; i += fetchConcurrency {
				errs[worker] = s.fetchBase(ctx, changes[i])
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// fetchBase reads the row that a change modifies, and stores it in c.base.
func (s *session) fetchBase(ctx context.Context, c *change) error {
	rows, err := c.t.read(ctx, s, " WHERE "+c.t.keyEquals(c.base))
	if err != nil {
		return fmt.Errorf("read the network's table %s: %w", c.t.name, err)
	}
	if len(rows) == 0 {
		return fmt.Errorf("the database has changed the row of table %s with key %s, which the network "+
			"lacks: another client has deleted it there. Run TRUNCATE %s there, and the table will be "+
			"copied again",
			c.t.name, c.t.keyText(c.base), relationSQL(c.t.name))
	}
	c.base, c.baseComplete = rows[0], true
	return nil
}
