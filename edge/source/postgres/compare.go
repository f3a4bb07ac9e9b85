package postgres

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/client"
	"weir/edge/source"
	"weir/internal/sqlquote"
	"weir/stream/value"
)

const (
	// maxSuspects is the number of differing rows per table that are checked again. A table with more
	// is reported as different.
	maxSuspects = 100_000
	// maxExamples is the number of differing keys that are reported per table.
	maxExamples = 10
	// recheckRounds is how often a differing row is read again. It is reported if it differs in two
	// rounds during which the database did not change it.
	recheckRounds = 3
	// recheckPause is the time between two rounds. It exceeds the delay of an asynchronous commit.
	recheckPause = time.Second
	// lagTimeout is how long a round waits for the running source to catch up.
	lagTimeout = 2 * time.Minute
	// progressInterval is how often a long comparison logs its progress.
	progressInterval = 10 * time.Second
)

// checksum is the sum of the hashes of a table's rows, and thus independent of their order.
type checksum struct {
	rows int64
	sum  [2]uint64
}

func (c *checksum) add(encoded string) {
	h := sha256.Sum256([]byte(encoded))
	c.rows++
	c.sum[0] += binary.BigEndian.Uint64(h[:])
	c.sum[1] += binary.BigEndian.Uint64(h[8:])
}

func (c *checksum) result() source.Checksum {
	return source.Checksum{Rows: c.rows, Sum: fmt.Sprintf("%016x%016x", c.sum[0], c.sum[1])}
}

// suspect is a key whose rows differed.
type suspect struct {
	key     []value.Datum
	reason  string
	strikes int // rounds in which the row differed although the database had not changed it
}

// compare implements source.Instance.Compare. It writes nothing on either side.
func (f *replicator) compare(
	ctx context.Context, dest source.Destination,
) (out []source.Comparison, err error) {
	s := &session{replicator: f, dest: dest}
	if err := s.identifyNetwork(ctx); err != nil {
		return nil, err
	}
	if s.conn, err = f.connect(ctx, false); err != nil {
		return nil, err
	}
	defer func() { _ = s.conn.Close(context.WithoutCancel(ctx)) }()
	if err := s.find(ctx); err != nil {
		return nil, err
	}
	if len(s.tables)+len(s.unusable) == 0 {
		return nil, errors.New("the database has no tables to compare")
	}
	for _, t := range s.tables {
		if s.conn.IsClosed() { // by a scan that failed
			conn, err := f.connect(ctx, false)
			if err != nil {
				return nil, err
			}
			s.conn = conn
		}
		c := source.Comparison{Table: t.name}
		if err := s.compareTable(ctx, t, &c); ctx.Err() != nil {
			return nil, context.Cause(ctx)
		} else if err != nil {
			c = source.Comparison{Table: t.name, Problem: err.Error()}
		}
		out = append(out, c)
	}
	for _, t := range s.unusable {
		out = append(out, source.Comparison{
			Table: t.name, Problem: "it is not replicated, since " + t.fault.Error(),
		})
	}
	return out, nil
}

func (s *session) compareTable(ctx context.Context, t *table, c *source.Comparison) error {
	rel, err := s.dest.Client.Relation(ctx, t.name)
	if notFound(err) {
		return errors.New("the network has no such table")
	} else if err != nil {
		return err
	}
	schema, err := client.NewSchema(rel)
	if err != nil {
		return err
	}
	if err := s.bind(t, schema); err != nil {
		return err
	}
	var sums [2]checksum
	var suspects []*suspect
	lastLog := time.Now()
	err = s.merge(ctx, s.conn, t, func(database, network []value.Datum) error {
		var encoded [2]string
		var key []value.Datum
		for i, vals := range [][]value.Datum{database, network} {
			if vals != nil {
				encoded[i], key = t.encode(vals), vals
				sums[i].add(encoded[i])
			}
		}
		if encoded[0] != encoded[1] {
			if c.Different++; len(suspects) < maxSuspects {
				suspects = append(suspects, &suspect{key: t.onlyKey(key), reason: t.diff(database, network)})
			}
		}
		if time.Since(lastLog) >= progressInterval {
			lastLog = time.Now()
			s.log("comparing table %s: %d rows so far", t.name, sums[0].rows)
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.Database, c.Network = sums[0].result(), sums[1].result()
	if c.Different <= maxSuspects {
		if suspects, c.Changing, err = s.recheck(ctx, t, suspects); err != nil {
			return err
		}
		c.Different = int64(len(suspects))
	}
	c.Equal = c.Different == 0
	for _, one := range suspects[:min(len(suspects), maxExamples)] {
		c.Examples = append(c.Examples, source.Difference{Key: t.keyText(one.key), Reason: one.reason})
	}
	return nil
}

// diff describes how the rows of a key differ, and returns "" if they do not.
func (t *table) diff(database, network []value.Datum) string {
	switch {
	case database == nil && network == nil:
		return ""
	case database == nil:
		return "only in the network"
	case network == nil:
		return "only in the database"
	case t.encode(database) == t.encode(network):
		return ""
	}
	var names []string
	for _, c := range t.columns {
		a, b := database[c.at], network[c.at]
		if a.IsNull() != b.IsNull() || value.Format(a) != value.Format(b) {
			names = append(names, c.Name)
		}
	}
	return "differs in " + strings.Join(names, ", ")
}

// recheck separates real differences from changes that were still on their way to the network. It
// returns the former, and the number of rows that changed too often to be compared.
func (s *session) recheck(ctx context.Context, t *table, suspects []*suspect) (
	different []*suspect, changing int64, err error,
) {
	if len(suspects) == 0 {
		return nil, 0, nil
	}
	slot, err := s.readSlot(ctx, "0/0")
	if err != nil || !slot.Active {
		s.logOnce("no source is reading slot %s, so recent changes count as differences", s.slot)
		return suspects, 0, err
	}
	s.log("table %s: checking %d rows again once the source has caught up", t.name, len(suspects))
	for round := 0; round < recheckRounds && len(suspects) > 0; round++ {
		if round > 0 {
			if err := sleep(ctx, recheckPause); err != nil {
				return nil, 0, err
			}
		}
		if suspects, err = s.recheckOnce(ctx, t, suspects); err != nil {
			return nil, 0, err
		}
		suspects = slices.DeleteFunc(suspects, func(one *suspect) bool {
			if one.strikes == 2 {
				different = append(different, one)
			}
			return one.strikes == 2
		})
	}
	return different, int64(len(suspects)), nil
}

// recheckOnce reads the rows from the database, waits until the network has all changes up to then,
// and reads them from the network and again from the database. It returns those that still differ.
func (s *session) recheckOnce(ctx context.Context, t *table, all []*suspect) ([]*suspect, error) {
	requests := make([]rowRequest, len(all))
	for i, one := range all {
		requests[i] = rowRequest{t, one.key}
	}
	before, err := s.readVersions(ctx, t, all)
	if err != nil {
		return nil, err
	}
	if err := s.awaitCatchUp(ctx); err != nil {
		return nil, err
	}
	network, err := s.fetch(ctx, requests)
	if err != nil {
		return nil, err
	}
	after, err := s.readVersions(ctx, t, all)
	if err != nil {
		return nil, err
	}
	var remaining []*suspect
	for i, one := range all {
		a, b := before[t.id(one.key)], after[t.id(one.key)]
		if one.reason = t.diff(b.vals, network[i]); one.reason == "" || t.diff(a.vals, network[i]) == "" {
			continue
		}
		if remaining = append(remaining, one); a.xmin == b.xmin {
			one.strikes++
		}
	}
	return remaining, nil
}

// rowVersion is a row of the database, and the transaction that wrote it.
type rowVersion struct {
	vals []value.Datum
	xmin string
}

// readVersions reads the rows of the suspects from the database, and returns them by table.id.
func (s *session) readVersions(
	ctx context.Context, t *table, suspects []*suspect,
) (map[string]rowVersion, error) {
	out := map[string]rowVersion{}
	for part := range slices.Chunk(suspects, 200) {
		conditions := make([]string, len(part))
		for i, one := range part {
			var all []string
			for _, c := range t.columns {
				if c.inKey {
					all = append(all,
						sqlquote.Ident(c.Name)+" = "+sqlquote.Literal(value.Format(one.key[c.at])))
				}
			}
			conditions[i] = strings.Join(all, " AND ")
		}
		rows, err := query(ctx, s.conn,
			t.selectRows(", xmin")+" AND ("+strings.Join(conditions, " OR ")+")")
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			vals, err := t.parseRow(r)
			if err != nil {
				return nil, err
			}
			out[t.id(vals)] = rowVersion{vals, string(r[len(r)-1])}
		}
	}
	return out, nil
}

// awaitCatchUp waits until the slot has confirmed the server's current WAL position.
func (s *session) awaitCatchUp(ctx context.Context) error {
	rows, err := query(ctx, s.conn, "SELECT pg_current_wal_lsn()")
	if err != nil {
		return err
	}
	for end := time.Now().Add(lagTimeout); time.Now().Before(end); {
		if slot, err := s.readSlot(ctx, string(rows[0][0])); err != nil || slot.CaughtUp {
			return err
		}
		if err := sleep(ctx, pollInterval/2); err != nil {
			return err
		}
	}
	return fmt.Errorf("the source has not caught up within %v: see weir edge status", lagTimeout)
}
