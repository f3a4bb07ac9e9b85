package light

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"filippo.io/age"

	"weir/client/lightclient"
	"weir/client/sealed"
	"weir/internal/sqlquote"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/plan"
	encoded "weir/stream/row"
	"weir/stream/value"
)

// Sealed identifies a sealed column of a stream or table. Its values are decrypted after their
// ciphertexts have been proven.
type Sealed struct {
	Relation string // as written in SQL
	Column   string
	As       *value.Type // if nil, the type of the first value that can be decrypted
}

// learnRows is the number of rows that are sampled to infer the type of a sealed column.
const learnRows = 1000

// unsealer decrypts sealed columns. A column remains bytea until its type is known.
type unsealer struct {
	genesis [32]byte
	plain   *Light            // reads ciphertexts without decrypting them
	reads   *session.Sessions // sessions on plain

	mu      sync.Mutex
	columns []Sealed
	openers map[string]*sealed.Opener // by the table that holds the key envelopes
	learned int                       // the number of types inferred so far
	tried   int64                     // the last height at which inference was attempted
	logged  string                    // the last inference error that was logged
}

// Open makes the light node decrypt the given columns for every client.
func (l *Light) Open(columns []Sealed, identities []age.Identity) error {
	if l.Database() != "" {
		return fmt.Errorf("a light node cannot open the sealed columns of a private database: use " +
			"weir sql --open")
	}
	if l.Root.Genesis == nil {
		return fmt.Errorf("sealed columns need the genesis file: a header does not identify the network")
	}
	u := &unsealer{
		genesis: l.Root.Genesis.Origin(), columns: slices.Clone(columns),
		plain: New(l.Follower, l.MaxLag), openers: map[string]*sealed.Opener{},
	}
	u.reads = &session.Sessions{Node: u.plain, Sender: readOnlySender{}}
	for _, c := range columns {
		table := sealed.TableOf(c.Relation)
		if u.openers[table] == nil {
			u.openers[table] = sealed.NewOpener(u.envelopes(table), identities...)
		}
	}
	l.unsealer = u
	return nil
}

// envelopes returns a function that reads verified key envelopes from a table.
func (u *unsealer) envelopes(table string) sealed.Envelopes {
	return func(ctx context.Context, ids []sealed.KeyID) (map[sealed.KeyID][]byte, error) {
		out := map[sealed.KeyID][]byte{}
		for some := range slices.Chunk(ids, 100) {
			list := make([]string, len(some))
			for i, id := range some {
				list[i] = `'\x` + id.String() + `'`
			}
			rows, err := u.reads.Read(ctx, fmt.Sprintf(
				"SELECT key_id, envelope FROM %s WHERE key_id IN (%s)", table, strings.Join(list, ", ")))
			if e, ok := session.ClientError(err).(*pgwire.Error); ok && e.SQLState == "42P01" {
				return out, nil // no table, so nothing has been sealed
			}
			if err != nil {
				return nil, err
			}
			for i := range rows.Len {
				if id := rows.Cols[0].Text(i); len(id) == len(sealed.KeyID{}) {
					out[sealed.KeyID([]byte(id))] = []byte(rows.Cols[1].Text(i))
				}
			}
		}
		return out, nil
	}
}

// learn tries to infer the types that are still unknown, and returns the number inferred so far. A
// failure, such as a stream that this user may not read, is only logged, so that queries on other
// relations still work.
func (u *unsealer) learn(ctx context.Context, height int64) (int, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.tried >= height {
		return u.learned, nil
	}
	for i := range u.columns {
		c := &u.columns[i]
		if c.As != nil {
			continue
		}
		err := u.learnType(ctx, c, height)
		if ctx.Err() != nil {
			return 0, context.Cause(ctx)
		}
		if err != nil && err.Error() != u.logged {
			u.logged = err.Error()
			u.plain.Log.Warn("a sealed column stays bytea: specify its type with --open",
				"column", c.Relation+"."+c.Column, "why", lightclient.Plain(u.logged))
		}
	}
	u.tried = height
	return u.learned, nil
}

// learnType sets a column's type to that of the first sampled value that can be decrypted, if any.
func (u *unsealer) learnType(ctx context.Context, c *Sealed, height int64) error {
	found, err := u.plain.Newest(ctx, height)
	if err != nil {
		return err
	}
	s := stateOf(found)
	def := s.catalog.Find(c.Relation)
	if !canDecrypt(def, c.Column) {
		return nil
	}
	some, err := s.sample(ctx, def)
	if err != nil {
		return err
	}
	rows, err := u.reads.Read(ctx,
		fmt.Sprintf("SELECT %s FROM %s %s", sqlquote.Ident(c.Column), c.Relation, some))
	if err != nil || rows.Len == 0 {
		return err
	}
	as, ok, err := u.openers[sealed.TableOf(c.Relation)].TypeOf(ctx, u.place(def, c.Column),
		rows.Cols[0])
	if ok {
		c.As = &as
		u.learned++
	}
	return err
}

// sample returns an SQL clause that selects learnRows rows: the last of a stream, or the first of a
// table.
func (s *state) sample(ctx context.Context, def *catalog.Relation) (string, error) {
	if def.Kind == catalog.Stream {
		ends, err := s.ends(ctx, []*catalog.Relation{def})
		return fmt.Sprint("WHERE weir_offset >= ", int64(ends[def.ID])-learnRows), err
	}
	var key []string
	for _, k := range def.Key {
		key = append(key, sqlquote.Ident(def.Columns[k].Name))
	}
	return fmt.Sprintf("ORDER BY %s LIMIT %d", strings.Join(key, ", "), learnRows), nil
}

// canDecrypt reports whether a column can be presented in plaintext. A key column cannot, because
// the rows are in ciphertext order.
func canDecrypt(def *catalog.Relation, column string) bool {
	return canSeal(def, column) && !slices.Contains(def.Key, sealedAt(def, column))
}

// canSeal reports whether sealed values can be written to a column.
func canSeal(def *catalog.Relation, column string) bool {
	return def != nil && (def.Kind == catalog.Stream || def.Kind == catalog.Table) &&
		sealedAt(def, column) >= 0
}

// sealedAt returns the index of the named column if it can hold sealed values, and -1 otherwise.
func sealedAt(def *catalog.Relation, column string) int {
	return slices.IndexFunc(def.Columns, func(c catalog.Column) bool {
		return c.Name == column && c.Type.Kind == value.Bytea && !c.Hidden
	})
}

func (u *unsealer) place(def *catalog.Relation, column string) sealed.Location {
	at := sealedAt(def, column)
	loc := sealed.Location{Genesis: u.genesis, Relation: def.ID, Column: uint16(at)}
	for _, c := range def.Columns[:at] {
		if c.Hidden {
			loc.HiddenBefore++
		}
	}
	return loc
}

// decryptedColumn is a column that a state presents in plaintext.
type decryptedColumn struct {
	at     int // index among the relation's columns
	name   string
	place  sealed.Location
	as     value.Type
	opener *sealed.Opener
}

// retype changes the decrypted columns in relations to their plaintext types. It returns the
// original definitions and the decrypted columns, by relation.
func (u *unsealer) retype(
	relations []*catalog.Relation, find func(name string) *catalog.Relation,
) (stored map[uint32]*catalog.Relation, opened map[uint32][]decryptedColumn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	stored, opened = map[uint32]*catalog.Relation{}, map[uint32][]decryptedColumn{}
	for _, c := range u.columns {
		of := find(c.Relation)
		if c.As == nil || !canDecrypt(of, c.Column) {
			continue
		}
		place := u.place(of, c.Column)
		for _, def := range relations {
			at := sealedAt(def, c.Column)
			if at < 0 || def.ID != of.ID && (def.Of != of.ID || !def.Log()) {
				continue
			}
			if stored[def.ID] == nil {
				was := *def
				stored[def.ID], def.Columns = &was, slices.Clone(def.Columns)
				for i := range def.Columns { // openRows writes all columns into each row
					if def.Kind == catalog.Table {
						def.Columns[i].Since, def.Columns[i].Fill = 0, nil
					}
				}
			}
			def.Columns[at].Type, def.Columns[at].NotNull = *c.As, false
			opened[def.ID] = append(opened[def.ID], decryptedColumn{
				at, c.Column, place, *c.As, u.openers[sealed.TableOf(c.Relation)],
			})
		}
	}
	return stored, opened
}

// relations returns the IDs of the relations with sealed columns, whether or not their types are
// known yet, and even if they are key columns.
func (u *unsealer) relations(find func(name string) *catalog.Relation) map[uint32]bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	out := map[uint32]bool{}
	for _, c := range u.columns {
		if def := find(c.Relation); canSeal(def, c.Column) {
			out[def.ID] = true
		}
	}
	return out
}

var _ session.DecryptingState = (*state)(nil)

// CheckTarget implements session.DecryptingState.
func (s *state) CheckTarget(relation uint32) error {
	if !s.Opened(relation) {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000", Hint: "Write them with weir load --seal.",
		Message: fmt.Sprintf("%q has sealed columns, which this light node can only read",
			s.catalog.ByID(relation).Name),
	}
}

// CheckSource implements session.DecryptingState.
func (s *state) CheckSource(p plan.Node) (err error) {
	if len(s.opened) == 0 {
		return nil
	}
	plan.Walk(p, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		if ok && slices.ContainsFunc(s.opened[scan.Relation], func(c decryptedColumn) bool {
			return slices.Contains(scan.Columns, c.at)
		}) {
			err = s.CheckTarget(scan.Relation)
		}
	})
	return err
}

// openRows is like open, but for the rows of a table.
func (s *state) openRows(
	ctx context.Context, table uint32, rows sortedEntries,
) (sortedEntries, error) {
	if len(s.opened[table]) == 0 || len(rows) == 0 {
		return rows, nil
	}
	decode, err := index.Decoder(s.stored[table])
	if err != nil {
		return nil, err
	}
	b := batch.NewBuilder(rowTypes(s.stored[table]), len(rows))
	for _, e := range rows {
		if err := decode(b.Cols, e.Value); err != nil {
			return nil, err
		}
		b.Close(1)
	}
	opened, err := s.open(ctx, table, []logBatch{{Rows: b.Batch()}})
	if err != nil {
		return nil, err
	}
	out := slices.Clone(rows)
	for i := range out {
		out[i].Value = encoded.AppendEntry(nil, 1, opened[0].Rows.Cols, i)
	}
	return out, nil
}

// open decrypts the sealed columns in batches of a relation. A value that cannot be decrypted
// becomes NULL, and the session receives a notice with the reason.
func (s *state) open(ctx context.Context, relation uint32, parts []logBatch) ([]logBatch, error) {
	if len(s.opened[relation]) == 0 {
		return parts, nil
	}
	parts = slices.Clone(parts)
	for _, c := range s.opened[relation] {
		var closed sealed.Failures
		for i := range parts {
			rows := *parts[i].Rows
			values, some, err := c.opener.Open(ctx, c.place, c.as, rows.Cols[c.at])
			if err != nil {
				return nil, err
			}
			if closed.Count += some.Count; closed.Why == nil {
				closed.Why = some.Why
			}
			rows.Cols = slices.Clone(rows.Cols)
			rows.Cols[c.at], parts[i].Rows = values, &rows
		}
		if notice := closed.Notice(c.name); notice != "" {
			s.notices.add(&pgwire.Error{Severity: "NOTICE", SQLState: "00000", Message: notice})
		}
	}
	return parts, nil
}
