package verify

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sort"

	"weir/app/leaf"
	"weir/app/logrows"
	names "weir/app/units"
	"weir/app/zstd"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// Lineage is what a file proves about the inputs of its answer.
type Lineage struct {
	// Rows are the rows of the view that the query selects. Each of them, and each row of a view
	// among their inputs, was recomputed from its inputs.
	Rows []*lineage.Row
	// Views has the decoded plans of the view and of all views that it depends on.
	Views []lineage.View
	// Inputs are the relations that those views read, in ascending order of ids.
	Inputs []*Input
}

// Input describes how much a file proves of a relation.
type Input struct {
	Def *catalog.Relation
	// Read is set if the recomputation asked for rows of the relation. Partial is set if the file
	// does not prove that it has all rows that were asked for.
	Read, Partial bool
	KeptFrom      uint64 // the first offset of a stream that has not expired
	// Batches is the number of batches of a stream in the file. Signed counts those whose signatures
	// were verified, and Unsigned those that were imported or written by routines. The file lacks the
	// transaction headers of the others.
	Batches, Signed, Unsigned int

	ranges  []provenRange
	batches []provenBatch
	next    int64 // the offset after the last row of a stream
}

type provenRange struct {
	lineage.Range
	rows []provenRow
}

type provenRow struct {
	key []byte
	oracle.Row
}

type provenBatch struct {
	index   uint64 // of the leaf in its log
	leaf    *leaf.Leaf
	payload []byte // decoded for each read, because its rows may be far larger
	key     []byte // nil if neither the leaf nor a header has it
}

func (b *provenBatch) end() int64 { return int64(b.leaf.FirstOffset) + int64(b.leaf.Rows) }

// SigningKey returns the key that signed a row of a stream, or nil if the file does not have it.
func (l *Lineage) SigningKey(r *lineage.Row) []byte {
	stream := l.logOf(r.Relation)
	offset := r.Vals[lineage.OffsetColumn(r.Relation)].I
	return stream.batches[stream.batchAfter(offset)].key
}

// batchAfter returns the index of the first batch that ends after an offset.
func (in *Input) batchAfter(offset int64) int {
	return sort.Search(len(in.batches), func(i int) bool { return in.batches[i].end() > offset })
}

func (l *Lineage) input(id uint32) *Input {
	if i := slices.IndexFunc(l.Inputs, func(in *Input) bool { return in.Def.ID == id }); i >= 0 {
		return l.Inputs[i]
	}
	return nil
}

// logOf returns the input that holds the rows of a relation, which for late or on-time rows is
// their stream.
func (l *Lineage) logOf(def *catalog.Relation) *Input {
	if beside(def) {
		return l.input(def.Of)
	}
	return l.input(def.ID)
}

// lineage proves the rows of the lineage, and recomputes the rows that the query selects from them.
func (e *Evidence) lineage(
	appHash proof.Hash, query plan.Node, rows map[uint32][]oracle.Row, m *memory,
) (*Lineage, error) {
	l, err := e.lineageInputs(appHash)
	if err != nil {
		return nil, err
	}
	src := provenSource{l, m}
	q, err := lineage.Ask(query, src)
	if err != nil {
		return nil, lineageRefusal(refusal.Plan, err)
	}
	g, err := lineage.Load(q.View.ID, src)
	if err != nil {
		return nil, lineageRefusal(refusal.Plan, err)
	}
	for _, v := range g.Views {
		if err := e.requireBlobs(v.Plan); err != nil {
			return nil, err
		}
	}
	g.Link(e.blob)
	given := make([]uint32, len(l.Inputs))
	for i, in := range l.Inputs {
		given[i] = in.Def.ID
	}
	if wanted := LineageRelations(g); !slices.Equal(wanted, given) {
		return nil, refusal.New(refusal.Catalog,
			"the view depends on relations %d, but the lineage proves %d", wanted, given)
	}
	result, _ := oracle.Query(q.Plan, m.input(rows)) // the answer has shown that none fails
	asked, err := q.Rows(result, src)
	if err == nil {
		l.Rows, err = g.Trace(asked, src)
	}
	if err != nil {
		return nil, lineageRefusal(refusal.Evaluation, err)
	}
	l.Views = g.Views
	l.Inputs = slices.DeleteFunc(l.Inputs, func(in *Input) bool { return in.Def.ID == q.View.ID })
	return l, nil
}

func lineageRefusal(code refusal.Code, err error) error {
	if refusal.CodeOf(err) != 0 {
		return err
	}
	return refusal.New(code, "the lineage does not hold: %v", err)
}

// LineageRelations returns the relations that the lineage of a view must prove, in ascending order:
// those of its graph, and the streams in whose logs they lie.
func LineageRelations(g *lineage.Graph) (ids []uint32) {
	for _, def := range g.Relations {
		if ids = append(ids, def.ID); beside(def) {
			ids = append(ids, def.Of)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// lineageInputs proves the definitions and the rows of the relations of the lineage.
func (e *Evidence) lineageInputs(appHash proof.Hash) (*Lineage, error) {
	units, err := proof.DecodeUnits(e.Lineage.Units)
	var root proof.Hash
	if err == nil {
		root, err = units.TreeRoot(appHash, CatalogUnit())
	}
	if err != nil {
		return nil, refusal.New(refusal.Proof, "the catalog of the lineage is not proven: %v", err)
	}
	l, budget := &Lineage{}, MaxLineageBytes
	for i := range e.Lineage.Relations {
		r := &e.Lineage.Relations[i]
		in, err := r.definition(root)
		if err != nil {
			return nil, err
		}
		var rows proof.Hash
		switch {
		case in.Def.Stored() && len(r.Batches) == 0:
			if rows, err = units.TreeRoot(appHash, names.RowsOf(in.Def)); err == nil {
				err = in.proveRanges(r.Ranges, rows)
			}
		case in.Def.Kind == catalog.Stream && len(r.Ranges) == 0:
			if rows, err = units.LogRoot(appHash, LogUnit(r.ID)); err == nil {
				err = e.proveBatches(in, r.Batches, rows, &budget)
			}
			if rows == (proof.LogState{MTH: proof.EmptyLogHash()}).Root() {
				in.next = 0 // there is no batch that could show it
			}
		case len(r.Ranges)+len(r.Batches) > 0:
			err = errors.New("they are of the wrong kind")
		}
		if refusal.CodeOf(err) != 0 {
			return nil, err
		} else if err != nil {
			return nil, refusal.New(refusal.Proof, "the input rows from %q are not proven: %v",
				in.Def.Name, err)
		}
		l.Inputs = append(l.Inputs, in)
	}
	return l, nil
}

// definition proves the definition and status of a relation, and the plan of a view.
func (r *LineageRelation) definition(root proof.Hash) (*Input, error) {
	lo, hi := ViewRange(r.ID)
	leaves, err := proveRange(r.Catalog, root, lo, hi)
	if err != nil {
		return nil, refusal.New(refusal.Catalog, "relation %d is not proven: %v", r.ID, err)
	}
	if len(leaves) < 2 {
		return nil, refusal.New(refusal.Catalog, "relation %d does not exist", r.ID)
	}
	def, err := catalog.DecodeDefinition(leaves[0].Value)
	if err != nil || def.ID != r.ID || def.Kind == catalog.View && len(leaves) != 3 {
		return nil, refusal.New(refusal.Catalog, "relation %d: invalid definition", r.ID)
	}
	status, err := catalog.DecodeStatus(leaves[1].Value)
	if err != nil || status.State != catalog.Live || status.Loading {
		return nil, refusal.New(refusal.State, "relation %d %q is not live", r.ID, def.Name)
	}
	in := &Input{Def: def, next: -1}
	if def.Kind == catalog.View {
		def.Plan = leaves[2].Value
	} else if def.Kind == catalog.Stream && len(status.CompleteFrom) > 0 {
		in.KeptFrom = status.CompleteFrom[0]
	}
	return in, nil
}

func (in *Input) proveRanges(ranges []LineageRange, root proof.Hash) error {
	decode, err := EntryDecoder(in.Def)
	if err != nil {
		return err
	}
	for _, r := range ranges {
		entries, err := proveRange(r.Proof, root, r.Lo, r.Hi)
		if err != nil {
			return err
		}
		proven := provenRange{Range: lineage.Range{Lo: r.Lo, Hi: r.Hi}}
		for _, en := range entries {
			weight, vals, err := decode(en.Value)
			if err != nil {
				return err
			}
			row := oracle.Row{Vals: vals, Weight: int64(weight)}
			proven.rows = append(proven.rows, provenRow{en.Key, row})
		}
		in.ranges = append(in.ranges, proven)
	}
	return nil
}

// proveBatches verifies batches of a stream and their signatures. It subtracts their size from
// budget.
func (e *Evidence) proveBatches(
	in *Input, batches []LineageBatch, root proof.Hash, budget *int,
) error {
	for _, b := range batches {
		if *budget -= UnpackedSize(b.Payload); *budget < 0 {
			return refusal.New(refusal.TooLarge, "the batches of the lineage unpack to more than %d bytes",
				MaxLineageBytes)
		}
		p, err := in.proveBatch(&b, root)
		if err != nil {
			return err
		}
		if p.key = p.leaf.Signer; len(b.Header) == 0 {
			b.Header = p.leaf.Header
		}
		if p.leaf.Unsigned() {
			in.Unsigned++
		}
		if in.Batches++; len(b.Header) > 0 {
			key, err := e.signer(b.Header, p.leaf)
			if err != nil {
				return refusal.New(refusal.Signature, "the batch at offset %d of %q: %v",
					p.leaf.FirstOffset, in.Def.Name, err)
			}
			p.key = key[:]
			in.Signed++
		}
		in.batches = append(in.batches, p)
	}
	return nil
}

// UnpackedSize is what a payload counts towards MaxLineageBytes.
func UnpackedSize(payload []byte) int { return max(len(payload), zstd.Length(payload)) }

func (in *Input) proveBatch(b *LineageBatch, root proof.Hash) (p provenBatch, err error) {
	run, err := proof.DecodeLeaves(b.Leaf)
	if err == nil {
		err = run.Verify(root)
	}
	if err != nil {
		return p, err
	}
	if len(run.Run) != 1 {
		return p, fmt.Errorf("the proof of a batch has %d leaves", len(run.Run))
	}
	if p.leaf, err = leaf.Decode(run.Run[0]); err != nil {
		return p, err
	}
	if p.leaf.Relation != in.Def.ID || p.leaf.Rows == 0 ||
		in.batchAfter(int64(p.leaf.FirstOffset)) < len(in.batches) {
		return p, fmt.Errorf("batch %d is empty or out of place", run.First)
	}
	if sha256.Sum256(b.Payload) != p.leaf.PayloadHash {
		return p, fmt.Errorf("the payload of batch %d does not match its hash", run.First)
	}
	p.index, p.payload, in.next = run.First, b.Payload, int64(run.Next)
	return p, nil
}

// provenSource is the lineage.Source over the rows of a file. It records where they may be partial.
type provenSource struct {
	*Lineage
	memory *memory
}

// Relation implements lineage.Source.
func (s provenSource) Relation(id uint32) (*catalog.Relation, error) {
	if in := s.input(id); in != nil {
		return in.Def, nil
	}
	return nil, refusal.New(refusal.Catalog, "the lineage lacks relation %d", id)
}

// Interrupted implements lineage.Source.
func (provenSource) Interrupted() error { return nil }

// Hold implements lineage.Accountant. It panics, because an error would count against the file.
func (s provenSource) Hold(bytes int64) error {
	if err := s.memory.watch(bytes); err != nil {
		panic(oracle.Interrupted{Err: err})
	}
	return nil
}

// Read implements lineage.Source.
func (s provenSource) Read(r *lineage.Read, visit func([]value.Datum, int64) error) error {
	in := s.logOf(r.Def)
	if in.Read = true; r.Def.Log() {
		return in.readLog(r, visit)
	}
	wanted, _ := r.Ranges()
	for _, want := range wanted {
		at := sort.Search(len(in.ranges), func(i int) bool {
			return bytes.Compare(in.ranges[i].Hi, want.Lo) > 0
		})
		in.Partial = in.Partial || at == len(in.ranges) ||
			bytes.Compare(in.ranges[at].Lo, want.Lo) > 0 || bytes.Compare(in.ranges[at].Hi, want.Hi) < 0
		for ; at < len(in.ranges) && bytes.Compare(in.ranges[at].Lo, want.Hi) < 0; at++ {
			rows := in.ranges[at].rows
			i := sort.Search(len(rows), func(i int) bool { return bytes.Compare(rows[i].key, want.Lo) >= 0 })
			for ; i < len(rows) && bytes.Compare(rows[i].key, want.Hi) < 0; i++ {
				if !r.Matches(rows[i].Vals) {
					continue
				}
				if err := visit(rows[i].Vals, rows[i].Weight); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (in *Input) readLog(r *lineage.Read, visit func([]value.Datum, int64) error) error {
	stream, err := logrows.New(in.Def)
	if err != nil {
		return err
	}
	at, kind := r.Offsets(), r.Def.Shown()
	in.Partial = in.Partial || !in.covers(at)
	for _, b := range in.batches[in.batchAfter(at.From):] {
		if int64(b.leaf.FirstOffset) > at.To {
			break
		}
		cols, n, err := stream.Decode(b.leaf.Schema, b.payload, int(b.leaf.Rows))
		if err != nil || n != int(b.leaf.Rows) {
			return refusal.New(refusal.Row, "the batch at offset %d of %q does not decode",
				b.leaf.FirstOffset, in.Def.Name)
		}
		rows := stream.Rows(cols, b.leaf, kind, logrows.Select(b.leaf, kind, -1, n))
		for _, i := range r.Select(rows, nil) {
			if err := visit(rows.Row(int(i)), 1); err != nil {
				return err
			}
		}
	}
	return nil
}

// covers reports whether the file has every batch of a stream with offsets in an interval.
func (in *Input) covers(at access.Interval) bool {
	from := at.From
	for _, b := range in.batches[in.batchAfter(from):] {
		if int64(b.leaf.FirstOffset) > from {
			break
		}
		from = b.end()
	}
	return from > at.To || in.next >= 0 && from >= in.next
}
