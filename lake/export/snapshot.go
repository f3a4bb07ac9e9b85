package export

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"weir/client/ranges"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/row"
)

const (
	magic  = "WEIREXPT"
	format = 1
)

// segment is the part of a relation that one data file holds.
type segment struct {
	stem string
	rows int // a segment without rows has no data file

	// Of a tree:
	subtree
	firstKey, lastKey []byte // hints that let the next export skip it

	// Of a log:
	leaves  interval
	offsets scan.Span
	size    int // a hint for compaction, measured like Exporter.FileBytes

	file iceberg.DataFile // from the manifest
}

func dataFile(stem string) string    { return "data/" + stem + ".parquet" }
func witnessFile(stem string) string { return "proofs/" + stem + ".witness" }
func proofFile(stem string) string   { return "proofs/" + stem + ".weir" }

// snapshotProof links the segments of a snapshot to a trust root.
type snapshotProof struct {
	headers  *ranges.HeaderChain
	relation uint32
	answers  [][]byte // scan.Relation.Proof
	isLog    bool
	segments []segment
	hashes   []proof.Hash // of a log: see coverLog
}

var be = binary.BigEndian

func (p *snapshotProof) encode() []byte {
	b := wire.AppendBlob(append([]byte(magic), format), p.headers.Append(nil))
	b = be.AppendUint32(be.AppendUint32(b, p.relation), uint32(len(p.answers)))
	for _, a := range p.answers {
		b = wire.AppendBlob(b, a)
	}
	if b = append(b, 0); p.isLog {
		b[len(b)-1] = 1
	}
	b = be.AppendUint32(b, uint32(len(p.segments)))
	for _, s := range p.segments {
		b = be.AppendUint32(wire.AppendShort(b, []byte(s.stem)), uint32(s.rows))
		if p.isLog {
			b = be.AppendUint64(be.AppendUint64(b, s.leaves.lo), s.leaves.hi)
			b = be.AppendUint64(be.AppendUint64(b, uint64(s.offsets.From)), uint64(s.offsets.End))
			b = be.AppendUint32(b, uint32(s.size))
		} else {
			b = append(append(b, byte(s.depth)), s.hash[:]...)
			b = wire.AppendBlob(wire.AppendBlob(b, s.firstKey), s.lastKey)
		}
	}
	for _, h := range p.hashes {
		b = append(b, h[:]...)
	}
	return b
}

func readHash(r *wire.Reader) (h proof.Hash) {
	copy(h[:], r.Take(len(h)))
	return h
}

func decodeProof(b []byte) (p *snapshotProof, err error) {
	r, p := wire.NewReader(b), &snapshotProof{}
	if string(r.Take(len(magic))) != magic {
		return nil, errors.New("it is not the proof of an export")
	}
	if version := r.U8(); version != format {
		return nil, refusal.New(refusal.Version, "it has format %d: upgrade weir", version)
	}
	if p.headers, err = ranges.DecodeHeaderChain(r.Blob(len(b), "the headers")); err != nil {
		return nil, err
	}
	p.relation = r.U32()
	for n := r.U32(); n > 0 && r.Err() == nil; n-- {
		p.answers = append(p.answers, r.Blob(ranges.MaxAnswer, "an answer"))
	}
	kind := r.U8()
	if p.isLog = kind == 1; kind > 1 {
		r.Fail(refusal.Malformed, "it has an unknown kind of segments")
	}
	for n := r.U32(); n > 0 && r.Err() == nil; n-- {
		s := segment{stem: string(r.Short(len(b), "a file name")), rows: int(r.U32())}
		if p.isLog {
			s.leaves, s.offsets = interval{r.U64(), r.U64()}, scan.Span{From: r.I64(), End: r.I64()}
			s.size = int(r.U32())
		} else {
			s.subtree = subtree{int(r.U8()), readHash(r)}
			s.firstKey = r.Blob(row.MaxStoredKeyBytes, "a key")
			s.lastKey = r.Blob(row.MaxStoredKeyBytes, "a key")
		}
		if !iceberg.IsStem(s.stem) || s.rows < 0 || s.rows > iceberg.MaxValues {
			r.Fail(refusal.Malformed, "a segment has an invalid name or too many rows")
		}
		p.segments = append(p.segments, s)
	}
	for p.isLog && r.Len() > 0 && r.Err() == nil {
		p.hashes = append(p.hashes, readHash(r))
	}
	return p, r.Done()
}

func readProof(ctx context.Context, t *iceberg.Table, s *iceberg.Snapshot) (*snapshotProof, error) {
	name := proofFile(s.Stem())
	b, err := t.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	p, err := decodeProof(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return p, nil
}

// stateOf returns the state that a chain of headers signs, in the private database if one is named.
// Without a trust root, it does not check the signatures.
func stateOf(headers *ranges.HeaderChain, trust *comet.Root, database string) (
	at scan.State, err error,
) {
	switch {
	case trust == nil:
	case database != "" || headers.Chain.Certificate != nil:
		err = verify.VerifyDatabase(&headers.Chain, trust, database)
	default:
		_, err = headers.Chain.Verify(trust)
	}
	if err != nil {
		return at, err
	}
	final, before := &headers.Chain.Final.Header, headers.Before.Hash()
	if !bytes.Equal(before[:], final.LastBlockID.Hash) || len(final.AppHash) != len(at.AppHash) {
		return at, refusal.New(refusal.Height, "header %d signs no state", final.Height)
	}
	return scan.State{Height: final.Height - 1, AppHash: proof.Hash(final.AppHash)}, nil
}

// Snapshot is an exported state of a relation.
type Snapshot struct {
	*scan.Relation
	snapshotProof
	table     *iceberg.Table
	columns   scan.Projection
	schema    iceberg.Schema
	entries   []iceberg.Entry // of its manifest
	logHashes logHashes
}

// QuotedName is Name for people. Unlike Name, it is different for all relations.
func (s *Snapshot) QuotedName() string {
	return verify.QuoteName(s.Schema) + "." + verify.QuoteName(s.Def.Name)
}

// Header returns the header that signs the state.
func (s *Snapshot) Header() *comet.Header { return &s.headers.Chain.Final.Header }

func toTime(t comet.Time) time.Time { return time.Unix(t.Seconds, int64(t.Nanos)).UTC() }

func (s *Snapshot) blockTime() time.Time { return toTime(s.headers.Before.Time) }

// properties returns Weir's entries in the summary of the Iceberg snapshot.
func (s *Snapshot) properties() map[string]string {
	return map[string]string{
		"weir.height": fmt.Sprint(s.Height), "weir.app-hash": fmt.Sprintf("%X", s.AppHash),
		"weir.chain-id": s.Header().ChainID, "weir.relation": s.Name(),
	}
}

// load reads a snapshot and checks everything except the contents of its segments.
func load(
	ctx context.Context, t *iceberg.Table, listed *iceberg.Snapshot, trust *comet.Root,
	database string,
) (*Snapshot, error) {
	p, err := readProof(ctx, t, listed)
	if err != nil {
		return nil, err
	}
	s := &Snapshot{snapshotProof: *p, table: t}
	if err := s.checkProof(trust, database); err != nil {
		return nil, err
	}
	var ok bool
	if s.schema, ok = t.SchemaFor(s.columns.Fields); !ok {
		return nil, fmt.Errorf("the schema in %s is not that of %q", t.MetadataFile(), s.Name())
	}
	if s.entries, err = t.Entries(ctx, listed); err == nil {
		err = s.matchEntries()
	}
	if err != nil {
		return nil, err
	}
	if listed.ID != s.Height || listed.Millis != s.blockTime().UnixMilli() ||
		!listed.Summarises(s.entries, s.properties()) {
		return nil, fmt.Errorf("the ID, time or summary of the snapshot in %s is not that of block %d",
			t.MetadataFile(), s.Height)
	}
	return s, nil
}

// Database returns the private database that the snapshot is from, or nil.
func (s *Snapshot) Database() *comet.Database {
	if c := s.headers.Chain.Certificate; c != nil {
		return &c.Database
	}
	return nil
}

// network returns the chain id of the network of a private database, or "". The database keeps its
// hash in a successor, which may have lost its last blocks.
func (s *Snapshot) network() string {
	if c := s.headers.Chain.Certificate; c != nil {
		return c.Network.Final.Header.ChainID
	}
	return ""
}

// checkProof proves the relation, and that the segments make up all of it.
func (s *Snapshot) checkProof(trust *comet.Root, database string) error {
	at, err := stateOf(s.headers, trust, database)
	if err != nil {
		return err
	}
	if s.Relation, err = scan.Replay(s.relation, at, s.answers); err != nil {
		return err
	}
	s.columns = s.Project(iceberg.Supports)
	switch d := s.Database(); {
	case d != nil && !bytes.Equal(d.Hash[:], s.Genesis):
		return refusal.New(refusal.Chain, "the export does not fit its certificate")
	case d == nil && trust != nil && trust.Genesis != nil &&
		!bytes.Equal(trust.Genesis.Hash[:], s.Genesis):
		return refusal.New(refusal.Chain, "the export is from a network with another genesis file")
	case s.isLog != s.IsStream():
		return errSegments
	case s.isLog:
		return s.checkLog()
	}
	var tree treeHasher
	for _, seg := range s.segments {
		tree.push(seg.subtree)
	}
	if !tree.hasRoot(s.Root) {
		return errSegments
	}
	return nil
}

var errSegments = errors.New("the files that the proof lists do not reproduce the app hash")

// matchEntries checks that the manifest lists exactly the data files of the segments.
func (s *Snapshot) matchEntries() error {
	listed := make(map[string]iceberg.Entry, len(s.entries))
	for _, e := range s.entries {
		if _, twice := listed[e.File.Path]; twice {
			return fmt.Errorf("the manifest lists %q twice", e.File.Path)
		}
		listed[e.File.Path] = e
	}
	for i := range s.segments {
		seg := &s.segments[i]
		if seg.rows == 0 {
			continue
		}
		e, ok := listed[s.path(seg)]
		if seg.file = e.File; !ok || !e.Live() {
			return fmt.Errorf("the manifest omits %s", dataFile(seg.stem))
		}
		delete(listed, s.path(seg))
	}
	for path, e := range listed {
		if e.Live() {
			return fmt.Errorf("the manifest lists %q, which the proof does not cover", path)
		}
	}
	return nil
}

// path returns the location of a data file as engines see it.
func (s *Snapshot) path(seg *segment) string { return s.table.Location + "/" + dataFile(seg.stem) }

// liveStems returns the stems of all files that the snapshots of a table use.
func liveStems(ctx context.Context, t *iceberg.Table) (map[string]bool, error) {
	live := map[string]bool{}
	for _, s := range t.Snapshots {
		if live[s.Stem()] = true; s.Intermediate() {
			entries, err := t.Entries(ctx, &s)
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				if e.Live() {
					live[strings.TrimSuffix(path.Base(e.File.Path), ".parquet")] = true
				}
			}
			continue
		}
		p, err := readProof(ctx, t, &s)
		if err != nil {
			return nil, err
		}
		for _, seg := range p.segments {
			live[seg.stem] = true
		}
	}
	return live, nil
}
