package export

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"weir/app/zstd"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/internal/backoff"
	"weir/internal/objstore"
	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/stream/catalog"
	"weir/stream/value"
)

// MaxParts is the maximum number of parts into which a verification can be divided.
const MaxParts = 1_000_000

// hintAttempts is how often a table is read while its version hint lags, as during a commit.
const hintAttempts = 6

var errWitness = errors.New("its rows and its witness do not reproduce the app hash")

// Options selects a snapshot and states what it must satisfy.
type Options struct {
	Trust    comet.Root
	Database string // the private database that it must be from, or "" for the shared one
	Height   int64  // 0 selects the current snapshot
	// Moved accepts a table whose metadata names another location. An engine that follows those paths
	// reads files other than the verified ones.
	Moved  bool
	Now    time.Time     // if it is zero, the age of the header is not checked
	MaxAge time.Duration // 0 accepts any age
}

// Open verifies the proof and the Iceberg metadata of a snapshot. Its rows are not verified until
// Verify or Read has read them.
func Open(ctx context.Context, store objstore.Store, o Options) (*Snapshot, error) {
	t, err := loadSettled(ctx, store)
	if err != nil {
		return nil, err
	}
	if t.Location != store.URL() && !o.Moved {
		return nil, fmt.Errorf("its metadata directs engines to the files in %q: verify that location, "+
			"or pass --moved to verify this copy", t.Location)
	}
	var heights []int64
	listed := slices.DeleteFunc(slices.Clone(t.Snapshots),
		func(s iceberg.Snapshot) bool { return s.Intermediate() })
	for _, s := range listed {
		heights = append(heights, s.ID)
	}
	i := slices.Index(heights, cmp.Or(o.Height, t.Current().ID))
	if i < 0 {
		return nil, fmt.Errorf("it has no snapshot of block %d, only of blocks %d", o.Height, heights)
	}
	s, err := load(ctx, t, &listed[i], &o.Trust, o.Database)
	if err != nil || o.Now.IsZero() {
		return s, err
	}
	switch age, at := o.Now.Sub(s.HeaderTime()), s.HeaderTime().Format(time.RFC3339); {
	case age < -verify.MaxDrift:
		return nil, refusal.New(refusal.Stale, "the time of the header, %s, is in the future", at)
	case o.MaxAge > 0 && age > o.MaxAge:
		return nil, refusal.New(refusal.Stale, "the header is from %s, which is more than %s ago", at,
			o.MaxAge)
	}
	return s, nil
}

// loadSettled loads a table on whose current version all engines agree.
func loadSettled(ctx context.Context, store objstore.Store) (*iceberg.Table, error) {
	for attempt, wait := 1, backoff.New(); ; attempt++ {
		t, err := iceberg.Load(ctx, store)
		if err != nil {
			return nil, err
		}
		if t.Version == 0 {
			return nil, errors.New("it has no Iceberg table: write one with weir export --format iceberg")
		}
		if hinted, err := t.Hinted(ctx); hinted || err != nil {
			return t, err
		}
		if attempt == hintAttempts || wait.Wait(ctx) != nil {
			return nil, fmt.Errorf("the version hint does not name %s, so engines would read another "+
				"version: if an export was interrupted, run it again", t.MetadataFile())
		}
	}
}

// HeaderTime returns the time of Header.
func (s *Snapshot) HeaderTime() time.Time { return toTime(s.Header().Time) }

// AllWarnings describes how the snapshot differs from all rows that the relation was ever given.
func (s *Snapshot) AllWarnings() []string {
	warnings := slices.Clone(s.Warnings)
	note := func(span scan.Span, what string) {
		warnings = append(warnings, fmt.Sprintf("offsets %d to %d %s", span.From, span.End-1, what))
	}
	for _, gap := range s.missing(scan.Span{End: int64(s.Log.Next)}) {
		note(gap, "have expired, and are not in the export")
	}
	for _, erased := range s.Erased {
		overlaps := func(seg segment) bool { return seg.offsets.Overlaps(erased) }
		if slices.ContainsFunc(s.segments, overlaps) {
			note(erased, "were erased, but the export still has rows of them")
		} else {
			note(erased, "were erased, and are not in the export")
		}
	}
	return warnings
}

// Strays returns the files in the data directory that belong to no snapshot.
func (s *Snapshot) Strays(ctx context.Context) ([]string, error) {
	names, err := s.table.Store.List(ctx, "data")
	if err != nil {
		return nil, err
	}
	live, err := liveStems(ctx, s.table)
	return slices.DeleteFunc(names, func(name string) bool {
		return live[strings.TrimSuffix(strings.TrimPrefix(name, "data/"), ".parquet")]
	}), err
}

// Part is the Index-th of Count disjoint sets of segments, counted from 1.
type Part struct{ Index, Count int }

// Whole is the part that has all segments.
var Whole = Part{1, 1}

// ParsePart parses a part such as 3/100.
func ParsePart(text string) (Part, error) {
	index, count, _ := strings.Cut(text, "/")
	i, _ := strconv.Atoi(index) // an invalid number is out of range
	n, _ := strconv.Atoi(count)
	if i < 1 || i > n || n > MaxParts {
		return Part{}, fmt.Errorf("expected I/N, as in 3/100, with 1 <= I <= N <= %d", MaxParts)
	}
	return Part{i, n}, nil
}

// Segments returns the indexes of the segments in a part.
func (s *Snapshot) Segments(p Part) (indexes []int) {
	for i := p.Index - 1; i < len(s.segments); i += p.Count {
		indexes = append(indexes, i)
	}
	return indexes
}

// Rows returns the number of rows that a part claims to have.
func (s *Snapshot) Rows(p Part) (rows int64) {
	for _, i := range s.Segments(p) {
		rows += int64(s.segments[i].rows)
	}
	return rows
}

// Digest identifies the snapshot together with its division into segments. Parts add up to the
// whole only if they have the same digest.
func (s *Snapshot) Digest() string { return fmt.Sprintf("%X", sha256.Sum256(s.encode())) }

// Verify verifies the segments of a part in parallel, and calls progress with the rows of each.
func (s *Snapshot) Verify(ctx context.Context, p Part, progress func(rows uint64)) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, i := range s.Segments(p) {
		group.Go(func() error {
			_, err := s.Read(ctx, i)
			if err == nil {
				progress(uint64(s.segments[i].rows))
			}
			return err
		})
	}
	return group.Wait()
}

// Read verifies a segment and returns the columns of its data file.
func (s *Snapshot) Read(ctx context.Context, index int) ([]*value.Vec, error) {
	seg := &s.segments[index]
	var file []byte
	witness, err := s.table.Get(ctx, witnessFile(seg.stem))
	if err == nil && seg.rows > 0 {
		file, err = s.table.Get(ctx, dataFile(seg.stem))
	}
	if err != nil {
		return nil, err
	}
	if witness, err = new(zstd.Decoder).Unpack(witness, iceberg.MaxFileBytes); err != nil {
		return nil, fmt.Errorf("%s: %w", witnessFile(seg.stem), err)
	}
	cols, err := s.verifySegment(seg, file, witness)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dataFile(seg.stem), err)
	}
	return cols, nil
}

func (s *Snapshot) verifySegment(seg *segment, file, witness []byte) (
	cols []*value.Vec, err error,
) {
	defer func() { // the encoders of rows assume valid values
		if p := recover(); p != nil {
			err = refusal.New(refusal.Panic, "it has a value that is invalid for its type: %v", p)
		}
	}()
	check := s.verifySubtree
	if s.isLog {
		check = s.verifyRun
	}
	if seg.rows == 0 {
		cols = s.columns.Apply(s.NewColumns(0))
	} else if cols, err = s.schema.Decode(file, seg.rows); err != nil {
		if foreign := s.schema.DecodeForeign(file, seg.rows); foreign != nil {
			err = cmp.Or(check(seg, foreign, witness), err)
		}
		return nil, err
	}
	if err := check(seg, cols, witness); err != nil || seg.rows == 0 {
		return cols, err
	}
	if actual := s.schema.Describe(s.path(seg), len(file), cols); !actual.Equal(&seg.file) {
		return nil, errors.New("the manifest has wrong statistics for it")
	}
	return cols, nil
}

func quote(d value.Datum) string {
	if d.IsNull() {
		return "NULL"
	}
	return fmt.Sprintf("%.100q", value.Format(d))
}

// nameRow names a row of a data file by its number and its key.
func (s *Snapshot) nameRow(cols []*value.Vec, row int) string {
	key, parts := s.Def.Key, []string{}
	if s.isLog {
		key = []int{len(s.Def.Columns) + catalog.HiddenOffset}
	}
	for _, source := range key {
		if c := slices.Index(s.columns.Sources, source); c >= 0 {
			parts = append(parts, s.columns.Fields[c].Name+" = "+quote(cols[c].Datum(row)))
		}
	}
	if len(parts) == 0 {
		return fmt.Sprintf("row %d", row+1)
	}
	return fmt.Sprintf("row %d (%s)", row+1, strings.Join(parts, ", "))
}

func (s *Snapshot) nameValue(cols []*value.Vec, row, column int) string {
	return fmt.Sprintf("in %s, column %q is %s", s.nameRow(cols, row), s.columns.Fields[column].Name,
		quote(cols[column].Datum(row)))
}

func (s *Snapshot) changed(cols []*value.Vec, row, column int, proven value.Datum) error {
	return fmt.Errorf("%s, but the proven value is %s", s.nameValue(cols, row, column), quote(proven))
}
