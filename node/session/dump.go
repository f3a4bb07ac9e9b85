package session

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"
	"time"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file has the part of dumps and restores that needs the state of a session. Package pgcatalog
// decides what a dump contains, and what its statements mean.

// dumpState is what a session remembers about the dump that it takes or restores.
type dumpState struct {
	warned    bool // pg_dump has received the warnings
	dumpsRows bool // see pgcatalog.AsksForRows
	// selected lists the relations that pg_dump has selected. losses is computed with the first of
	// them, and so at the height of the dump.
	selected []uint32
	losses   *pgcatalog.Losses

	firstID uint32 // relations from this ID on were created during the restore; 0 before it
	// holds keep the watermarks of restored streams from following their rows, until the dump sets
	// them. Otherwise rows could become late, or close windows that were open in the original.
	holds map[catalog.Name]restoreHold
	// stale lists the streams with rows that the dump has failed to create, because they exist.
	stale   map[uint32]bool
	creates bool // this session has tried to create such a stream
}

// staleStreams passes dumpState.stale from a session of pg_restore to its workers. With --jobs,
// that session ends before they connect, and they look like a restore with --data-only.
type staleStreams struct {
	mu     sync.Mutex
	byRole map[string]staleList
}

type staleList struct {
	streams map[uint32]bool // never modified
	until   time.Time       // zero while the session is open
}

// workersConnectWithin is how long a staleList outlives its session.
const workersConnectWithin = 30 * time.Second

// publish makes the stale streams of a session known to the sessions of its role that start before
// until.
func (l *staleStreams) publish(s *session, until time.Time) {
	if !s.dump.creates || s.vars["application_name"] != "pg_restore" {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byRole == nil {
		l.byRole = map[string]staleList{}
	}
	l.byRole[s.role] = staleList{maps.Clone(s.dump.stale), until}
}

// inherit returns the stale streams with which a session begins its restore.
func (l *staleStreams) inherit(s *session) map[uint32]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	list, out := l.byRole[s.role], map[uint32]bool{}
	if s.vars["application_name"] == "pg_restore" &&
		(list.until.IsZero() || time.Now().Before(list.until)) {
		maps.Copy(out, list.streams)
	}
	return out
}

type restoreHold struct {
	WatermarkHold
	release context.CancelFunc
}

func (d *dumpState) hold(stream catalog.Name) {
	if _, held := d.holds[stream]; held {
		return
	}
	if d.holds == nil {
		d.holds = map[catalog.Name]restoreHold{}
	}
	ctx, cancel := context.WithCancel(context.Background())
	d.holds[stream] = restoreHold{WatermarkHold{Statement: ctx, Time: value.MinTimestamp}, cancel}
}

func (d *dumpState) release(stream catalog.Name) {
	if h, held := d.holds[stream]; held {
		h.release()
		delete(d.holds, stream)
	}
}

func (d *dumpState) releaseAll() {
	for stream := range d.holds {
		d.release(stream)
	}
}

// checkNotRestoredTwice refuses the rows and directives of a dump for a stream that it has failed
// to create. psql and pg_restore continue after errors, and no key would reject the duplicates.
func (s *session) checkNotRestoredTwice(stream *catalog.Relation) error {
	if !s.dump.stale[stream.ID] || !pgcatalog.Restoring(s.vars) {
		return nil
	}
	return &pgwire.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("stream %q existed before this restore, and already has rows", stream.Name),
		Hint: "Drop it and its views first. To append the rows of a dump, use --data-only, at least " +
			workersConnectWithin.String() + " after this restore.",
	}
}

// warnOfDump sends pg_dump the warnings about what it will lose. They must accompany its first
// query, because it prints later notices only with --verbose.
func (s *session) warnOfDump(state State, out pgwire.RowWriter) error {
	if s.dump.warned || !pgcatalog.Dumping(s.vars) {
		return nil
	}
	s.dump.warned = true
	return sendNotices(pgcatalog.DumpLosses(s.catalogSource(state)).Warnings(), out)
}

// checkDumpLosses follows a statement of pg_dump, and fails once the dump has a relation that it
// would not restore as it is. That is before pg_dump writes any statement.
func (s *session) checkDumpLosses(raw *sql.Raw, state State) error {
	d, known := &s.dump, len(s.dump.selected)
	if pgcatalog.AsksForRows(raw.Text) {
		d.dumpsRows, known = true, 0
	}
	if s.vars[pgcatalog.DumpLoses] == onOff[true] {
		return nil
	}
	if id := pgcatalog.DumpedRelation(raw, state.Catalog()); id != 0 {
		d.selected = append(d.selected, id)
	}
	for _, id := range d.selected[known:] {
		if d.losses == nil {
			d.losses = pgcatalog.DumpLosses(s.catalogSource(state))
		}
		if err := d.losses.Check(id, d.dumpsRows); err != nil {
			return err
		}
	}
	return nil
}

// translateDump returns the text to run for a statement, which differs only for some statements of
// pg_dump and of its dumps. It sets the statement's settings if a comment names them.
func (s *session) translateDump(ctx context.Context, raw *plancache.Raw) (string, error) {
	if raw.Settings == nil {
		raw.Settings = pgcatalog.CommentedSettings(raw.Text)
	}
	dumping := pgcatalog.Dumping(s.vars)
	if !dumping && !pgcatalog.Restoring(s.vars) {
		return pgcatalog.Restored(raw.Text), nil
	}
	state, err := s.stateFor(ctx, raw)
	if err != nil {
		return "", err
	}
	cat := state.Catalog()
	if dumping {
		return pgcatalog.InArrivalOrder(&raw.Raw, cat), s.checkDumpLosses(&raw.Raw, state)
	}
	if s.dump.firstID == 0 {
		s.dump.firstID, s.dump.stale = cat.NextID(), s.staleStreams.inherit(s)
	}
	if name, held, ok := pgcatalog.MarkedStream(&raw.Raw, cat); ok {
		if old := cat.Within(name.Schema).Lookup(name.Name); old != nil &&
			pgcatalog.MayHaveRows(state, old.ID) {
			s.dump.stale[old.ID], s.dump.creates = true, true
			s.staleStreams.publish(s, time.Time{})
		}
		if held {
			s.dump.hold(name)
		}
	}
	return pgcatalog.Restored(raw.Text), nil
}

// runInstead interprets a DO block, runs the substitute for a statement of a dump, or refuses the
// statement. done is false if it is to run as written.
func (p *prepared) runInstead(ctx context.Context, b *bound, out pgwire.RowWriter) (
	tag string, done bool, err error,
) {
	st, alters := b.stmt.(*sql.AlterTable)
	switch {
	case b.block != nil:
		return "DO", true, p.s.runBlock(ctx, b.block, out)
	case b.substitute != nil:
		tag, err = p.s.runSubstitute(ctx, b.substitute, out)
		return tag, true, err
	case !alters || !p.directive:
	case st.Relation != nil:
		err = p.s.checkNotRestoredTwice(st.Relation)
	case len(st.Advances) > 0:
		stream := b.state.Catalog().ByID(st.Advances[0].Stream)
		p.s.dump.release(stream.Named())
		if !pgcatalog.MayHaveRows(b.state, stream.ID) {
			// Only the definitions are being restored, and rows that are loaded later must not be late.
			return st.Tag(), true, nil
		}
		err = p.s.checkNotRestoredTwice(stream)
	}
	return "", err != nil, err
}

func (s *session) runSubstitute(
	ctx context.Context, sub *pgcatalog.Substitute, out pgwire.RowWriter,
) (string, error) {
	if sub.Reloads != nil && s.status == pgwire.TxBlock && !s.implicit {
		// The worker has opened a transaction only for speed, and the rows need not fit in one.
		s.dump.hold(sub.Reloads.Named())
		_, err := s.commit(ctx, out)
		return sub.Tag, err
	}
	return s.withinTxn(ctx, func() (string, error) {
		for _, text := range sub.Statements {
			if err := s.runText(ctx, text, out); err != nil {
				return "", err
			}
		}
		return sub.Tag, nil
	})
}

// runText executes one statement that the session has composed.
func (s *session) runText(ctx context.Context, text string, out pgwire.RowWriter) error {
	_, err := s.runTagged(ctx, text, out)
	return err
}

// runTagged is runText that also returns the command tag.
func (s *session) runTagged(
	ctx context.Context, text string, out pgwire.RowWriter,
) (string, error) {
	raws, err := plancache.ParseWithin(text, s.Private, &s.Queries.Pool)
	if err != nil {
		return "", err
	}
	p, err := (&parsedStatement{s, &raws[0]}).prepare(ctx, nil)
	if err != nil {
		return "", err
	}
	return p.run(ctx, nil, out)
}

// withRestoreRights calls run, which executes the statement. A dump gives each relation to its
// owner before it writes the rows, and an organisation cannot write to those of its sub-roles. It
// therefore grants itself the privilege for the duration of the statement.
func (p *prepared) withRestoreRights(
	ctx context.Context, run func() (string, error),
) (string, error) {
	s := p.s
	if !pgcatalog.Restoring(s.vars) || s.status == pgwire.TxFailed {
		return run()
	}
	state, err := s.stateFor(ctx, p.raw)
	if err != nil {
		return "", err
	}
	cat := state.Catalog()
	target, privilege := pgcatalog.SetSequence(p.raw.Text, cat), "UPDATE"
	switch st := p.stmt.(type) {
	case *sql.Insert:
		target, privilege = cat.ByID(st.Target), "INSERT"
	case *sql.Copy:
		target, privilege = cat.ByID(st.Table), "INSERT"
	}
	if target == nil || !pgcatalog.MayGrantItself(state, s.role, privilege, target) {
		return run()
	}
	on, role := privilege+" ON "+qualifiedName(cat, target), texts.QuoteIdent(s.role)
	if err := s.runText(ctx, "GRANT "+on+" TO "+role, discardWriter{}); err != nil {
		return "", err
	}
	tag, err := run()
	revoked := s.runText(context.WithoutCancel(ctx), "REVOKE "+on+" FROM "+role, discardWriter{})
	return tag, cmp.Or(err, revoked)
}

// A part of a restored COPY ends with the row that reaches one of these sizes.
const restorePartRows, restorePartBytes = 20_000, 2 << 20

// copiesInParts reports whether a COPY restores a stream or a table with a history, for which one
// COPY is limited. A stream's watermark must be held, or a part would make the next one late.
func (s *session) copiesInParts(ctx context.Context, st *sql.Copy) bool {
	if !pgcatalog.Restoring(s.vars) || s.status != 0 || st.Binary || st.CSV || st.Header {
		return false
	}
	state, err := s.newest(ctx)
	if err != nil {
		return false // the COPY reports it
	}
	r := state.Catalog().ByID(st.Table)
	if r == nil || r.Kind != catalog.Stream {
		return r != nil && r.Versioned && len(r.References) == 0
	}
	_, held := s.dump.holds[r.Named()]
	return held || len(r.Watermarks) == 0
}

// copyInParts executes a COPY FROM, as several if copiesInParts.
func (p *prepared) copyInParts(
	ctx context.Context, more pgwire.CopyData, out pgwire.RowWriter,
) (string, error) {
	if st, _ := p.asCopy(); !p.s.copiesInParts(ctx, st) {
		return p.copyIn(ctx, more, out)
	}
	part, total := copyPart{more: more}, 0
	for !part.last {
		part.rows, part.bytes = 0, 0
		tag, err := p.copyIn(ctx, part.next, out)
		if e, ok := ClientError(err).(*pgwire.Error); ok && total > 0 {
			e.Detail = strings.TrimSpace(fmt.Sprintf(
				"The first %d rows were committed; other numbers count from there. %s", total, e.Detail))
			return "", e
		} else if err != nil {
			return "", err
		}
		n, _ := strconv.Atoi(strings.TrimPrefix(tag, "COPY "))
		total += n
	}
	return fmt.Sprintf("COPY %d", total), nil
}

// copyPart divides the data of a COPY in text format between rows.
type copyPart struct {
	more        pgwire.CopyData
	pending     []byte // has been read from more, but not returned
	rows, bytes int    // of the current part
	ends, last  bool   // the current part is complete; so is the data
	escaped     bool   // the previous byte was a backslash that escapes the next
}

// next is the pgwire.CopyData of the current part.
func (c *copyPart) next() (data []byte, err error) {
	if c.ends {
		c.ends = false
		return nil, pgwire.ErrCopyDone
	}
	if len(c.pending) == 0 {
		if c.pending, err = c.more(); err != nil {
			c.last = true
			return nil, err
		}
	}
	n := 0
	for ; n < len(c.pending) && !c.ends; n++ {
		b := c.pending[n]
		if c.bytes++; b == '\n' && !c.escaped {
			c.rows++
			c.ends = c.rows >= restorePartRows || c.bytes >= restorePartBytes
		}
		c.escaped = b == '\\' && !c.escaped
	}
	data, c.pending = c.pending[:n], c.pending[n:]
	return data, nil
}

// resumeRestoredViews follows each GRANT of a restore. A dump revokes SELECT from PUBLIC before it
// grants it to the readers, and psql commits each statement, which suspends those readers' views.
func (s *session) resumeRestoredViews(
	ctx context.Context, stmt sql.Statement, out pgwire.RowWriter,
) error {
	if stmt.Tag() != "GRANT" || s.status != 0 || s.dump.firstID == 0 ||
		!pgcatalog.Restoring(s.vars) {
		return nil
	}
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	all, _ := state.Catalog().InOrder()
	for _, r := range all {
		status, _ := state.Status(r.ID)
		if r.Kind != catalog.View || r.ID < s.dump.firstID ||
			status.Reason != "REVOKED" && status.Reason != "INPUT" {
			continue
		}
		name := qualifiedName(state.Catalog(), r)
		if s.runText(ctx, "ALTER MATERIALIZED VIEW "+name+" RESUME", discardWriter{}) != nil {
			continue // its owner still lacks a privilege
		}
		err := out.Notice(&pgwire.Error{
			Severity: "NOTICE", SQLState: "00000", Message: "materialized view " + name + " is resumed",
		})
		if err != nil {
			return err
		}
	}
	return nil
}
