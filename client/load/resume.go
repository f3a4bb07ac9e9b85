package load

import (
	"bufio"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"
	"strings"

	"weir/client"
	"weir/client/detect"
	"weir/stream/value"
)

// Resume specifies how to continue a file that may have been loaded before. The file is recognised
// by its text, not by its name or modification time.
type Resume struct {
	// Positions lists how far the sources of the lane have been read.
	Positions []client.Position
	// Untracked describes the lane if no position covers its last rows. If the lane's last batch
	// matches the file, its rows are taken to be the first rows of the file.
	Untracked *client.UntrackedLane
	// Again reloads a file that has been loaded completely.
	Again bool
	// New loads all of a file that begins like a loaded file but differs from it later.
	New bool
	// FromLine is like New, but skips the lines before this one.
	FromLine int
	// Secret, if set, is the HMAC key for the marks. Marks are public, and a plain hash would let
	// anyone confirm a guess of the text. Label is then appended to the source names.
	Secret []byte
	Label  string
}

// fileSource is the prefix of the source name of a file. It is followed by the lane sequence number
// of the file's first row.
const fileSource = "file:"

// markSize is the encoded size of a fileMark.
const markSize = sha256.Size + 8 + sha256.Size

// fileMark is the fingerprint of a file. It has a hash of the text through the last committed row,
// and a hash through the first row, which distinguishes a modified file from an unrelated one.
type fileMark struct {
	last  [sha256.Size]byte
	head  int64 // end offset of the first row
	first [sha256.Size]byte
}

func (m *fileMark) bytes() []byte {
	b := binary.BigEndian.AppendUint64(m.last[:], uint64(m.head))
	return append(b, m.first[:]...)
}

func readMark(b []byte) (m fileMark, ok bool) {
	if len(b) != markSize {
		return m, false
	}
	copy(m.last[:], b)
	m.head = int64(binary.BigEndian.Uint64(b[sha256.Size:]))
	copy(m.first[:], b[sha256.Size+8:])
	return m, true
}

// marks is the state for computing the fingerprints of positions.
type marks struct {
	from  client.Position // where loading resumes; zero for the first row
	first int             // line number of the first row to load
	mark  fileMark
	sums  *digest
	// recent has the sums at the ends of rows that may be sent again in smaller batches.
	recent map[int64][sha256.Size]byte
}

// CommittedRows returns the number of rows of the file that were committed before it was opened.
func (f *File) CommittedRows() uint64 { return uint64(f.from.Rows) }

// position returns the position after the row that ends at offset end. rows counts the rows of this
// load up to that one, and first is the end offset of the first row.
func (f *File) position(first, end, rows int64) (p client.Position, err error) {
	if f.mark.head == 0 {
		if f.mark.first, err = f.sum(first); err != nil {
			return p, err
		}
		f.mark.head = first
	}
	f.mark.last, err = f.sum(end)
	return client.Position{
		Source: f.from.Source, Next: end, Rows: f.from.Rows + rows, Mark: f.mark.bytes(),
	}, err
}

// sum returns the hash of the text up to an offset. Offsets must not decrease between calls,
// except to one that has been passed to rememberSums.
func (f *File) sum(to int64) (sum [sha256.Size]byte, err error) {
	if sum, ok := f.recent[to]; ok {
		return sum, nil
	}
	if f.sums == nil {
		if f.sums, err = f.digest(); err != nil {
			return sum, err
		}
	}
	return f.sums.to(to)
}

// rememberSums lets sum be called with these offsets in any order, until the next call.
func (f *File) rememberSums(ends []int64) (err error) {
	sums := make(map[int64][sha256.Size]byte, len(ends))
	for _, end := range ends {
		if sums[end], err = f.sum(end); err != nil {
			return err
		}
	}
	f.recent = sums
	return nil
}

// digest computes hashes of increasing prefixes of a text.
type digest struct {
	text *bufio.Reader
	hash hash.Hash
	at   int64
}

func (f *File) digest() (*digest, error) {
	text, err := f.characters()
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	if f.config.Secret != nil {
		sum = hmac.New(sha256.New, f.config.Secret)
	}
	return &digest{text: bufio.NewReaderSize(text, 64<<10), hash: sum}, nil
}

// to returns the hash of the text up to offset. The error wraps io.EOF if the text is shorter.
func (d *digest) to(offset int64) (sum [sha256.Size]byte, err error) {
	n, err := io.CopyN(d.hash, d.text, offset-d.at)
	d.at += n
	if err != nil {
		return sum, fmt.Errorf("read the file again: %w", err)
	}
	d.hash.Sum(sum[:0])
	return sum, nil
}

// resume finds the position at which loading resumes.
func (f *File) resume() error {
	f.first = f.config.FromLine
	known, changed, err := f.matchPosition()
	if err != nil || known == nil && changed == nil {
		return err
	}
	fresh := f.config.New || f.config.FromLine > 0
	if known == nil {
		if fresh {
			return nil
		}
		return &detect.Refusal{Reason: fmt.Sprintf("the file begins like one of which %d rows were "+
			"loaded, but then differs: use --new to load all of it, or --from-line N to start at line N. "+
			"If its last line changes each time, as a total does, use --skip-last 1", changed.Rows)}
	}
	if !known.ended {
		if fresh {
			return nil
		}
		return f.partialLineError(known.Next)
	}
	f.from, f.first = known.Position, 0
	f.mark, _ = readMark(known.Mark)
	if known.text.at == known.Next {
		f.sums = known.text
	}
	return nil
}

// partialLineError returns the error for a line that was loaded while it was only partly written.
func (f *File) partialLineError(at int64) error {
	number, line, half, err := f.lineAt(at)
	if err != nil {
		return err
	}
	line = line[:half+strings.IndexAny(line[half:]+"\n", "\r\n")]
	// with CR line endings, lineAt returns the entire file
	begin := strings.LastIndexByte(line[:half], '\r') + 1
	line, half = line[begin:], half-begin
	return &detect.Refusal{Reason: fmt.Sprintf("line %d was loaded as %q and is now %q: use "+
		"--from-line %d to load it again as it is now, or --from-line %d to continue after it", number,
		line[:half], line, number, number+1)}
}

// maxCounted is the size up to which the last batch of an untracked lane is searched for among all
// sizes, which takes quadratic time. By default, release 0.1 sent 100 rows per batch.
const maxCounted = 1000

// resumeCounted skips as many rows as an untracked lane has, if its last batch shows that they are
// the first rows of the file.
func (f *File) resumeCounted() (err error) {
	lane := f.config.Untracked
	if lane == nil || f.from.Rows > 0 || f.config.Again || f.config.New || f.config.FromLine > 0 {
		return nil
	}
	tail := laneTail{chunk: chunk{cols: f.schema.NewColumns(maxCounted)}, lane: lane}
	for _, next := range f.checked {
		tail.add(next)
	}
	checked := tail.read
	if checked <= lane.Rows && !f.end {
		tail.reset()
		tail.read = 0
		f.readAgain(Resume{}, tail.add)
	}
	if !tail.matches() {
		return nil
	}
	f.mark.head = f.checked[0].ends[0]
	f.from.Rows, f.from.Next = int64(lane.Rows), tail.ends[len(tail.ends)-1]
	// Beyond the checked rows, fill skips what precedes f.from.Next.
	if _, err := f.Skip(min(lane.Rows, checked)); err != nil {
		return err
	}
	f.mark.first, err = f.sum(f.mark.head)
	return err
}

// laneTail collects the rows of a file that can be in the last batch of an untracked lane.
type laneTail struct {
	chunk
	lane *client.UntrackedLane
	read uint64 // rows of the file so far
}

// add takes the next rows of the file.
func (t *laneTail) add(next chunk) {
	for i, end := range next.ends {
		if t.read++; t.read > t.lane.Rows || t.read+client.MaxBatchRows <= t.lane.Rows {
			continue
		}
		for c, col := range t.cols {
			col.AppendDatum(next.cols[c].Datum(i))
		}
		t.ends = append(t.ends, end)
	}
}

// matches reports whether the rows end with the lane's last batch. A load sends batches of one
// size, which therefore divides the lane's rows unless the load has reached the end of the file.
func (t *laneTail) matches() bool {
	rows := len(t.ends)
	for n := 1; n <= rows && t.read >= t.lane.Rows; n++ {
		if n > maxCounted && t.lane.Rows%uint64(n) != 0 && t.read > t.lane.Rows {
			continue
		}
		batch := make([]*value.Vec, len(t.cols))
		for i, col := range t.cols {
			batch[i] = col.Slice(rows-n, rows)
		}
		if t.lane.EndsWith(batch) {
			return true
		}
	}
	return false
}

// matchedPosition is a position whose mark matches the text.
type matchedPosition struct {
	client.Position
	ended bool    // a line of the text ends exactly at the position
	text  *digest // the hash state after the search
}

// matchPosition returns the most recently written position that matches the text. If there is none,
// changed is the most recent position of a source with the same first row.
func (f *File) matchPosition() (known *matchedPosition, changed *client.Position, err error) {
	marks := map[string]fileMark{}
	var heads []int64
	for _, p := range f.config.Positions {
		if m, ok := readMark(p.Mark); ok && strings.HasPrefix(p.Source, fileSource) {
			marks[p.Source] = m
			heads = append(heads, m.head)
		}
	}
	firsts, _, err := f.sumsAt(heads)
	if err != nil {
		return nil, nil, err
	}
	var candidates []*client.Position
	var ends []int64
	for i := range f.config.Positions {
		p := &f.config.Positions[i]
		m, ok := marks[p.Source]
		if c, long := firsts[m.head]; ok && long && c.sum == m.first {
			candidates, ends = append(candidates, p), append(ends, p.Next)
		}
	}
	lasts, read, err := f.sumsAt(ends)
	if err != nil {
		return nil, nil, err
	}
	for _, p := range slices.Backward(candidates) {
		if c, long := lasts[p.Next]; long && c.sum == marks[p.Source].last {
			return &matchedPosition{*p, c.ended, read}, nil, nil
		}
		if changed == nil {
			changed = p
		}
	}
	return nil, changed, nil
}

// prefixSum is the hash of a prefix of the text.
type prefixSum struct {
	sum   [sha256.Size]byte
	ended bool // a line or the text ends there
}

// sumsAt hashes the text up to each of the offsets. It omits offsets beyond the end of the text.
func (f *File) sumsAt(offsets []int64) (map[int64]prefixSum, *digest, error) {
	out := map[int64]prefixSum{}
	d, err := f.digest()
	if err != nil {
		return nil, nil, err
	}
	for _, at := range slices.Compact(slices.Sorted(slices.Values(offsets))) {
		sum, err := d.to(at)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, err
		}
		next, err := d.text.Peek(1)
		out[at] = prefixSum{sum, err != nil || next[0] == '\n' || next[0] == '\r'}
	}
	return out, d, nil
}

// lineAt returns the line that contains offset, and the offset's index within that line.
func (f *File) lineAt(offset int64) (number int, line string, at int, err error) {
	text, err := f.characters()
	if err != nil {
		return 0, "", 0, err
	}
	r := bufio.NewReaderSize(text, 64<<10)
	for begin := int64(0); ; {
		number++
		line, err := r.ReadString('\n')
		if end := begin + int64(len(line)); offset < end || err != nil {
			if errors.Is(err, io.EOF) {
				err = nil
			}
			return number, line, int(offset - begin), err
		}
		begin += int64(len(line))
	}
}

// endWithout returns the offset at which the text ends without its last lines, not counting empty
// ones.
func (f *File) endWithout(lines int) (int64, error) {
	var begins []int64
	err := f.eachLine(func(begin int64) {
		begins = append(begins, begin)
		begins = begins[max(0, len(begins)-lines):]
	})
	if err != nil || len(begins) < lines {
		return 0, err
	}
	return begins[0], nil
}

// eachLine visits the offset of each line of the text that is not empty.
func (f *File) eachLine(visit func(begin int64)) error {
	text, err := f.characters()
	if err != nil {
		return err
	}
	for lines := detect.NewLines(text); ; {
		line, err := lines.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case strings.TrimSpace(line) != "":
			visit(lines.End() - int64(len(line)))
		}
	}
}
