package verify

import (
	"encoding/binary"
	"unicode/utf8"

	"weir/app/logproof"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
	"weir/stream/blob"
)

// Limits of evidence files.
const (
	MaxFile      = 16 << 20 // bytes of a file
	MaxSQL       = 64 << 10 // bytes of SQL text
	MaxPlan      = 1 << 20  // bytes of a bound plan
	MaxRelations = 256      // relations read
	MaxIndexes   = 256      // indexes that rows are read through
	MaxRanges    = 1024     // ranges of rows
	MaxWitnesses = 64       // cosignatures
	MaxAnswer    = 1 << 20  // rows of an answer, weights counted
)

// FormatVersion is the file format of evidence over rows of relations by their keys. Evidence of
// other kinds has these added.
const (
	FormatVersion = 0
	FormatIndexes = 1   // it goes through indexes
	FormatLogs    = 2   // it has rows of streams
	FormatNames   = 4   // it proves what names mean, in a network that has schemas
	FormatViews   = 8   // it has the queries of plain views that the text names
	FormatLong    = 16  // its chain of trust has long links
	FormatOld     = 32  // its header is proven by a newer one
	FormatKeys    = 64  // its ranges are narrowed by parts of keys
	FormatMore    = 128 // a second byte follows, with the kinds below

	FormatFunctions = 1 << 8  // it has the functions of the catalog that the text calls
	FormatLineage   = 1 << 10 // it has the input rows behind the answer
	FormatBlobs     = 1 << 9  // it has the models and modules that are evaluated
	FormatBelow     = 1 << 11 // it has the statuses of views below those that the plan scans
	FormatPaths     = 1 << 12 // its ranges follow the rules of access.Extended
	FormatBlinded   = 1 << 13 // some of its ranges are in blinded trees

	FormatPredecessors = 1 << 14 // its lineage is from a successor network
	FormatThird        = 1 << 15 // a third byte follows, with the kinds below

	FormatRetention = 1 << 16 // it proves the erasures of streams
	FormatRules     = 1 << 17 // it proves the definitions behind the answer
	FormatFailed    = 1 << 18 // it has failed rows that do not affect the answer
	FormatJoined    = 1 << 19 // its ranges follow the rules of access.Joined
)

// formats are all kinds that this program reads.
const formats = FormatIndexes | FormatLogs | FormatNames | FormatViews | FormatLong |
	FormatOld | FormatKeys | FormatMore | FormatFunctions | FormatBlobs | FormatLineage | FormatBelow |
	FormatPaths | FormatBlinded | FormatPredecessors | FormatThird | FormatRetention | FormatRules |
	FormatFailed | FormatJoined

// magic opens every evidence file.
const magic = "WEIREVID"

// Smallest encodings of repeated items, in bytes.
const (
	minRelation = 4 + 4
	minRange    = 4
	witnessSize = comet.KeySize + comet.SignatureSize
)

// Evidence is the content of an evidence file.
type Evidence struct {
	ChainID     string
	GenesisHash comet.Hash
	SQL         string
	PlanCodec   uint32  // version under which Plan is encoded
	Functions   uint32  // version of the function library that Plan is bound to
	Dialect     Dialect // in which SQL gives Plan
	Plan        []byte
	Height      int64 // of the state; the header that has its app hash is one above
	Units       []byte
	// Relations are those that the plan scans, and the streams that they belong to, ascending by id.
	Relations []Relation
	// Blinded are those of them whose ranges are in their blinded trees, ascending.
	Blinded []uint32
	// Ranges are proofs of rows, one for each different (relation, range) of the plan's
	// accesses, in the order of their first use. Which ranges they are stands nowhere.
	Ranges  [][]byte
	Indexes []Index  // those that ranges go through, ascending by id
	Through []uint32 // of each range: the index, 0 for the relation itself; nil without Indexes
	// Logs prove the rows of streams, one for each different span of the plan, in the order of
	// their first use. Which spans they are stands nowhere.
	Logs  []logproof.Proof
	Names *Names // nil: the text names relations of the schema public alone
	// Views are the plain views in the text, and those in their queries, ascending by id.
	Views []Relation
	// Overloads are the functions of the catalog that calls in the text can mean, ascending by name.
	Overloads []Overloads
	// Blobs are the models and modules that are evaluated, ascending by hash.
	Blobs []*blob.Blob
	// Below are materialized views that those in Relations read, directly or not, ascending by id.
	// They prove how many failed rows are missing.
	Below []Relation
	// Failed is set only if one of those views has failed rows that its owner does not skip.
	Failed *FailedRows
	// Lineage has the rows from which the rows of the answer can be recomputed. It is usually nil.
	Lineage *LineageProof
	// Retention is set only if the file has batches of a stream from before an erasure.
	Retention *Retention
	// Rules is set from protocol version 4 on, unless the definitions are too large.
	Rules *RulesProof
	// Predecessors are the chains for which older batches of the lineage were signed, newest first.
	Predecessors []Predecessor
	// Keys says that ranges are narrowed by the first columns of a key also where the plan does not
	// read all of it: see access.Keyed. Files of older releases have the whole relation then.
	Keys bool
	// Paths says that the ranges are those of access.Extended. It excludes Keys and Lineage.
	Paths bool
	// Joined says that they are those of access.Joined. It requires Paths.
	Joined    bool
	Chain     comet.Chain
	Old       *Old      // nil: the chain ends at the header that has the app hash of the state
	Witnesses []Witness // ascending by key
}

// Relation carries the catalog entries of one relation.
type Relation struct {
	ID      uint32
	Catalog []byte // range proof over CatalogRange
}

// Witness is a cosignature of the final header by somebody outside the validator set: Ed25519
// over "weir/witness/1" and the header's hash.
type Witness struct {
	Key       [comet.KeySize]byte
	Signature [comet.SignatureSize]byte
}

// Build encodes an evidence file. It refuses what Decode would refuse.
func Build(e *Evidence) ([]byte, error) {
	b := append([]byte(magic), FormatVersion)
	if len(e.Indexes) > 0 {
		b[len(magic)] |= FormatIndexes
	}
	if len(e.Logs) > 0 {
		b[len(magic)] |= FormatLogs
	}
	if e.Names != nil {
		b[len(magic)] |= FormatNames
	}
	if len(e.Views) > 0 {
		b[len(magic)] |= FormatViews
	}
	if e.Chain.Long() {
		b[len(magic)] |= FormatLong
	}
	if e.Old != nil {
		b[len(magic)] |= FormatOld
	}
	if e.Keys {
		b[len(magic)] |= FormatKeys
	}
	if more := e.secondFormatByte(); more != 0 {
		b[len(magic)] |= FormatMore
		b = append(b, more)
	}
	if third := e.thirdFormatByte(); third != 0 {
		b = append(b, third)
	}
	b = wire.AppendShort(b, []byte(e.ChainID))
	b = append(b, e.GenesisHash[:]...)
	b = wire.AppendBlob(e.appendPredecessors(b), []byte(e.SQL))
	b = binary.BigEndian.AppendUint32(b, e.PlanCodec)
	b = binary.BigEndian.AppendUint32(b, uint32(e.Dialect)<<16|e.Functions)
	b = wire.AppendBlob(b, e.Plan)
	b = binary.BigEndian.AppendUint64(b, uint64(e.Height))
	b = wire.AppendBlob(b, e.Units)
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Relations)))
	for _, r := range e.Relations {
		b = wire.AppendBlob(binary.BigEndian.AppendUint32(b, r.ID), r.Catalog)
	}
	b, err := e.appendRanges(e.appendBlinded(b))
	if err != nil {
		return nil, err
	}
	b = e.appendBlobs(e.appendOverloads(appendViews(e.Names.append(e.appendLogs(b)), e.Views)))
	b = e.Rules.append(e.Retention.append(e.Lineage.append(appendViews(b, e.Below))))
	b = e.Chain.Append(e.Failed.append(b))
	if e.Old != nil {
		b = e.Old.append(comet.AppendHeader(b, &e.Old.Header))
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Witnesses)))
	for i := range e.Witnesses {
		b = append(append(b, e.Witnesses[i].Key[:]...), e.Witnesses[i].Signature[:]...)
	}
	if _, err := Decode(b); err != nil {
		return nil, err
	}
	return b, nil
}

func (e *Evidence) secondFormatByte() (more byte) {
	if len(e.Blobs) > 0 {
		more |= FormatBlobs >> 8
	}
	if len(e.Overloads) > 0 {
		more |= FormatFunctions >> 8
	}
	if e.Lineage != nil {
		more |= FormatLineage >> 8
	}
	if len(e.Below) > 0 {
		more |= FormatBelow >> 8
	}
	if e.Paths {
		more |= FormatPaths >> 8
	}
	if len(e.Blinded) > 0 {
		more |= FormatBlinded >> 8
	}
	if len(e.Predecessors) > 0 {
		more |= FormatPredecessors >> 8
	}
	if e.thirdFormatByte() != 0 {
		more |= FormatThird >> 8
	}
	return more
}

func (e *Evidence) thirdFormatByte() (third byte) {
	if e.Retention != nil {
		third |= FormatRetention >> 16
	}
	if e.Rules != nil {
		third |= FormatRules >> 16
	}
	if e.Failed != nil {
		third |= FormatFailed >> 16
	}
	if e.Joined {
		third |= FormatJoined >> 16
	}
	return third
}

// Decode reads an evidence file without judging what it shows. Byte strings alias b.
func Decode(b []byte) (*Evidence, error) {
	if len(b) > MaxFile {
		return nil, refusal.New(refusal.TooLarge, "the file has %d bytes, the limit is %d",
			len(b), MaxFile)
	}
	r := wire.NewReader(b)
	if string(r.Take(len(magic))) != magic {
		return nil, refusal.New(refusal.Malformed, "this is not a proof file")
	}
	format := decodeFormat(r)
	if r.Err() == nil && format&^formats != 0 {
		return nil, refusal.New(refusal.Version,
			"the file has format %d, which this program does not know: install a newer release", format)
	}
	e := &Evidence{Keys: format&FormatKeys != 0, Paths: format&FormatPaths != 0}
	if e.Paths && format&(FormatKeys|FormatLineage) != 0 {
		r.Fail(refusal.Malformed, "the format combines extended ranges with key prefixes or a lineage")
	}
	if e.Joined = format&FormatJoined != 0; e.Joined && !e.Paths {
		r.Fail(refusal.Malformed, "the format has constants across joins without extended ranges")
	}
	e.ChainID = string(r.Short(comet.MaxChainID, "the chain id"))
	copy(e.GenesisHash[:], r.Take(comet.HashSize))
	e.decodePredecessors(r, uint16(format))
	e.SQL = string(r.Blob(MaxSQL, "the SQL text"))
	if !utf8.ValidString(e.SQL) {
		r.Fail(refusal.Malformed, "the SQL text is not UTF-8")
	}
	e.PlanCodec, e.Dialect, e.Functions = r.U32(), Dialect(r.U16()), uint32(r.U16())
	e.Plan = r.Blob(MaxPlan, "the plan")
	if e.Height = r.I64(); e.Height <= 0 {
		r.Fail(refusal.Malformed, "the file names height %d", e.Height)
	}
	e.Units = r.Blob(MaxFile, "the proof of units")
	e.decodeRelations(r)
	e.decodeBlinded(r, uint16(format))
	e.decodeRanges(r, format&FormatIndexes != 0)
	e.decodeOptional(r, format)
	e.Chain = comet.DecodeChain(r)
	if r.Err() == nil && e.Chain.Long() != (format&FormatLong != 0) {
		r.Fail(refusal.Malformed, "the format does not say whether the file has long links")
	}
	if format&FormatOld != 0 {
		e.Old = &Old{Header: comet.DecodeHeader(r)}
		e.Old.Tree = decodeTree(r)
	}
	e.decodeWitnesses(r)
	if err := r.Done(); err != nil {
		return nil, err
	}
	return e, nil
}

// decodeOptional reads the sections between the ranges and the chain of trust.
func (e *Evidence) decodeOptional(r *wire.Reader, format uint32) {
	if format&FormatLogs != 0 {
		e.decodeLogs(r)
	}
	if format&FormatNames != 0 {
		e.Names = decodeNames(r)
	}
	if format&FormatViews != 0 {
		e.Views = decodeViews(r, MaxRelations)
	}
	if format&FormatFunctions != 0 {
		e.Overloads = decodeOverloads(r)
	}
	if format&FormatBlobs != 0 {
		e.Blobs = decodeBlobs(r)
	}
	if format&FormatBelow != 0 {
		e.Below = decodeViews(r, MaxBelow)
	}
	if format&FormatLineage != 0 {
		e.Lineage = decodeLineage(r)
	}
	if format&FormatRetention != 0 {
		e.Retention = decodeRetention(r)
	}
	if format&FormatRules != 0 {
		e.Rules = decodeRules(r)
	}
	if format&FormatFailed != 0 {
		e.Failed = decodeFailedRows(r)
	}
}

// decodeFormat reads up to three bytes of flags. The highest bit of each announces the next.
func decodeFormat(r *wire.Reader) uint32 {
	format := uint32(r.U8())
	for shift := 8; shift <= 16 && format>>(shift-1) != 0; shift += 8 {
		more := uint32(r.U8())
		if more == 0 {
			r.Fail(refusal.Malformed, "the %s byte of the format is 0",
				map[int]string{8: "second", 16: "third"}[shift])
		}
		format |= more << shift
	}
	return format
}

func (e *Evidence) decodeRelations(r *wire.Reader) {
	e.Relations = make([]Relation, r.Count(MaxRelations, minRelation, "relations"))
	for i := range e.Relations {
		e.Relations[i] = Relation{r.U32(), r.Blob(MaxFile, "a catalog proof")}
		if i > 0 && e.Relations[i].ID <= e.Relations[i-1].ID {
			r.Fail(refusal.Malformed, "the relations are not in order")
		}
	}
}

func (e *Evidence) decodeWitnesses(r *wire.Reader) {
	e.Witnesses = make([]Witness, r.Count(MaxWitnesses, witnessSize, "witnesses"))
	for i := range e.Witnesses {
		w := &e.Witnesses[i]
		copy(w.Key[:], r.Take(comet.KeySize))
		copy(w.Signature[:], r.Take(comet.SignatureSize))
		if i > 0 && string(w.Key[:]) <= string(e.Witnesses[i-1].Key[:]) {
			r.Fail(refusal.Malformed, "the witnesses are not in order")
		}
	}
}
