package export

import (
	"context"
	"slices"

	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/stream/value"
)

// files returns the data files of segments.
func files(segments []segment) (all []iceberg.DataFile) {
	for _, seg := range segments {
		if seg.rows > 0 {
			all = append(all, seg.file)
		}
	}
	return all
}

// notIn returns the indexes of the segments whose data files other lacks, and their number of rows.
func (s *Snapshot) notIn(other *Snapshot) (indexes []int, rows int) {
	shared := map[string]bool{}
	for _, seg := range other.segments {
		shared[seg.stem] = true
	}
	for i, seg := range s.segments {
		if seg.rows > 0 && !shared[seg.stem] {
			indexes, rows = append(indexes, i), rows+seg.rows
		}
	}
	return indexes, rows
}

// separateNewRows divides the commit that leads from old to s, so that new rows arrive in an
// append. Incremental scans silently skip every other kind of snapshot.
//
//	stream                 replace or overwrite (old rows), then append (new rows)
//	tree, only insertions  append (new rows), then replace (them and their neighbours)
//	tree, otherwise        overwrite
func (s *Snapshot) separateNewRows(ctx context.Context, old *Snapshot, c *iceberg.Commit) error {
	c.Previous = old.entries
	removed, removedRows := old.notIn(s)
	written, writtenRows := s.notIn(old)
	switch {
	case len(removed) == 0:
	case s.isLog:
		earlier := s.segments
		for len(earlier) > 0 && earlier[len(earlier)-1].offsets.From >= int64(old.Log.Next) {
			writtenRows -= earlier[len(earlier)-1].rows
			earlier = earlier[:len(earlier)-1]
		}
		same := writtenRows == removedRows && s.SameColumns(old.Relation)
		step := iceberg.Step{Files: files(earlier), SameRows: same}
		if len(step.Files) == len(c.Final.Files) {
			c.Final = step
		} else {
			c.Intermediate = &step
		}
	case writtenRows > removedRows && c.Keep > 1:
		inserted, err := s.insertions(ctx, written, &rowCursor{s: old, segments: removed},
			writtenRows-removedRows)
		if inserted != nil {
			c.Intermediate = &iceberg.Step{Files: slices.Concat(files(old.segments), inserted)}
			c.Final.SameRows = true
		}
		return err
	}
	return nil
}

// rowCursor reads the rows of some segments in order.
type rowCursor struct {
	s        *Snapshot
	segments []int // that are still unread
	cols     []*value.Vec
	at       int
}

// skip advances if the next row is row i of cols.
func (c *rowCursor) skip(ctx context.Context, cols []*value.Vec, i int) (_ bool, err error) {
	if c.cols == nil || c.at == c.cols[0].Len() {
		if len(c.segments) == 0 {
			return false, nil
		}
		if c.cols, err = c.s.Read(ctx, c.segments[0]); err != nil {
			return false, err
		}
		c.segments, c.at = c.segments[1:], 0
	}
	for k, col := range cols {
		if !col.Identical(i, c.cols[k], c.at) {
			return false, nil
		}
	}
	c.at++
	return true, nil
}

// insertions returns data files with the rows by which some segments exceed the old rows, or nil if
// they lack one of those. Both are in key order, so one pass finds out. surplus is the difference
// between their numbers of rows. Files that were written in vain are swept after the commit.
func (s *Snapshot) insertions(ctx context.Context, segments []int, old *rowCursor, surplus int) (
	inserted []iceberg.DataFile, err error,
) {
	for _, i := range segments {
		cols, err := s.Read(ctx, i)
		if err != nil {
			return nil, err
		}
		var selection []int32
		for r := range cols[0].Len() {
			if existed, err := old.skip(ctx, cols, r); err != nil {
				return nil, err
			} else if !existed {
				selection = append(selection, int32(r))
			}
		}
		file := s.segments[i].file
		switch surplus -= len(selection); {
		case surplus < 0:
			return nil, nil
		case len(selection) == 0:
			continue
		case len(selection) < cols[0].Len():
			if file, err = s.writeData(ctx, s.table.NewStem(), scan.Gather(cols, selection)); err != nil {
				return nil, err
			}
		}
		inserted = append(inserted, file)
	}
	return inserted, nil
}
