package ddl

import (
	"cmp"
	"fmt"
	"slices"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/substr"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/sql"
)

const (
	// uploadMicros is how long a blob that nothing refers to is safe from deletion after its last
	// chunk, unless its uploader needs the space.
	uploadMicros = 3600 * 1_000_000
	// minChunk is the least size of any chunk but the last. It bounds the number of keys.
	minChunk = 1024
	// Bytes per unit of work.
	hashedBytes   = 256
	searchedBytes = 512
)

// upload stores one chunk. The last one verifies the hash and adds the blob to the catalog. Offset
// 0 restarts an upload, and chunks of a blob that exists are ignored, so an upload can be repeated.
func (d *Runner) upload(s *sql.UploadBlob) *tx.Reject {
	headers, chunks := d.s.System(units.KindCatalog), d.s.System(units.KindBlobs)
	all := d.uploads()
	if i := slices.IndexFunc(all, func(u sysunits.Upload) bool {
		return u.Hash == s.Hash && u.Complete()
	}); i >= 0 {
		all[i].Time = d.s.Now
		headers.Set(all[i].Key(), all[i].Value())
		return nil
	}
	u := sysunits.Upload{Hash: s.Hash, Role: d.s.Member.Role, Size: s.Size}
	i := slices.IndexFunc(all, func(o sysunits.Upload) bool {
		return o.Hash == u.Hash && o.Role == u.Role
	})
	switch {
	case len(s.Data) < minChunk && s.Offset+len(s.Data) < s.Size:
		return tx.RejectSQL("22023", fmt.Sprintf("only the last chunk can be shorter than %d bytes",
			minChunk))
	case s.Offset == 0:
		if i >= 0 {
			d.deleteUpload(all[i])
		}
		if rej := d.makeSpace(s.Size); rej != nil {
			return rej
		}
	case i < 0 || all[i].Size != s.Size || all[i].Received != s.Offset:
		rej := tx.RejectSQL("55000", fmt.Sprintf("no upload of blob %s has reached offset %d", s.Hash,
			s.Offset))
		rej.Hint = "Start again at offset 0."
		return rej
	}
	u.Received, u.Time = s.Offset+len(s.Data), d.s.Now
	chunks.Set(u.ChunkKey(s.Offset), s.Data)
	headers.Set(u.Key(), u.Value())
	if !u.Complete() {
		return nil
	}
	d.s.Budget.Take(int64(u.Size / hashedBytes))
	b := u.Read(chunks)
	if b.Hash() != s.Hash {
		return tx.RejectSQL("22023", fmt.Sprintf("the uploaded bytes have the hash %s, not %s",
			b.Hash(), s.Hash))
	}
	d.addBlob(b)
	return nil
}

func (d *Runner) addBlob(b *blob.Blob) {
	d.s.Define().AddBlob(b)
	d.addStep(func(Block) {}) // installs the catalog
}

func (d *Runner) uploads() []sysunits.Upload {
	all, err := sysunits.ReadUploads(d.s.System(units.KindCatalog))
	invariant.Check(err == nil, "the blobs cannot be read: %v", err)
	return all
}

// makeSpace deletes the expired blobs that nothing refers to and then, if a new blob would still
// not fit, the signer's own.
func (d *Runner) makeSpace(size int) *tx.Reject {
	count, total, role := 0, 0, d.s.Member.Role
	var over *tx.Reject
	for _, own := range []bool{false, true} {
		d.deleteUnused(func(u sysunits.Upload) bool {
			return u.Time < d.s.Now-uploadMicros || own && u.Role == role
		})
		counts, sizes := usage{role: 1}, usage{role: size}
		for _, u := range d.uploads() {
			counts[u.Role]++
			sizes[u.Role] += u.Size
		}
		count, total = counts.total(), sizes.total()
		if over = nil; count > blob.MaxCount || total > blob.MaxTotalBytes {
			continue
		}
		over = cmp.Or(d.checkQuota(quota{"models and modules", blob.MaxCount}, counts, role, 1),
			d.checkQuota(quota{"bytes of models and modules", blob.MaxTotalBytes}, sizes, role, size))
		if over == nil {
			return nil
		}
	}
	if over != nil {
		return over
	}
	rej := tx.RejectSQL("54000", fmt.Sprintf(
		"a network can have at most %d models and modules with %d bytes in total, not %d with %d",
		blob.MaxCount, blob.MaxTotalBytes, count, total))
	rej.Hint = "Drop a model or a function that is no longer needed."
	return rej
}

// deleteUnused deletes the selected uploads, except for blobs whose hash occurs in a function or a
// plan. Searching the encodings instead of counting references cannot miss a user.
func (d *Runner) deleteUnused(selected func(sysunits.Upload) bool) {
	var programs [][]byte
	for _, u := range d.uploads() {
		if !selected(u) {
			continue
		}
		if u.Complete() && programs == nil {
			d.s.ChargeCatalog(1)
			programs = d.s.Catalog().Programs()
		}
		if !u.Complete() || !slices.ContainsFunc(programs, d.refersTo(u.Hash)) {
			d.deleteUpload(u)
		}
	}
}

// refersTo returns a metered test for a hash in an encoding. It gives up, and keeps the blob, once
// the budget is gone.
func (d *Runner) refersTo(h blob.Hash) func(code []byte) bool {
	return func(code []byte) bool {
		return !d.s.Budget.Take(1+int64(len(code)/searchedBytes)) ||
			substr.ContainsBytes(code, h[:])
	}
}

func (d *Runner) deleteUpload(u sysunits.Upload) {
	writeset.ClearPrefix(d.s.System(units.KindBlobs), u.ChunkPrefix())
	d.s.System(units.KindCatalog).Set(u.Key(), nil)
	if u.Complete() {
		d.s.Define().DropBlob(u.Hash)
		d.addStep(func(Block) {})
	}
}

// releaseBlobs deletes the blobs whose last user was a function that the statement has dropped or
// replaced.
func (d *Runner) releaseBlobs(before *catalog.Catalog) {
	if len(before.Blobs()) == 0 {
		return
	}
	var bodies [][]byte
	for _, f := range before.Functions("") {
		if d.s.Catalog().FunctionByID(f.ID) != f {
			bodies = append(bodies, f.Body)
		}
	}
	if len(bodies) > 0 {
		d.deleteUnused(func(u sysunits.Upload) bool {
			return u.Complete() && slices.ContainsFunc(bodies, d.refersTo(u.Hash))
		})
	}
}
