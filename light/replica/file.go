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

// magic starts a replica file. It is followed by records:
//
//	length of the rest u32 │ height i64 │ root 32 │ ranges.Answer with one part
const magic = "weir/light/replica/1\n"

const recordHead = 8 + len(proof.Hash{})

// file is the log of proofs from which the rows of one unit are rebuilt.
type file struct {
	*os.File
	baseSize int64 // size at which the rows were first complete; 0 until then
	size     int64
}

// create starts a new file under a temporary name.
func create(name string) (*file, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return nil, err
	}
	temp := fmt.Sprintf("%s-%d.new", name, os.Getpid()) // other processes may share the directory
	f, err := os.OpenFile(temp, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	_, err = f.WriteString(magic)
	return &file{File: f, size: int64(len(magic))}, err
}

// open reads and verifies a file. It truncates the file at the first incomplete or invalid record,
// and positions it for appending.
func open(name string) (*file, *rows, error) {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return nil, nil, err
	}
	out, r := &file{File: f}, &rows{}
	head := make([]byte, len(magic))
	if _, err := io.ReadFull(f, head); err != nil || string(head) != magic {
		f.Close()
		return nil, nil, fmt.Errorf("%s is not a replica file", name)
	}
	out.size = int64(len(magic))
	for {
		n, err := applyRecord(f, r)
		if err != nil {
			break
		}
		if out.size += n; out.baseSize == 0 && r.complete() {
			out.baseSize = out.size
		}
	}
	if !r.complete() {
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

// applyRecord reads the next record, verifies it and applies it to r.
func applyRecord(f io.Reader, r *rows) (size int64, err error) {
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
	return int64(len(length) + n), r.accept(&a.Parts[0], proof.Hash(b[8:recordHead]), height)
}

// add appends the proof that r has just accepted.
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

// needsRewrite reports whether the logged changes have outgrown the initial rows, so that all rows
// should be fetched into a new file.
func (f *file) needsRewrite() bool { return f.size-f.baseSize > f.baseSize+rewriteSlack }

// rewriteSlack is the number of bytes by which the changes may exceed the initial rows before a
// file is rewritten.
const rewriteSlack = 16 << 20
