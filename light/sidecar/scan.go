package sidecar

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"weir/client/api"
	"weir/client/arrowipc"
	"weir/client/verify/refusal"
	"weir/internal/objstore"
	"weir/lake/export"
	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/ledger/proof"
	"weir/light"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// sparkSupports reports whether a scalar type reaches Spark as it is, and not as plain text.
func sparkSupports(t value.Type) bool {
	switch t.Kind {
	case value.Time, value.UUID, value.JSONB, value.Text:
		return false
	}
	return iceberg.Supports(t)
}

// arrowReply returns rows as an Arrow stream.
func arrowReply(result fields, columns []value.Field, batches ...[]*value.Vec) (reply, error) {
	var all []*batch.Batch
	for _, cols := range batches {
		all = append(all, &batch.Batch{Len: cols[0].Len(), Cols: cols})
	}
	var body bytes.Buffer
	err := arrowipc.WriteAll(&body, columns, nil, all...)
	return reply{result, body.Bytes()}, err
}

// describeScan returns the properties and the schema of a relation.
func describeScan(r *scan.Relation, more fields) (reply, error) {
	more["name"], more["height"], more["root"] = r.Name(), r.Height, fmt.Sprintf("%X", r.Root)
	more["stream"], more["first"], more["next"] = r.IsStream(), r.Retained().From, r.Retained().End
	return arrowReply(more, r.Project(sparkSupports).Fields)
}

// scanner reads verified pieces of a relation at one height.
type scanner struct {
	conn     *connection
	relation *scan.Relation
	since    *scan.Relation // if set, pieces have the changes since this state
	network  string         // as in lightclient.Head
}

func (*scanner) close() {}

type scanArgs struct {
	Relation string `json:"relation"`
	Height   int64  `json:"height"` // 0 means the newest
	Since    int64  `json:"since"`
}

func (s *scanner) open(ctx context.Context, a scanArgs, _ []byte) (_ reply, err error) {
	if s.conn.verifier == nil {
		return reply{}, fail("25006", "rows cannot be verified without a trust root")
	}
	if err := s.conn.catchUp(ctx); err != nil {
		return reply{}, err
	}
	if s.relation, err = s.at(ctx, a.Relation, a.Height); err != nil {
		return reply{}, err
	}
	if err := s.relation.CheckFresh(ctx); err != nil && a.Height == 0 {
		return reply{}, err
	}
	if a.Since > 0 {
		if s.since, err = s.at(ctx, a.Relation, a.Since); err != nil {
			return reply{}, err
		}
		if s.since.Def.ID != s.relation.Def.ID || !s.since.SameColumns(s.relation) {
			return reply{}, fail("55000", "the columns of %q have changed since block %d", a.Relation,
				a.Since).withHint("Start the query with a new checkpoint. It then reads all rows again, " +
				"and so duplicates them in a sink that appends.")
		}
	}
	return describeScan(s.relation, fields{
		"rows": s.relation.Estimate(), "notices": s.relation.Warnings,
		"identity": fmt.Sprintf("%s%X/%d", s.network, s.relation.Genesis, s.relation.Def.ID),
	})
}

func (s *scanner) at(ctx context.Context, name string, height int64) (*scan.Relation, error) {
	lag := light.MaxLag
	if api.AllowsStale(ctx) {
		lag = anyAge
	}
	head, err := s.conn.verifier.Newest(ctx, height, lag)
	if err == nil && height > 0 {
		head, err = s.conn.verifier.At(ctx, height)
	}
	if err != nil {
		return nil, err
	}
	s.network = head.Network
	return scan.Open(ctx, s.conn.direct, name,
		scan.State{Height: head.State(), AppHash: proof.Hash(head.Header.AppHash)})
}

func (s *scanner) dispatch(ctx context.Context, r *request) (reply, error) {
	switch {
	case s.relation.IsStream():
		return call(ctx, r, bounded(s.conn, s.readLog))
	case r.Op == "split":
		return call(ctx, r, bounded(s.conn, s.split))
	}
	return call(ctx, r, bounded(s.conn, s.readTree))
}

// split returns the keys that divide a table or a view into ranges.
func (s *scanner) split(ctx context.Context, a struct{ Count int }, _ []byte) (reply, error) {
	cuts, err := s.relation.Split(ctx, a.Count)
	return reply{result: cuts}, err
}

// readTree returns the first piece of a key range, with a last column of signed weights.
func (s *scanner) readTree(
	ctx context.Context, a struct{ From, End []byte }, _ []byte,
) (_ reply, err error) {
	var removed []proof.Entry
	piece := &scan.Piece{}
	if s.since == nil {
		piece, err = s.relation.Range(ctx, a.From, a.End)
	} else {
		removed, piece.Entries, piece.End, err = s.relation.Changes(ctx, s.since, a.From, a.End)
	}
	if err != nil {
		return reply{}, err
	}
	space, weights, err := s.relation.DecodeEntries(slices.Concat(removed, piece.Entries))
	if err != nil {
		return reply{}, err
	}
	diffs := value.NewVec(value.Of(value.Int8), len(weights))
	for i, w := range weights {
		if diffs.AppendInt(int64(w)); i < len(removed) {
			diffs.Ints[i] = -int64(w)
		}
	}
	p := s.relation.Project(sparkSupports)
	return arrowReply(fields{"next": piece.End},
		append(p.Fields, value.Field{Name: "weir_diff", Type: diffs.Type}), append(p.Apply(space), diffs))
}

// readLog returns the first piece of a range of offsets, without the rows that were erased.
func (s *scanner) readLog(ctx context.Context, span scan.Span, _ []byte) (reply, error) {
	r, p := s.relation, s.relation.Project(sparkSupports)
	if span.End > r.Retained().End {
		return reply{}, fail(stateUnreachable, "the node has not reached offset %d yet", span.End-1)
	}
	spans := span.Without(r.Erased)
	if len(spans) == 0 {
		return arrowReply(fields{"next": span.End}, p.Fields)
	}
	run, err := r.Batches(ctx, spans[0])
	if err != nil {
		return reply{}, err
	}
	space := r.NewColumns(0)
	for _, b := range run.Batches {
		offsets := b.Rows.Cols[len(r.Def.Columns)+catalog.HiddenOffset].Ints
		lo, _ := slices.BinarySearch(offsets, span.From)
		hi, _ := slices.BinarySearch(offsets, run.End)
		for c, col := range b.Rows.Cols {
			space[c].AppendVec(col.Slice(lo, hi))
		}
	}
	return arrowReply(fields{"next": run.End}, p.Fields, p.Apply(space))
}

// exportReader reads verified segments of an Iceberg export.
type exportReader struct {
	snapshot *export.Snapshot
	segments int
}

func (*exportReader) close() {}

type exportArgs struct {
	Location string    `json:"location"`
	Trust    trustRoot `json:"trust"`
	Height   int64     `json:"height"`
	Relation string    `json:"relation"` // if set, the export must be of this relation
}

func (e *exportReader) open(ctx context.Context, a exportArgs, _ []byte) (reply, error) {
	root, err := a.Trust.parse()
	if err != nil {
		return reply{}, err
	}
	store, err := objstore.Open(a.Location)
	if err != nil {
		return reply{}, fail("22023", "%v", err)
	}
	// A copy is safe here, because the rows come from the bytes that are verified.
	s, err := export.Open(ctx, store, export.Options{Trust: root, Height: a.Height, Moved: true})
	if err != nil {
		return reply{}, exportFailure(fmt.Errorf("%s: %w", a.Location, err))
	}
	if a.Relation != "" && !s.IsNamed(a.Relation) {
		return reply{}, fail("22023", "the export has the rows of %s, not of %s", s.QuotedName(),
			a.Relation)
	}
	e.snapshot, e.segments = s, len(s.Segments(export.Whole))
	return describeScan(s.Relation, fields{
		"rows": s.Rows(export.Whole), "segments": e.segments, "digest": s.Digest(),
		"notices": s.AllWarnings(),
	})
}

func (e *exportReader) dispatch(ctx context.Context, r *request) (reply, error) {
	return call(ctx, r, e.read)
}

func (e *exportReader) read(ctx context.Context, a struct{ From int }, _ []byte) (reply, error) {
	if a.From < 0 || a.From >= e.segments {
		return reply{}, fail("22023", "the export has no segment %d", a.From)
	}
	cols, err := e.snapshot.Read(ctx, a.From)
	if err != nil {
		return reply{}, exportFailure(err)
	}
	columns := e.snapshot.Project(sparkSupports).Fields
	for i, f := range columns {
		cols[i] = scan.Convert(cols[i], f.Type)
	}
	return arrowReply(fields{"next": a.From + 1}, columns, cols)
}

// exportFailure treats every error as a failed verification, unless the storage is at fault.
func exportFailure(err error) error {
	if errors.Is(err, objstore.ErrUnavailable) || errors.Is(err, fs.ErrPermission) ||
		refusal.CodeOf(err) != 0 {
		return err
	}
	return refusal.New(refusal.Proof, "%v", err)
}
