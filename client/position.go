package client

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/backoff"
	"weir/internal/sqlquote"
	"weir/protocol"
	"weir/stream/row"
	"weir/stream/value"
)

// PositionsTable is the system table in which producers record how far they have read their
// sources.
const PositionsTable = "weir_positions"

// laneIdleTimeout is how long Positions waits for a lane to stop changing.
const laneIdleTimeout = 30 * time.Second

// Position records how far a source has been read. It is written in the same transaction as the
// rows that it covers, so that both are committed or neither is.
type Position struct {
	Source string // identifies the source within the lane
	Next   int64  // where reading resumes
	Rows   int64  // number of rows of the source that are committed
	Mark   []byte // fingerprint by which the source is recognised
	// Seq is the sequence number of the last row of the lane that the position covers. The Writer sets
	// it.
	Seq uint64
}

// UntrackedLane describes a lane whose last rows were written without a position, either by a
// client that does not use positions or by a release that resumed by row count.
type UntrackedLane struct {
	Rows uint64            // number of rows in the lane
	Last [tx.HashSize]byte // payload hash of its last batch
}

// EndsWith reports whether the lane's last batch consisted of exactly these stream rows, as a
// Writer would encode them under any protocol version.
func (u *UntrackedLane) EndsWith(cols []*value.Vec) bool {
	for version := protocol.First; version <= protocol.Newest; version++ {
		by := protocol.For(version)
		spec := tx.Spec{Payload: tx.RowFormat(by).Payload(tx.AcceptedNumbers(by, cols), cols[0].Len())}
		if spec.Pack(by); sha256.Sum256(spec.Payload) == u.Last {
			return true
		}
	}
	return false
}

// positionLane is the state of the lane through which a writer updates PositionsTable.
type positionLane struct {
	table *Schema
	seq   uint64
	last  [tx.HashSize]byte
}

// Positions returns the positions of the lane's sources, with the most recently written one last,
// and prepares the writer to resume with WriteAt. Call it before the first Write. untracked is nil
// if a position covers the lane's last rows.
func (w *Writer) Positions() (list []Position, untracked *UntrackedLane, err error) {
	if err := w.openPositions(); err != nil {
		return nil, nil, err
	}
	wait, end := backoff.New(), time.Now().Add(laneIdleTimeout)
	for {
		list, greatest, err := w.readPositions()
		switch {
		case err == nil && greatest == w.seq:
			return list, nil, nil
		case err == nil && greatest < w.seq:
			return list, &UntrackedLane{w.seq, w.last}, nil
		case err != nil && !errors.Is(err, errBehind):
			return nil, nil, err
		case time.Now().After(end):
			return nil, nil, fmt.Errorf("writer %s was busy for %v: "+
				"another program is sending rows as this writer", w.config.Writer, laneIdleTimeout)
		}
		if err := wait.Wait(w.ctx); err != nil {
			return nil, nil, err
		}
	}
}

// PositionOf is Positions for a single source, at a cost that does not depend on how many sources
// the lane has. The position of an unknown source is zero. If the lane advances during the call,
// the next write fails with a lane conflict.
func (w *Writer) PositionOf(source string) (Position, error) {
	err := w.openPositions()
	for wait := backoff.New(); err == nil; err = wait.Wait(w.ctx) {
		var found []storedPosition
		height, err := w.readHeads()
		if err == nil {
			found, err = w.page("source = "+sqlquote.Literal(source), height)
		}
		switch {
		case errors.Is(err, errBehind):
		case len(found) > 0 && found[0].storage == int64(w.schema.Relation.Storage):
			return found[0].Position, nil
		default:
			return Position{Source: source}, err
		}
	}
	return Position{}, err
}

// openPositions finds the table of positions.
func (w *Writer) openPositions() error {
	if w.taken > 0 {
		return errors.New("positions must be read before the first row is written")
	}
	if n := len(w.config.Writer); n > tx.MaxPlacedWriter {
		return fmt.Errorf("the name of a writer with positions is limited to %d bytes, "+
			"but has %d", tx.MaxPlacedWriter, n)
	}
	c := w.signer.client
	rel, err := c.Relation(w.ctx, PositionsTable)
	if err != nil {
		return err
	}
	w.placed = &positionLane{}
	if w.placed.table, err = NewSchema(rel); err != nil {
		return err
	}
	return nil
}

// errBehind reports that a node answered at a lower height than the node that was asked before it.
var errBehind = errors.New("the node is behind")

// readPositions reads the heads of both lanes and then the positions. In the opposite order, a
// batch that commits between the two reads would appear to be missing and be sent twice. greatest
// is the highest sequence number that a position covers.
func (w *Writer) readPositions() (list []Position, greatest uint64, err error) {
	height, err := w.readHeads()
	if err != nil {
		return nil, 0, err
	}
	for last, more := "", true; more; {
		page, err := w.page("source > "+sqlquote.Literal(last), height)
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

// readHeads reads the heads of the lanes of rows and of positions, and returns the later height.
func (w *Writer) readHeads() (height int64, err error) {
	c, cfg, id := w.signer.client, w.config, w.schema.Relation.ID
	rows, err := c.Lane(w.ctx, api.LaneID{
		Role: cfg.Role, Writer: cfg.Writer, Relation: cfg.Relation,
	})
	if err != nil {
		return 0, err
	}
	positions, err := c.Lane(w.ctx, api.LaneID{
		Role: cfg.Role, Writer: tx.LaneFor(cfg.Writer, id), Relation: PositionsTable,
	})
	if err != nil {
		return 0, err
	}
	if positions.Height < rows.Height {
		return 0, errBehind
	}
	w.seq, w.last = rows.LastSeq, hashOf(rows)
	w.placed.seq, w.placed.last = positions.LastSeq, hashOf(positions)
	return positions.Height, nil
}

// positionsPage is the number of positions that one query reads. Pages may come from different
// heights. That is detectable, because a position that changes in the meantime has a higher
// sequence number than the lane head that was read first.
const positionsPage = 20_000

// storedPosition is a position together with the storage ID that the relation had when the position
// was written.
type storedPosition struct {
	Position
	storage int64
}

// page reads the positions of the sources that meet an SQL condition, at height or later.
func (w *Writer) page(condition string, height int64) ([]storedPosition, error) {
	text := fmt.Sprintf("SELECT source, next, rows, mark, seq, storage FROM %s WHERE role = %s AND "+
		"writer = %s AND relation = %d AND %s ORDER BY source LIMIT %d", PositionsTable,
		sqlquote.Literal(w.config.Role), sqlquote.Literal(w.config.Writer), w.schema.Relation.ID,
		condition, positionsPage)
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

// WriteAt is Write for rows from a replayable source. Rows that do not fit into one transaction are
// split over several, each of which carries the position after its last row. at(n) must return the
// position after the first n rows; it is called with increasing n.
func (w *Writer) WriteAt(cols []*value.Vec, at func(rows int) (Position, error)) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.write(nil, cols, 0, at)
}

// WritePosition records that a source has advanced without producing rows.
func (w *Writer) WritePosition(p Position) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.take(nil, 0, false, &p)
}

// addPosition appends a position update to a body, after the rows that the position covers.
func (w *Writer) addPosition(b *body, p *Position) {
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

// IsLaneConflict reports whether a writer failed because its lane has advanced: another client
// wrote to it, or transactions of an earlier writer were committed late. A new writer can resume
// after those rows.
func IsLaneConflict(err error) bool {
	switch codeOf(err) {
	case tx.CodeSeqConflict, tx.CodeSeqOverlap, tx.CodeSeqTooOld, tx.CodePreviousMismatch,
		tx.CodeMixedResend:
		return true
	}
	return false
}
