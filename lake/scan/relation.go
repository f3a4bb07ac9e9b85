package scan

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"weir/app/logrows"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/row"
)

// State is the state after a block.
type State struct {
	Height  int64
	AppHash proof.Hash
}

// Relation is a table, a materialized view or a stream in a proven state.
type Relation struct {
	State
	Def      *catalog.Relation
	Status   *catalog.Status
	Schema   string
	Shape    *row.Shape
	Root     proof.Hash     // of its tree or log
	Log      proof.LogState // of a stream
	Erased   []Span         // of a stream, in order
	Genesis  []byte         // the hash of the network's genesis file
	Warnings []string       // about rows that a view lacks
	Proof    [][]byte       // the answers from which Replay obtains all of the above

	depth         int // of the first leaf of a tree
	firstRetained uint64
	stream        *logrows.Stream
	ask           func(context.Context, *ranges.Request) ([]byte, error)
}

// Name returns the qualified name.
func (r *Relation) Name() string { return r.Schema + "." + r.Def.Name }

// IsStream reports whether the rows are in a log and not in a tree.
func (r *Relation) IsStream() bool { return r.Def.Kind == catalog.Stream }

func reject(state, hint, format string, args ...any) error {
	return &api.Error{SQLState: state, Message: fmt.Sprintf(format, args...), Hint: hint}
}

func invalid(err error) error {
	return refusal.New(refusal.Proof, "the app hash does not prove the answer: %v", err)
}

// Open proves the relation with a name. A name without a schema is in public.
func Open(ctx context.Context, c *client.Client, name string, at State) (*Relation, error) {
	claimed, err := c.Relation(ctx, name)
	if err != nil {
		return nil, err
	}
	ask := func(ctx context.Context, q *ranges.Request) ([]byte, error) {
		return c.Ask(ctx, http.MethodPost, api.PathRanges, q.Append(nil))
	}
	r := &Relation{State: at}
	r.ask = func(ctx context.Context, q *ranges.Request) ([]byte, error) {
		b, err := ask(ctx, q)
		r.Proof = append(r.Proof, b)
		return b, err
	}
	if err := r.prove(ctx, claimed.ID); err != nil {
		return nil, err
	}
	r.ask = ask
	return r, r.proveMeant(ctx, name)
}

// CheckFresh refuses a relation whose link is stale, unless ctx comes from api.AllowStale.
func (r *Relation) CheckFresh(ctx context.Context) error {
	if stale := r.Status.Imports().Stale; stale != "" && r.Def.Kind != catalog.Errors &&
		!api.AllowsStale(ctx) {
		return reject(api.StateStale, "See weir_links.", "%q is stale at block %d: %s", r.Def.Name,
			r.Height, stale)
	}
	return nil
}

// Replay proves a relation offline, from the Proof of an earlier Open. The result reads no rows.
func Replay(id uint32, at State, answers [][]byte) (*Relation, error) {
	r := &Relation{State: at, Proof: answers}
	r.ask = func(context.Context, *ranges.Request) (b []byte, err error) {
		if len(answers) == 0 {
			return nil, refusal.New(refusal.Incomplete, "the definition is not proven completely")
		}
		b, answers = answers[0], answers[1:]
		return b, nil
	}
	err := r.prove(context.Background(), id)
	if err == nil && len(answers) > 0 {
		err = refusal.New(refusal.Malformed, "the proof has answers that it does not need")
	}
	return r, err
}

// request asks one question about a unit, and returns the answer with the unit's proven root.
func (r *Relation) request(ctx context.Context, q ranges.Request, u proof.Unit) (
	part *ranges.Part, root proof.Hash, err error,
) {
	q.Height = r.Height
	b, err := r.ask(ctx, &q)
	if err != nil {
		return nil, root, err
	}
	a, err := ranges.DecodeAnswer(b)
	if err != nil || len(a.Parts) != 1 || len(a.Further) > 0 {
		return nil, root, invalid(errors.New("it is malformed"))
	}
	switch part = &a.Parts[0]; part.Kind {
	case ranges.Gone:
		return nil, root, reject("22023", "Read a newer block, or ask a node that keeps more history.",
			"the node no longer has these rows of block %d: they have expired or were erased", r.Height)
	case ranges.Absent:
		err = proof.VerifyAbsent(part.Proof, r.AppHash, u)
	default:
		var roots *proof.Units
		if roots, err = proof.DecodeUnits(a.Units); err == nil {
			root, err = roots.Root(r.AppHash, u)
		}
	}
	if err != nil {
		return nil, root, invalid(err)
	}
	return part, root, nil
}

// system returns all entries in a range of a system unit.
func (r *Relation) system(ctx context.Context, kind byte, lo, hi []byte) ([]proof.Entry, error) {
	var all []proof.Entry
	for !slices.Equal(lo, hi) {
		p, err := r.tree(ctx, ranges.Tree{Unit: units.System(kind), Lo: lo, Hi: hi})
		if err != nil {
			return nil, err
		}
		all, lo = append(all, p.Entries...), p.End
	}
	return all, nil
}

func (r *Relation) definition(ctx context.Context, id uint32) (
	*catalog.Relation, *catalog.Status, error,
) {
	lo, hi := units.CatalogRange(id)
	leaves, err := r.system(ctx, units.KindCatalog, lo, hi)
	if err != nil {
		return nil, nil, err
	}
	if len(leaves) != 2 {
		return nil, nil, reject("42P01", "", "the relation does not exist at block %d", r.Height)
	}
	def, err := catalog.DecodeDefinition(leaves[0].Value)
	if err != nil {
		return nil, nil, refusal.New(refusal.Version, "upgrade weir to read this definition: %v", err)
	}
	status, err := catalog.DecodeStatus(leaves[1].Value)
	return def, status, err
}

// prove fills in r. docs/spec/export.md specifies the order of its questions.
func (r *Relation) prove(ctx context.Context, id uint32) (err error) {
	if catalog.Succeeds(id) != id { // it has the name of the relation that it will replace
		return reject("55000", "", "relation %d belongs to a replacement that is in progress", id)
	}
	if r.Def, r.Status, err = r.definition(ctx, id); err != nil {
		return err
	}
	status := r.Status
	if r.Def.Kind == catalog.Errors { // it is only as complete as its view
		if _, status, err = r.definition(ctx, r.Def.Of); err != nil {
			return err
		}
	}
	const useView = "Create a materialized view that selects from it, and use that."
	switch def := r.Def; {
	case def.Static() || !def.Stored() && !r.IsStream():
		return reject("0A000", useView, "%q is not a table, a stream or a materialized view", def.Name)
	case def.Corrected():
		return reject("0A000", useView, "the log of %q includes the rows that were corrected", def.Name)
	case status.State != catalog.Live || status.Loading:
		return reject("55000", "Try again when it is live.",
			"%q is being filled or is suspended at block %d", def.Name, r.Height)
	}
	if r.Shape, err = row.NewShape(r.Def.Growth()); err != nil {
		return err
	}
	if err := r.proveNames(ctx); err != nil {
		return err
	}
	if r.IsStream() {
		return r.proveLog(ctx)
	}
	p, err := r.Range(ctx, MinKey, MinKey)
	if err != nil {
		return err
	}
	r.Root, r.depth = p.root, p.Nodes()[0].Depth
	return r.proveFailures(ctx)
}

// proveNames proves the network and the schema.
func (r *Relation) proveNames(ctx context.Context) error {
	genesis, err := r.system(ctx, units.KindMeta, units.MetaGenesis, Successor(units.MetaGenesis))
	if err != nil {
		return err
	}
	for _, e := range genesis {
		r.Genesis = e.Value
	}
	if r.Def.Schema == catalog.Public {
		r.Schema = catalog.PublicName
		return nil
	}
	key := units.CatalogKey(r.Def.Schema, catalog.LeafSchema)
	leaves, err := r.system(ctx, units.KindCatalog, key, Successor(key))
	for _, e := range leaves {
		schema, err := catalog.DecodeSchema(e.Value)
		if err != nil {
			return err
		}
		r.Schema = schema.Name
	}
	return err
}

// proveFailures proves which rows a view and the views below it have left out.
func (r *Relation) proveFailures(ctx context.Context) error {
	defs := map[uint32]*catalog.Relation{r.Def.ID: r.Def}
	counts := map[uint32]uint64{r.Def.ID: r.Status.ErrorCount}
	unreadable := r.Status.Rows == catalog.Unreadable
	if r.Status.Late {
		r.Warnings = append(r.Warnings, r.Def.LateRowsWarning())
	}
	for queue := r.Def.InputViews(); len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; defs[id] == nil {
			def, status, err := r.definition(ctx, id)
			if err != nil {
				return err
			}
			if status.Late {
				r.Warnings = append(r.Warnings, def.LateRowsWarning())
			}
			defs[id], counts[id] = def, status.FailedRowsFor(def, unreadable)
			queue = append(queue, def.InputViews()...)
		}
	}
	lookup := func(id uint32) (*catalog.Relation, uint64) { return defs[id], counts[id] }
	for _, f := range catalog.Failures([]uint32{r.Def.ID}, lookup) {
		if f.Refused(unreadable) {
			return reject("55000", f.Remedies(""), "%s", f.Message())
		}
		r.Warnings = append(r.Warnings, f.Message())
	}
	if len(r.Status.CompleteFrom) > 0 {
		r.Warnings = append(r.Warnings, "the view was computed from inputs with expired or erased rows")
	}
	return nil
}

// proveLog proves the length and the erasures of a stream.
func (r *Relation) proveLog(ctx context.Context) (err error) {
	if r.stream, err = logrows.New(r.Def); err != nil {
		return err
	}
	end, err := r.Batches(ctx, Span{math.MaxInt64 - 1, math.MaxInt64})
	if err != nil {
		return err
	}
	r.Log = proof.LogState{Size: end.Leaves.Size, Next: end.Leaves.Next, MTH: proof.EmptyLogHash()}
	if r.Log.Size > 0 {
		r.Log.MTH = end.Leaves.Path[0]
	}
	r.Root = r.Log.Root()
	return r.proveRetention(ctx)
}

// proveRetention proves the first log segment and the erasures of a stream. Status.CompleteFrom
// cannot replace the former, because an erasure raises it too.
func (r *Relation) proveRetention(ctx context.Context) error {
	id := r.Def.ID
	oldest, err := r.tree(ctx, ranges.Tree{
		Unit: units.System(units.KindRetention), Most: 1,
		Lo: units.SegmentKey(id, 0), Hi: units.SegmentKey(id, math.MaxUint64),
	})
	if err != nil {
		return err
	}
	erasures, err := r.system(ctx, units.KindRetention, units.ErasureKey(id, 0),
		units.ErasureKey(id, math.MaxUint64))
	if err != nil {
		return err
	}
	r.firstRetained = r.Log.Next
	return sysunits.ReadRetention(entryList(slices.Concat(oldest.Entries, erasures)),
		func(_ uint32, s *sysunits.Segment, e *sysunits.Erased) error {
			if s != nil {
				r.firstRetained = min(r.firstRetained, s.Offset)
			} else {
				r.Erased = append(r.Erased, Span{int64(e.Offset), int64(e.Last)})
			}
			return nil
		})
}

// entryList is an sysunits.Scanner whose entries are all within the bounds.
type entryList []proof.Entry

func (l entryList) Scan(_, _ []byte, visit func(key, value []byte) bool) {
	for _, e := range l {
		if !visit(e.Key, e.Value) {
			return
		}
	}
}
