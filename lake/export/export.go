package export

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/comet"
	"weir/internal/objstore"
	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/stream/value"
)

// Defaults and limits of an Exporter.
const (
	DefaultFileBytes = 16 << 20
	MaxFileBytes     = iceberg.MaxFileBytes / 2 // leaves room, since sizes are estimates
	DefaultSnapshots = 30
	MaxSnapshots     = 1000
)

// headerPolls is how often a node is asked for a header. It waits five seconds each time.
const headerPolls = 12

const useNewLocation = "export to a new location, and keep this table if it has expired rows"

// Exporter keeps an Iceberg table equal to a relation.
type Exporter struct {
	Client   *client.Client
	Store    objstore.Store
	Relation string
	// Trust is where the chain of headers starts. If it is nil, the chain starts at genesis, and only
	// a later verification checks its signatures.
	Trust     *comet.Root
	FileBytes int // the approximate size of a data file before compression
	Snapshots int // how many commits keep their snapshots
	// Catalog, if set, follows the table. No file is deleted while its snapshots may still use it.
	Catalog *iceberg.Catalog
	// DiscloseHidden allows proofs with values that the table does not show: rejected rows, dropped
	// columns and hidden keys.
	DiscloseHidden bool
	// Progress, if set, is called with the rows of each data file, new or reused.
	Progress func(rows uint64)

	checkedStore bool // for the detection of conflicts
}

// Result describes the table after Sync.
type Result struct {
	Height    int64    `json:"height"` // of the current snapshot
	AppHash   api.Hex  `json:"app_hash"`
	Metadata  string   `json:"metadata"`
	Committed bool     `json:"committed"` // the snapshot is new
	Rows      int64    `json:"rows"`      // in the files that were written
	Files     int      `json:"files"`     // that were written
	TotalRows int64    `json:"total_rows"`
	Warnings  []string `json:"warnings,omitempty"`
}

// writer builds a snapshot.
type writer struct {
	*Snapshot
	fileBytes int
	disclose  bool // see Exporter.DiscloseHidden
	progress  func(rows int)
	result    Result
}

// Sync commits a snapshot of the relation at a height, unless the table has that state already. A
// height of 0 means the newest. If Sync fails or is killed, the table stays valid.
func (e *Exporter) Sync(ctx context.Context, height int64) (*Result, error) {
	table, old, err := e.resume(ctx)
	if err != nil {
		return nil, err
	}
	s := &Snapshot{table: table}
	if s.headers, err = e.headers(ctx, height); err != nil {
		return nil, err
	}
	at, err := stateOf(s.headers, e.Trust, e.Client.Database())
	if err != nil {
		return nil, err
	}
	if s.Relation, err = scan.Open(ctx, e.Client, e.Relation, at); err != nil {
		return nil, err
	}
	if err := s.CheckFresh(ctx); err != nil && height == 0 {
		return nil, err
	}
	s.relation, s.answers, s.isLog = s.Def.ID, s.Proof, s.IsStream()
	if s.columns = s.Project(iceberg.Supports); len(s.columns.Fields) == 0 {
		return nil, fmt.Errorf("%q has no columns", s.Name())
	}
	if err := e.checkStoredColumns(s); err != nil {
		return nil, err
	}
	erased, expired, err := s.LastErasure(ctx)
	if err != nil {
		return nil, err
	}
	purge := old != nil && table.Snapshots[0].ID < erased // it may have the erased rows
	switch {
	case old == nil:
	case !bytes.Equal(old.Genesis, s.Genesis), old.network() != s.network():
		return nil, fmt.Errorf("the table is from another network: %s", useNewLocation)
	case old.Def.ID != s.Def.ID:
		return nil, fmt.Errorf("the table holds another relation, %q with id %d: %s", old.Name(),
			old.Def.ID, useNewLocation)
	case height > 0 && height < old.Height:
		return nil, fmt.Errorf("the table is at block %d already: %s", old.Height, useNewLocation)
	case s.Height <= old.Height, height == 0 && s.sameRows(old) && !purge:
		return e.finish(ctx, old, Result{})
	case s.isLog && expired > old.Height && len(old.segments) > 0 &&
		old.segments[0].offsets.From < s.Retained().From:
		return nil, fmt.Errorf("rows were erased in block %d and have expired since, so the table may "+
			"have them: export to a new location, and delete this table once you have copied its other "+
			"rows", expired)
	}
	return e.commit(ctx, s, old, purge)
}

// checkStoredColumns refuses a table or a view that stores columns which it does not show.
func (e *Exporter) checkStoredColumns(s *Snapshot) error {
	switch {
	case e.DiscloseHidden || s.isLog:
	case s.Def.KeepsDropped():
		return s.discloses("values of dropped columns")
	case s.Def.HiddenKey() != "":
		return s.discloses(fmt.Sprintf("the hidden key %q", s.Def.HiddenKey()))
	}
	return nil
}

func (s *Snapshot) discloses(what string) error {
	return fmt.Errorf("the proofs of %q would disclose %s to all who can read the table: export a "+
		"materialized view that shows all its columns, or pass --disclose-hidden", s.Name(), what)
}

// resume loads the table and its current snapshot, if any, and completes an interrupted commit.
func (e *Exporter) resume(ctx context.Context) (*iceberg.Table, *Snapshot, error) {
	table, err := iceberg.Load(ctx, e.Store)
	if err != nil || table.Version == 0 {
		return table, nil, err
	}
	if table.Location != e.Store.URL() {
		return nil, nil, fmt.Errorf("the table was moved from %q: move it back, or %s", table.Location,
			useNewLocation)
	}
	old, err := load(ctx, table, table.Current(), nil, "")
	if err != nil {
		return nil, nil, err
	}
	hinted, err := table.Hinted(ctx)
	if err == nil && !hinted {
		err = table.WriteHint(ctx)
	}
	return table, old, err
}

// headers returns the chain to the header that signs a height, or the node's newest state.
func (e *Exporter) headers(ctx context.Context, height int64) (*ranges.HeaderChain, error) {
	status, err := e.Client.Status(ctx)
	if err != nil {
		return nil, err
	}
	if height > status.Height {
		return nil, fmt.Errorf("block %d does not exist yet: the newest is %d", height, status.Height)
	}
	if height == 0 {
		// The header above an empty block may be seconds away, but the one below proves the same state.
		chain, err := e.header(ctx, status.Height)
		if err == nil && bytes.Equal(chain.Chain.Final.Header.AppHash, status.AppHash) {
			return chain, nil
		}
		height = status.Height
	}
	return e.header(ctx, height+1)
}

func (e *Exporter) header(ctx context.Context, height int64) (*ranges.HeaderChain, error) {
	from := cmp.Or(e.Trust, &comet.Root{}).Height
	if from != 0 && e.Client.Database() != "" {
		return nil, errors.New("the export of a private database needs genesis.json as its trust root")
	}
	path := fmt.Sprintf("%s?height=%d&trust=%d", api.PathWay, height, from)
	for polls := 1; ; polls++ {
		b, err := e.Client.Ask(ctx, http.MethodGet, path, nil)
		if err == nil {
			chain, err := ranges.DecodeHeaderChain(b)
			if err == nil && chain.Chain.Final.Header.Height != height {
				err = fmt.Errorf("the node did not send header %d: use another node", height)
			}
			return chain, err
		}
		failure, ok := errors.AsType[*api.Error](err)
		if !ok || failure.Status != http.StatusGatewayTimeout || polls == headerPolls {
			return nil, err
		}
	}
}

// sameRows reports whether a new snapshot would show nothing that old does not.
func (s *Snapshot) sameRows(old *Snapshot) bool {
	return s.Root == old.Root && s.SameColumns(old.Relation) && s.Name() == old.Name() &&
		slices.Equal(s.Erased, old.Erased) && slices.Equal(s.Warnings, old.Warnings)
}

func (e *Exporter) commit(ctx context.Context, s, old *Snapshot, purge bool) (*Result, error) {
	w := &writer{
		Snapshot: s, fileBytes: cmp.Or(e.FileBytes, DefaultFileBytes), disclose: e.DiscloseHidden,
	}
	w.progress = func(rows int) {
		if e.Progress != nil {
			e.Progress(uint64(rows))
		}
	}
	s.schema = s.table.NewSchema(s.columns.Fields, s.keptFields(old))
	err := w.writeSegments(ctx, old)
	if err == nil {
		err = s.checkProof(e.Trust, e.Client.Database())
	}
	c := iceberg.Commit{
		ID: s.Height, Millis: s.blockTime().UnixMilli(), Stem: s.table.NewStem(), Schema: s.schema,
		Final: iceberg.Step{Files: files(s.segments)}, Properties: s.properties(),
		Keep: cmp.Or(e.Snapshots, DefaultSnapshots), Purge: purge,
	}
	if err == nil && s.table.HasSchema(s.schema) && !purge {
		err = s.separateNewRows(ctx, old, &c)
	}
	if errors.Is(err, iceberg.ErrTooLarge) {
		err = fmt.Errorf("%w: lower --file-mib", err)
	}
	if err == nil {
		err = s.table.Put(ctx, proofFile(c.Stem), s.encode())
	}
	if err == nil {
		err = s.table.Commit(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	if w.result.Committed = true; !e.checkedStore {
		if ok, err := s.table.DetectsConflicts(ctx); err != nil {
			return nil, err
		} else if e.checkedStore = true; !ok {
			w.result.Warnings = []string{"the storage ignores If-None-Match, so two exports at once " +
				"could damage the table: run only one"}
		}
	}
	return e.finish(ctx, s, w.result)
}

// keptFields returns the fields of old whose columns s still has. A column that was dropped and
// added again is another one.
func (s *Snapshot) keptFields(old *Snapshot) (kept iceberg.Schema) {
	if old == nil {
		return nil
	}
	before, now := old.Def.RowSpace(), s.Def.RowSpace()
	for i, f := range old.schema {
		if slices.ContainsFunc(s.columns.Sources, func(c int) bool {
			return now[c].Name == f.Name && now[c].Since == before[old.columns.Sources[i]].Since
		}) {
			kept = append(kept, f)
		}
	}
	return kept
}

// writeSegments writes the segments that the previous snapshot, if any, cannot provide.
func (w *writer) writeSegments(ctx context.Context, old *Snapshot) error {
	var firstNew int64
	if old != nil && w.table.HasSchema(w.schema) {
		firstNew = int64(old.Log.Next)
	}
	if old != nil && !w.SameColumns(old.Relation) {
		if w.isLog && len(old.segments) > 0 && old.segments[0].offsets.From < w.Retained().From {
			return fmt.Errorf("the columns of %q have changed, and the table has rows that have "+
				"expired and cannot be written again: %s", w.Name(), useNewLocation)
		}
		old = nil
	}
	switch {
	case w.isLog:
		return w.writeLog(ctx, old, firstNew)
	case old == nil:
		return w.writeTree(ctx, nil)
	}
	return w.writeTree(ctx, old.segments)
}

// finish updates the catalog, and only then deletes the files that no snapshot uses any more.
func (e *Exporter) finish(ctx context.Context, s *Snapshot, r Result) (_ *Result, err error) {
	published := false
	if e.Catalog != nil {
		if published, err = e.Catalog.Publish(ctx, s.table, s.Schema, s.Def.Name); err != nil {
			return nil, err
		}
	}
	if r.Committed || published {
		live, err := liveStems(ctx, s.table)
		if err == nil {
			err = s.table.Sweep(ctx, live, "metadata", "data", "proofs")
		}
		if err != nil {
			return nil, err
		}
	}
	return s.describe(r), nil
}

func (s *Snapshot) describe(r Result) *Result {
	r.Height, r.AppHash, r.Warnings = s.Height, s.AppHash[:], append(s.AllWarnings(), r.Warnings...)
	r.Metadata, r.TotalRows = s.table.Location+"/"+s.table.MetadataFile(), s.Rows(Whole)
	return &r
}

// reuse adds a segment of the previous snapshot.
func (w *writer) reuse(seg segment) {
	w.segments = append(w.segments, seg)
	w.progress(seg.rows)
}

func (s *Snapshot) writeData(
	ctx context.Context, stem string, cols []*value.Vec,
) (iceberg.DataFile, error) {
	file, err := s.schema.Encode(cols)
	if err != nil {
		return iceberg.DataFile{}, err
	}
	name := dataFile(stem)
	return s.schema.Describe(s.table.Location+"/"+name, len(file), cols), s.table.Put(ctx, name, file)
}

// write stores a new segment.
func (w *writer) write(ctx context.Context, seg segment, cols []*value.Vec, witness []byte) error {
	seg.stem, seg.rows = w.table.NewStem(), cols[0].Len()
	if len(witness) > iceberg.MaxFileBytes {
		return iceberg.ErrTooLarge
	}
	if !w.isLog && w.verifySubtree(&seg, cols, witness) != nil {
		return fmt.Errorf("this release cannot reproduce the hashes of %q from its rows", w.Name())
	}
	if seg.rows > 0 {
		var err error
		if seg.file, err = w.writeData(ctx, seg.stem, cols); err != nil {
			return err
		}
		w.result.Files++
		w.result.Rows += int64(seg.rows)
	}
	w.segments = append(w.segments, seg)
	w.progress(seg.rows)
	return w.table.Put(ctx, witnessFile(seg.stem), iceberg.Compress(witness))
}
