package load

import (
	"bufio"
	"bytes"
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

// Resume says where a file goes on that may have been loaded before. It is known again by its text,
// not by its name or time.
type Resume struct {
	// Places are how far the sources of the lane have been read.
	Places []client.Position
	// Unplaced is the lane if its last rows have no position. They are the file's first ones if its
	// last batch is.
	Unplaced *client.Unplaced
	// Again loads a file once more that is in whole.
	Again bool
	// New loads a file whole that begins like one that is in, and differs from it further on.
	New bool
	// FromLine is New without the lines above this one.
	FromLine int
	// Secret, if set, keys the marks, which everybody can read: a bare hash would tell whether a
	// guess of the text is right. Label is then at the end of the names of sources.
	Secret []byte
	Label  string
}

// fileSource begins the names of positions in files; the number that the file's first row has in
// the lane follows.
const fileSource = "file:"

// markSize is the length of a fileMark.
const markSize = sha256.Size + 8 + sha256.Size

// fileMark is by what a file is known again: the text up to the end of the last row that is in, and
// up to the end of the first, by which a file that was changed is told from another one.
type fileMark struct {
	last  [sha256.Size]byte
	head  int64 // end of the first row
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

// marks are by what the file is known again at the places up to which it was sent.
type marks struct {
	from  client.Position // where it goes on; zero for the first row
	first int             // line on which the first row begins that counts
	mark  fileMark
	sums  *digest
}

// In returns how many rows of the file were in before it was opened.
func (f *File) In() uint64 { return uint64(f.from.Rows) }

// position is that behind a row: where it ends, and how many there are up to it, this time. first
// is the end of the first one.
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

// sum hashes the text up to an offset that is not below the one before.
func (f *File) sum(to int64) (sum [sha256.Size]byte, err error) {
	if f.sums == nil {
		if f.sums, err = f.digest(); err != nil {
			return sum, err
		}
	}
	return f.sums.to(to)
}

// digest hashes text from its beginning.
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

// to hashes on up to an offset. A text that ends before is io.EOF.
func (d *digest) to(offset int64) (sum [sha256.Size]byte, err error) {
	n, err := io.CopyN(d.hash, d.text, offset-d.at)
	d.at += n
	if err != nil {
		return sum, fmt.Errorf("read the file again: %w", err)
	}
	d.hash.Sum(sum[:0])
	return sum, nil
}

// resume finds the position at which the file goes on.
func (f *File) resume() error {
	f.first = f.config.FromLine
	known, changed, err := f.known()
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
		return f.halfLine(known.Next)
	}
	if f.config.Again {
		if whole, err := f.endsAt(known.Next); whole || err != nil {
			return err
		}
	}
	f.from, f.first = known.Position, 0
	f.mark, _ = readMark(known.Mark)
	if known.text.at == known.Next {
		f.sums = known.text
	}
	return nil
}

// halfLine says what became of a line that was in when half of it was written.
func (f *File) halfLine(at int64) error {
	number, line, half, err := f.lineAt(at)
	if err != nil {
		return err
	}
	line = line[:half+strings.IndexAny(line[half:]+"\n", "\r\n")]
	begin := strings.LastIndexByte(line[:half], '\r') + 1 // of old Macs, all is one line
	line, half = line[begin:], half-begin
	return &detect.Refusal{Reason: fmt.Sprintf("line %d was loaded as %q and is now %q: use "+
		"--from-line %d to load it again as it is now, or --from-line %d to continue after it", number,
		line[:half], line, number, number+1)}
}

// maxCounted is the longest batch of a lane without positions that is looked for in a file.
// Releases that went by the number of rows sent 100 at a time.
const maxCounted = 1000

// resumeCounted passes over the rows of a lane without positions, if its last batch shows that they
// are the first ones of the file.
func (f *File) resumeCounted() error {
	lane := f.config.Unplaced
	if lane == nil || f.from.Rows > 0 || f.config.Again || f.config.New || f.config.FromLine > 0 {
		return nil
	}
	tail, left := piece{cols: f.schema.NewColumns(maxCounted)}, int64(lane.Rows)
	for _, next := range f.checked {
		n := min(left, int64(len(next.ends)))
		for i := max(0, left-maxCounted); i < n; i++ {
			for c, col := range tail.cols {
				col.AppendDatum(next.cols[c].Datum(int(i)))
			}
			tail.ends = append(tail.ends, next.ends[i])
		}
		left -= n
	}
	rows := len(tail.ends)
	for n := 1; left == 0 && n <= rows; n++ {
		batch := make([]*value.Vec, len(tail.cols))
		for i, col := range tail.cols {
			batch[i] = col.Slice(rows-n, rows)
		}
		if !lane.EndsWith(batch) {
			continue
		}
		f.mark.head = f.checked[0].ends[0]
		f.from.Rows, f.from.Next = int64(lane.Rows), tail.ends[rows-1]
		if _, err := f.Skip(lane.Rows); err != nil {
			return err
		}
		var err error
		f.mark.first, err = f.sum(f.mark.head)
		return err
	}
	return nil
}

// knownPosition is a position that fits the text.
type knownPosition struct {
	client.Position
	ended bool    // the row ends there in the text, too
	text  *digest // what was read to find it
}

// known returns the position that was written last of those that fit the text. If none does,
// changed is the last one of a source that has the same first row.
func (f *File) known() (known *knownPosition, changed *client.Position, err error) {
	marks := map[string]fileMark{}
	var heads []int64
	for _, p := range f.config.Places {
		if m, ok := readMark(p.Mark); ok && strings.HasPrefix(p.Source, fileSource) {
			marks[p.Source] = m
			heads = append(heads, m.head)
		}
	}
	firsts, _, err := f.sumsAt(heads)
	if err != nil {
		return nil, nil, err
	}
	var alike []*client.Position
	var ends []int64
	for i := range f.config.Places {
		p := &f.config.Places[i]
		m, ok := marks[p.Source]
		if c, long := firsts[m.head]; ok && long && c.sum == m.first {
			alike, ends = append(alike, p), append(ends, p.Next)
		}
	}
	lasts, read, err := f.sumsAt(ends)
	if err != nil {
		return nil, nil, err
	}
	for _, p := range slices.Backward(alike) {
		if c, long := lasts[p.Next]; long && c.sum == marks[p.Source].last {
			return &knownPosition{*p, c.ended, read}, nil, nil
		}
		if changed == nil {
			changed = p
		}
	}
	return nil, changed, nil
}

// cut is the text up to an offset.
type cut struct {
	sum   [sha256.Size]byte
	ended bool // a line ends there, or the text
}

// sumsAt hashes the text up to each of some offsets, as far as it goes.
func (f *File) sumsAt(offsets []int64) (map[int64]cut, *digest, error) {
	out := map[int64]cut{}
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
		out[at] = cut{sum, err != nil || next[0] == '\n' || next[0] == '\r'}
	}
	return out, d, nil
}

// lineAt returns the line that has an offset, and where in it that is.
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

// endsAt reports whether nothing but empty lines follows an offset.
func (f *File) endsAt(offset int64) (bool, error) {
	text, err := f.characters()
	if err != nil {
		return false, err
	}
	if _, err := io.CopyN(io.Discard, text, offset); err != nil {
		return false, fmt.Errorf("read the file again: %w", err)
	}
	buf := make([]byte, 64<<10)
	for {
		n, err := text.Read(buf)
		switch {
		case len(bytes.TrimSpace(buf[:n])) > 0:
			return false, nil
		case errors.Is(err, io.EOF):
			return true, nil
		case err != nil:
			return false, fmt.Errorf("read the file again: %w", err)
		}
	}
}

// endWithout returns where the text ends without its last lines; empty ones do not count.
func (f *File) endWithout(lines int) (int64, error) {
	text, err := f.characters()
	if err != nil {
		return 0, err
	}
	r := bufio.NewReaderSize(text, 64<<10)
	var begins []int64
	for at := int64(0); ; {
		line, err := r.ReadString('\n')
		if strings.TrimSpace(line) != "" {
			begins = append(begins, at)
			begins = begins[max(0, len(begins)-lines):]
		}
		at += int64(len(line))
		switch {
		case errors.Is(err, io.EOF) && len(begins) < lines:
			return 0, nil
		case errors.Is(err, io.EOF):
			return begins[0], nil
		case err != nil:
			return 0, fmt.Errorf("read the file: %w", err)
		}
	}
}
