package sysunits

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"weir/app/units"
	"weir/internal/canon"
	"weir/stream/blob"
	"weir/stream/catalog"
)

// Upload is the header of a blob, which is stored in the catalog unit. Its chunks are in the blobs
// unit. Both keys include the uploader, so nobody can interfere with the upload of another role.
type Upload struct {
	Hash blob.Hash
	Role string
	// Size is the length of the blob, and Received that of its chunks so far. The hash has been
	// verified once they are equal.
	Size, Received int
	Time           int64 // block time of the last chunk, in Unix microseconds
}

// uploadTag is the first byte of a header's key.
const uploadTag = units.Tag + 2

// Complete reports whether all chunks have arrived.
func (u *Upload) Complete() bool { return u.Received == u.Size }

func (u *Upload) appendID(tag byte) []byte {
	return canon.AppendString(append([]byte{tag}, u.Hash[:]...), u.Role)
}

// Key returns the key of the header: tag, hash, role.
func (u *Upload) Key() []byte { return u.appendID(uploadTag) }

// Value returns the encoded header: size u32, received u32, time i64.
func (u *Upload) Value() []byte {
	b := canon.AppendU32(canon.AppendU32(nil, uint32(u.Size)), uint32(u.Received))
	return binary.BigEndian.AppendUint64(b, uint64(u.Time))
}

// ChunkPrefix returns the prefix of the keys of all chunks: tag, hash, role.
func (u *Upload) ChunkPrefix() []byte { return u.appendID(units.Tag) }

// ChunkKey returns the key of the chunk at an offset.
func (u *Upload) ChunkKey(offset int) []byte {
	return canon.AppendU32(u.ChunkPrefix(), uint32(offset))
}

// ChunkRange returns the key range of the upload's chunks.
func (u *Upload) ChunkRange() (lo, hi []byte) { return u.ChunkKey(0), u.ChunkKey(u.Size) }

// BlobOfRange returns the blob whose chunks a key range covers. ok is false if it can cover others.
func BlobOfRange(lo, hi []byte) (h blob.Hash, ok bool) {
	n := 1 + len(h)
	if len(lo) < n || !bytes.HasPrefix(hi, lo[:n]) {
		return h, false
	}
	return blob.Hash(lo[1:n]), true
}

// Read concatenates the chunks.
func (u *Upload) Read(r Scanner) *blob.Blob {
	data := make([]byte, 0, u.Received)
	lo, hi := u.ChunkRange()
	r.Scan(lo, hi, func(_, chunk []byte) bool {
		data = append(data, chunk...)
		return true
	})
	return blob.New(data)
}

// ReadUploads decodes the headers in the catalog unit.
func ReadUploads(r Scanner) (all []Upload, err error) {
	r.Scan([]byte{uploadTag}, []byte{uploadTag + 1}, func(key, value []byte) bool {
		var u Upload
		if len(key) < 1+len(u.Hash) || len(value) != 16 {
			err = errors.New("the header of a blob is malformed")
			return false
		}
		key = key[1:]
		rd := canon.NewReader(key[copy(u.Hash[:], key):])
		u.Role, err = rd.String(), rd.Close()
		u.Size, u.Received = int(binary.BigEndian.Uint32(value)), int(binary.BigEndian.Uint32(value[4:]))
		u.Time = int64(binary.BigEndian.Uint64(value[8:]))
		all = append(all, u)
		return err == nil
	})
	return all, err
}

// LoadBlobs adds the complete blobs that the catalog unit lists to cat. It reuses those that known
// has, and reads the others from the scanners that chunks returns. It omits a blob for which that
// is nil.
func LoadBlobs(
	cat *catalog.Catalog, headers Scanner, known blob.Lookup, chunks func(*Upload) (Scanner, error),
) error {
	uploads, err := ReadUploads(headers)
	if err != nil {
		return err
	}
	for _, u := range uploads {
		if !u.Complete() {
			continue
		}
		b := known(u.Hash)
		if b == nil {
			r, err := chunks(&u)
			if err != nil {
				return err
			}
			if r == nil {
				continue
			}
			b = u.Read(r)
		}
		if b.Hash() != u.Hash {
			return fmt.Errorf("blob %s does not match its hash", u.Hash)
		}
		cat.AddBlob(b)
	}
	return nil
}
