package replica

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"weir/client/ranges"
	"weir/ledger/proof"
)

// magic begins a file. Then come its records:
//
//	length of the rest u32 │ height i64 │ root 32 │ ranges.Answer with one part
const magic = "weir/light/replica/1\n"

const recordHead = 8 + len(proof.Hash{})

// file has the proofs that make the rows of one unit.
type file struct {
	*os.File
	first int64 // bytes up to where the rows are whole for the first time
	size  int64
}

// create begins a file anew.
func create(name string) (*file, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return nil, err
	}
	own := fmt.Sprintf("%s-%d.new", name, os.Getpid()) // others may keep in the same folder
	f, err := os.OpenFile(own, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	_, err = f.WriteString(magic)
	return &file{File: f, size: int64(len(magic))}, err
}

// open reads a file, and verifies what it has. A record that ends early, or does not hold, ends
// it: what comes next is written there.
func open(name string) (*file, *rows, error) {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return nil, nil, err
	}
	out, r := &file{File: f}, &rows{}
	head := make([]byte, len(magic))
	if _, err := io.ReadFull(f, head); err != nil || string(head) != magic {
		f.Close()
		return nil, nil, fmt.Errorf("%s is not a file of kept rows", name)
	}
	out.size = int64(len(magic))
	for {
		n, err := record(f, r)
		if err != nil {
			break
		}
		if out.size += n; out.first == 0 && r.whole() {
			out.first = out.size
		}
	}
	if !r.whole() {
		f.Close()
		return nil, nil, fmt.Errorf("%s does not have all rows", name)
	}
	if err = f.Truncate(out.size); err == nil {
		_, err = f.Seek(out.size, io.SeekStart)
	}
	if err != nil {
		f.Close()
		return nil, nil, err
	}
	return out, r, nil
}

// record applies the next record of a file.
func record(f io.Reader, r *rows) (size int64, err error) {
	var length [4]byte
	if _, err := io.ReadFull(f, length[:]); err != nil {
		return 0, err
	}
	n := int(binary.BigEndian.Uint32(length[:]))
	if n < recordHead || n > recordHead+ranges.MaxAnswer {
		return 0, io.ErrUnexpectedEOF
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(f, b); err != nil {
		return 0, err
	}
	a, err := ranges.DecodeAnswer(b[recordHead:])
	if err != nil || len(a.Parts) != 1 {
		return 0, io.ErrUnexpectedEOF
	}
	height := int64(binary.BigEndian.Uint64(b))
	return int64(len(length) + n), r.take(&a.Parts[0], proof.Hash(b[8:recordHead]), height)
}

// add writes what the rows have just taken.
func (f *file) add(p *ranges.Part, r *rows) error {
	b := make([]byte, 4, 4+recordHead+len(p.Proof)+64)
	b = binary.BigEndian.AppendUint64(b, uint64(r.height))
	b = append(b, r.root[:]...)
	b = (&ranges.Answer{Parts: []ranges.Part{*p}}).Append(b)
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	if _, err := io.Copy(f.File, bytes.NewReader(b)); err != nil {
		return err
	}
	f.size += int64(len(b))
	return nil
}

// long reports whether the changes take more room than the rows did: then these are fetched anew.
func (f *file) long() bool { return f.size-f.first > f.first+minLong }

// minLong is up to how many bytes of changes a file has in any case.
const minLong = 16 << 20
