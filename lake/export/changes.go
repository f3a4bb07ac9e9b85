package export

import (
	"bytes"
	"context"
	"encoding/binary"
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
//	stream  replace or overwrite (old rows), append (new rows)
//	tree    overwrite (deleted rows), append (new rows), replace (them and their neighbours)
//
// A step that has nothing to do is left out. An update is a deletion and a new row, in that order,
// so that a reader who applies a changelog by key keeps the row.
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
			c.Intermediate = []iceberg.Step{step}
		}
	case c.Keep > 1: // otherwise no snapshot remains from which a scan could start
		existed, err := s.matchRows(ctx, written, &oldRows{s: old, segments: removed})
		if err != nil {
			return err
		}
		return s.separateTree(ctx, old, existed, removedRows, c)
	}
	return nil
}

// separateTree is separateNewRows for a tree. existed is the result of matchRows, and removedRows
// the number of rows in the files that old no longer shares with s.
func (s *Snapshot) separateTree(
	ctx context.Context, old *Snapshot, existed [][]bool, removedRows int, c *iceberg.Commit,
) error {
	deletedRows, mixed := removedRows, false
	for _, rows := range existed {
		kept := len(indexesOf(rows, true))
		deletedRows, mixed = deletedRows-kept, mixed || 0 < kept && kept < len(rows)
	}
	inserted, err := s.filesWith(ctx, existed, false)
	if err != nil || len(inserted) == 0 {
		return err
	}
	before := files(old.segments)
	if deletedRows > 0 {
		if before, err = s.filesWith(ctx, existed, true); err != nil {
			return err
		}
		if c.Intermediate = []iceberg.Step{{Files: before}}; !mixed {
			return nil // the final snapshot only appends
		}
	}
	c.Intermediate = append(c.Intermediate, iceberg.Step{Files: slices.Concat(before, inserted)})
	c.Final.SameRows = true
	return nil
}

// matchRows reports for each row of each segment whether the previous snapshot has it too. Only the
// written segments are compared: the others, which both share, get nil.
func (s *Snapshot) matchRows(ctx context.Context, written []int, old *oldRows) ([][]bool, error) {
	existed := make([][]bool, len(s.segments))
	for _, i := range written {
		rows, err := s.rowTexts(ctx, i)
		if err != nil {
			return nil, err
		}
		if existed[i], err = old.take(ctx, &s.segments[i], rows); err != nil {
			return nil, err
		}
	}
	return existed, nil
}

// rowTexts returns a text for each row of a segment. Equal rows have equal texts, even if a column
// has meanwhile got another SQL type with the same Iceberg type.
func (s *Snapshot) rowTexts(ctx context.Context, segment int) ([]string, error) {
	cols, err := s.Read(ctx, segment)
	if err != nil {
		return nil, err
	}
	var b []byte
	rows := make([]string, cols[0].Len())
	for r := range rows {
		for _, col := range cols {
			if col.IsNull(r) {
				b = binary.AppendVarint(b, -1)
				continue
			}
			text := value.Format(col.Datum(r))
			b = append(binary.AppendVarint(b, int64(len(text))), text...)
		}
		rows[r], b = string(b), b[:0]
	}
	return rows, nil
}

// oldRows hands out each row of some segments at most once. It holds one segment at a time.
type oldRows struct {
	s        *Snapshot
	segments []int          // that may still have matches, in key order
	left     map[string]int // the copies of each row that segments[0] has left; nil if it is unread
}

// take reports which rows of a new segment it has. The new segments must come in key order.
func (o *oldRows) take(ctx context.Context, of *segment, rows []string) ([]bool, error) {
	found := make([]bool, len(rows))
	for ; len(o.segments) > 0; o.segments, o.left = o.segments[1:], nil {
		old := &o.s.segments[o.segments[0]]
		if bytes.Compare(old.lastKey, of.firstKey) < 0 {
			continue
		}
		if bytes.Compare(old.firstKey, of.lastKey) > 0 {
			break
		}
		if err := o.read(ctx); err != nil {
			return nil, err
		}
		for r, row := range rows {
			if !found[r] && o.left[row] > 0 {
				found[r] = true
				o.left[row]--
			}
		}
		if bytes.Compare(old.lastKey, of.lastKey) > 0 {
			break // it reaches into the next new segment
		}
	}
	return found, nil
}

func (o *oldRows) read(ctx context.Context) error {
	if o.left != nil {
		return nil
	}
	rows, err := o.s.rowTexts(ctx, o.segments[0])
	o.left = make(map[string]int, len(rows))
	for _, row := range rows {
		o.left[row]++
	}
	return err
}

// filesWith returns data files with either the old or the new rows of s, given the result of
// matchRows. It writes a file for each segment that has both.
func (s *Snapshot) filesWith(ctx context.Context, existed [][]bool, old bool) (
	all []iceberg.DataFile, err error,
) {
	for i, seg := range s.segments {
		selection := indexesOf(existed[i], old)
		switch shared := existed[i] == nil; {
		case seg.rows == 0:
		case shared && old, len(selection) == seg.rows:
			all = append(all, seg.file)
		case len(selection) > 0:
			cols, err := s.Read(ctx, i)
			if err != nil {
				return nil, err
			}
			file, err := s.writeData(ctx, s.table.NewStem(), scan.Gather(cols, selection))
			if err != nil {
				return nil, err
			}
			all = append(all, file)
		}
	}
	return all, nil
}

func indexesOf(flags []bool, want bool) (indexes []int32) {
	for i, flag := range flags {
		if flag == want {
			indexes = append(indexes, int32(i))
		}
	}
	return indexes
}
