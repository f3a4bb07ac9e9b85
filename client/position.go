package client

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"weir/app/protocol"
	"weir/app/tx"
	"weir/client/api"
	"weir/internal/backoff"
	"weir/stream/row"
	"weir/stream/value"
)

// PositionsTable is the table in which producers say how far they have read their sources.
const PositionsTable = "weir_positions"

// ErrNoPositions says that a network keeps no positions: it runs by version 1 of the rules.
var ErrNoPositions = errors.New("the network does not track positions")

// settling is how long a lane may be in motion while its positions are read.
const settling = 30 * time.Second

// Position says how far a source has been read. It goes into the network in the same transaction as
// the rows that it stands for, so that both are in or neither is.
type Position struct {
	Source string // names the source within the lane
	Next   int64  // where reading goes on
	Rows   int64  // of the source that are in
	Mark   []byte // by what the source is known again
	// Seq is the lane's last row behind it. Writers set it themselves.
	Seq uint64
}

// Unplaced is a lane whose last rows came without a position: from a program, or from a release
// that went by their number.
type Unplaced struct {
	Rows uint64            // of the lane
	Last [tx.HashSize]byte // payload hash of its last batch
}

// EndsWith reports whether the lane's last batch was one of these rows of a stream, as a Writer
// sends them under some version of the rules.
func (u *Unplaced) EndsWith(cols []*value.Vec) bool {
	for version := protocol.First; version <= protocol.Newest; version++ {
		by := protocol.For(version)
		spec := tx.Spec{Payload: tx.RowFormat(by).Payload(tx.AcceptedNumbers(by, cols), cols[0].Len())}
		if spec.Pack(by); sha256.Sum256(spec.Payload) == u.Last {
			return true
		}
	}
	return false
}

// placed is the lane in which a writer's positions change.
type placed struct {
	table *Schema
	seq   uint64
	last  [tx.HashSize]byte
}

// Positions returns how far the sources of the lane have been read, the one that was written last
// at the end, and lets the writer go on from there with WriteAt. Call it before the first Write.
// unplaced is nil if the lane's last rows have one. A network without such a table is
// ErrNoPositions.
func (w *Writer) Positions() (list []Position, unplaced *Unplaced, err error) {
	if w.taken > 0 {
		return nil, nil, errors.New("positions must be read before the first row is written")
	}
	if n := len(w.config.Writer); n > tx.MaxPlacedWriter {
		return nil, nil, fmt.Errorf("the name of a writer with positions may have %d bytes, "+
			"not %d", tx.MaxPlacedWriter, n)
	}
	c := w.signer.client
	rel, err := c.Relation(w.ctx, PositionsTable)
	if e := (*api.Error)(nil); errors.As(err, &e) && e.Status == http.StatusNotFound {
		return nil, nil, ErrNoPositions
	}
	if err != nil {
		return nil, nil, err
	}
	w.placed = &placed{}
	if w.placed.table, err = NewSchema(rel); err != nil {
		return nil, nil, err
	}
	wait, end := backoff.New(), time.Now().Add(settling)
	for {
		list, greatest, err := w.look()
		switch {
		case err == nil && greatest == w.seq:
			return list, nil, nil
		case err == nil && greatest < w.seq:
			return list, &Unplaced{w.seq, w.last}, nil
		case err != nil && !errors.Is(err, errBehind):
			return nil, nil, err
		case time.Now().After(end):
			return nil, nil, fmt.Errorf("writer %s was busy for %v: "+
				"another program is sending rows as this writer", w.config.Writer, settling)
		}
		if err := wait.Wait(w.ctx); err != nil {
			return nil, nil, err
		}
	}
}

// errBehind is the answer of a node that has not come as far as the one that was asked before.
var errBehind = errors.New("the node is behind")

// look reads the heads of both lanes and then the positions: the other way round, what applies in
// between would be taken for missing, and sent twice. greatest is the last row that a position
// stands for.
func (w *Writer) look() (list []Position, greatest uint64, err error) {
	c, cfg, id := w.signer.client, w.config, w.schema.Relation.ID
	rows, err := c.Lane(w.ctx, api.LaneID{
		Role: cfg.Role, Writer: cfg.Writer, Relation: cfg.Relation,
	})
	if err != nil {
		return nil, 0, err
	}
	places, err := c.Lane(w.ctx, api.LaneID{
		Role: cfg.Role, Writer: tx.LaneFor(cfg.Writer, id), Relation: PositionsTable,
	})
	if err != nil {
		return nil, 0, err
	}
	if places.Height < rows.Height {
		return nil, 0, errBehind
	}
	w.seq, w.last = rows.LastSeq, hashOf(rows)
	w.placed.seq, w.placed.last = places.LastSeq, hashOf(places)
	for last, more := "", true; more; {
		page, err := w.page(last, places.Height)
		if err != nil {
			return nil, 0, err
		}
		for _, p := range page {
			greatest, last = max(greatest, p.Seq), p.Source
			if p.storage == int64(w.schema.Relation.Storage) {
				list = append(list, p.Position)
			}
		}
		more = len(page) == positionsPage
	}
	slices.SortFunc(list, func(a, b Position) int { return cmp.Compare(a.Seq, b.Seq) })
	return list, greatest, nil
}

// positionsPage is how many positions are read at once. Pages may be of different blocks: what
// changes meanwhile has a greater number than the lane had.
const positionsPage = 20_000

// storedPosition is a position, and where the relation had its rows then.
type storedPosition struct {
	Position
	storage int64
}

// page reads the positions behind a source, of a height or a later one.
func (w *Writer) page(after string, height int64) ([]storedPosition, error) {
	text := fmt.Sprintf("SELECT source, next, rows, mark, seq, storage FROM %s WHERE role = %s AND "+
		"writer = %s AND relation = %d AND source > %s ORDER BY source LIMIT %d", PositionsTable,
		quote(w.config.Role), quote(w.config.Writer), w.schema.Relation.ID, quote(after), positionsPage)
	res, err := w.signer.client.Query(w.ctx, text)
	if err != nil {
		return nil, err
	}
	if res.Height < height {
		return nil, errBehind
	}
	out := make([]storedPosition, len(res.Rows))
	for i, r := range res.Rows {
		if out[i], err = readPosition(r); err != nil {
			return nil, fmt.Errorf("read a position: %w", err)
		}
	}
	return out, nil
}

func readPosition(r []*string) (p storedPosition, err error) {
	texts := make([]string, len(r))
	for i, t := range r {
		if t != nil {
			texts[i] = *t
		}
	}
	var numbers [4]int64
	for i, column := range []int{1, 2, 4, 5} {
		if numbers[i], err = strconv.ParseInt(texts[column], 10, 64); err != nil {
			return p, err
		}
	}
	p.Position = Position{
		Source: texts[0], Next: numbers[0], Rows: numbers[1], Seq: uint64(numbers[2]),
	}
	p.storage = numbers[3]
	p.Mark, err = hex.DecodeString(strings.TrimPrefix(texts[3], `\x`))
	return p, err
}

// quote writes a text as SQL has it.
func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// WriteAt is Write for rows of a source that can be read again. Rows that do not fit one
// transaction are sent as several, and each has the position behind its last row: at returns it for
// the first rows of the batch, and is called for more of them each time.
func (w *Writer) WriteAt(cols []*value.Vec, at func(rows int) (Position, error)) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.write(nil, cols, 0, at)
}

// WritePosition says that a source has been read on without a row for the network.
func (w *Writer) WritePosition(p Position) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.take(nil, 0, false, &p)
}

// place adds the change of a position to a body, behind the rows that it stands for.
func (w *Writer) place(b *body, p *Position) {
	id := int64(w.schema.Relation.ID)
	vals := []value.Datum{
		value.NewText(w.config.Role), value.NewText(w.config.Writer), value.NewInt8(id),
		value.NewText(p.Source), value.NewInt8(int64(w.schema.Relation.Storage)),
		value.NewInt8(int64(w.seq)),
		value.NewInt8(p.Next), value.NewInt8(p.Rows), value.NewBytea(p.Mark),
	}
	cols := w.placed.table.NewColumns(1)
	for i, c := range cols {
		c.AppendDatum(vals[i])
	}
	payload := row.EncodeChanges([]row.Op{row.OpUpsert}, cols, 1)
	b.add(tx.ChangeOp(tx.Spec{
		Relation: w.placed.table.Relation.ID, SchemaVersion: w.placed.table.Relation.Version,
		Writer: tx.LaneFor(w.config.Writer, w.schema.Relation.ID), FirstSeq: w.placed.seq + 1, Rows: 1,
		Previous: w.placed.last, Payload: payload,
	}), payload)
	w.placed.seq++
	w.placed.last = sha256.Sum256(payload)
}

// Moved reports whether an error of a writer says that somebody else has written to its lane, or
// bodies of an earlier writer have come in: another writer can go on behind them.
func Moved(err error) bool {
	switch codeOf(err) {
	case tx.CodeSeqConflict, tx.CodeSeqOverlap, tx.CodeSeqTooOld, tx.CodePreviousMismatch,
		tx.CodeMixedResend:
		return true
	}
	return false
}
