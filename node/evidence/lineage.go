package evidence

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"weir/app"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/node/memory"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Why is a request for the lineage of the rows that a query selects.
type Why struct {
	api.WhyOptions
	Snapshot *app.Snapshot
	Select   *sql.Select
	Text     string // from which Select was bound
	// Query evaluates a plan over the snapshot, within the node's limits for queries. The rows
	// must include the hidden columns.
	Query func(plan.Node) ([][]value.Datum, error)
	// MayRead returns an error unless the caller may read a relation.
	MayRead func(relation uint32) error
	// Memory, if set, is charged for the trace and its answer.
	Memory *memory.Account
}

// Traced is a lineage, with the record of the rows that were read to find it.
type Traced struct {
	Rows  []*lineage.Row
	graph *lineage.Graph
	src   *stateSource
}

// Trace finds the lineage. Its errors are like those of Of.
func (w *Why) Trace(ctx context.Context) (t *Traced, err error) {
	t = &Traced{src: &stateSource{
		ctx: ctx, snap: w.Snapshot, mayRead: w.MayRead, complete: w.Complete, memory: w.Memory,
		ranges: map[uint32][]lineage.Range{}, leaves: map[uint32]map[uint64]bool{},
	}}
	defer func() { err = t.clientError(err) }()
	q, err := lineage.Ask(w.Select.Plan, t.src)
	if err != nil {
		return t, err
	}
	if t.graph, err = lineage.Load(q.View.ID, t.src); err != nil {
		return t, err
	}
	t.graph.Link(w.Snapshot.Catalog.Blob)
	result, err := w.Query(q.Plan)
	if err != nil {
		return t, err
	}
	rows, err := q.Rows(result, t.src)
	if err == nil {
		t.Rows, err = t.graph.Trace(rows, t.src)
	}
	return t, err
}

// clientError converts an error of package lineage, and names the likely cause of a row that cannot
// be recomputed.
func (t *Traced) clientError(err error) error {
	e, ok := errors.AsType[*lineage.Error](err)
	if !ok {
		return err
	}
	out := &api.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
	if e.SQLState == lineage.StateDiffers {
		out.Hint = "A view keeps its results when rows of its inputs expire or are erased."
		if notices, err := t.notices(); err == nil {
			out.Hint = strings.Join(append([]string{out.Hint}, notices...), " ")
		}
	}
	return out
}

// notices describes the rows that are missing from the relations of the lineage.
func (t *Traced) notices() (out []string, err error) {
	all := &plan.UnionAll{}
	for _, def := range t.graph.Relations {
		all.Inputs = append(all.Inputs, &plan.Scan{Relation: def.ID})
		if def.Kind == catalog.History {
			table := t.src.snap.Catalog.ByID(def.Of)
			if table.Options.Get(catalog.OptionGap) == catalog.GapPruned || table.ErasedHeight() > 0 {
				out = append(out, fmt.Sprintf("%q has lost versions that may have been inputs.", def.Name))
			}
		}
	}
	list, err := t.src.snap.Notices(all)
	for _, n := range list {
		out = append(out, strings.TrimSpace(n.Message+". "+n.Hint))
	}
	return out, err
}

// Why answers a request for a lineage.
func (p *Prover) Why(ctx context.Context, w *Why) (out *api.Lineage, err error) {
	defer func() { err = lineageTooLarge(err) }()
	defer app.Recover(&err)
	t, err := w.Trace(ctx)
	if err != nil {
		return nil, err
	}
	headers := &Headers{Block: p.transactions}
	out, err = t.Format(w.Select.Settings, headers)
	if err != nil || !w.Proof {
		return out, err
	}
	proof, err := t.Prove(headers)
	if err != nil {
		return nil, err
	}
	out.Proof, err = p.prove(ctx, w.Snapshot, w.Select, w.Text, proof, nil)
	return out, err
}

func lineageTooLarge(err error) error {
	if !errors.Is(err, app.ErrProofTooLarge) && refusal.CodeOf(err) != refusal.TooLarge {
		return err
	}
	return &api.Error{
		SQLState: "54000", Message: fmt.Sprintf("the proof of the lineage is larger than the fixed "+
			"limit of %d MiB, or %d MiB after decompression",
			verify.MaxFile>>20, verify.MaxLineageBytes>>20),
		Hint: "It contains the entire batch of each input row, and if it is complete, all batches. " +
			"Select fewer rows.",
	}
}

// Format returns the lineage as the API sends it.
func (t *Traced) Format(settings value.Settings, headers *Headers) (out *api.Lineage, err error) {
	out = &api.Lineage{Height: t.src.snap.Height()}
	if out.Notices, err = t.notices(); err != nil {
		return nil, err
	}
	unknown, computed := 0, 0
	var last struct { // consecutive rows are usually in one batch
		stream     uint32
		first, end int64
		key        []byte
		unsigned   bool
	}
	out.Rows = verdict.FormatLineage(t.Rows, settings, func(r *lineage.Row) []byte {
		stream, offset := t.src.streamOf(r.Relation).ID, r.Vals[lineage.OffsetColumn(r.Relation)].I
		if err == nil && (stream != last.stream || offset < last.first || offset >= last.end) {
			_, lf, failed := leafAt(t.src.snap.Log(app.LogUnit(stream)), offset)
			if err = errors.Join(failed, context.Cause(t.src.ctx)); err != nil {
				return nil
			}
			last.stream, last.first = stream, int64(lf.FirstOffset)
			last.end = last.first + int64(lf.Rows)
			last.key, err = headers.signer(lf)
			last.unsigned = lf.Unsigned()
		}
		switch {
		case t.src.streamOf(r.Relation).Linked():
		case last.unsigned:
			computed++
		case last.key == nil:
			unknown++
		}
		return last.key
	})
	if computed > 0 {
		out.Notices = append(out.Notices, fmt.Sprintf("Routines inserted %d rows, so no producer has "+
			"signed them. A key that is shown is that of the caller.", computed))
	}
	if unknown > 0 {
		out.Notices = append(out.Notices, fmt.Sprintf("The signing keys of %d rows are unknown, because "+
			"this node no longer has their blocks. A stream created WITH (lineage = true) keeps them.",
			unknown))
	}
	return out, err
}

// mayHaveModels returns an error unless the caller may use the models that a view runs, because
// its proof contains them.
func (t *Traced) mayHaveModels(view *catalog.Relation) error {
	for _, h := range view.Options.Blobs() {
		var err error
		for _, f := range t.src.snap.Catalog.ModelsOf(h) {
			if err = t.src.mayRead(f.ID); err == nil {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Prove proves every row that the trace has read.
func (t *Traced) Prove(headers *Headers) (*verify.LineageProof, error) {
	snap, out := t.src.snap, &verify.LineageProof{}
	units := []app.Unit{app.CatalogUnit()}
	budget := &proofBudget{file: verify.MaxFile, unpacked: verify.MaxLineageBytes}
	for _, id := range verify.LineageRelations(t.graph) {
		err := t.src.mayRead(id) // batches reveal all rows of a stream, whichever of them a view reads
		if err != nil {
			return nil, err
		}
		r, def := verify.LineageRelation{ID: id}, snap.Catalog.ByID(id)
		if err := t.mayHaveModels(def); err != nil {
			return nil, err
		}
		lo, hi := verify.ViewRange(id)
		if r.Catalog, err = snap.Version.ProveRange(app.CatalogUnit(), lo, hi); err != nil {
			return nil, err
		}
		if def.Stored() {
			units = append(units, app.RowsUnitOf(def))
			r.Ranges, err = t.proveRanges(def, budget)
		} else if def.Kind == catalog.Stream {
			units = append(units, app.LogUnit(id))
			r.Batches, err = t.proveBatches(def, headers, budget)
		}
		if err != nil {
			return nil, err
		}
		out.Relations = append(out.Relations, r)
	}
	var err error
	out.Units, err = snap.Version.ProveUnits(units...)
	return out, err
}

// proofBudget is the number of bytes that a proof may still take.
type proofBudget struct{ file, unpacked int }

func (r *proofBudget) take(file, unpacked int) error {
	if r.file, r.unpacked = r.file-file, r.unpacked-unpacked; r.file < 0 || r.unpacked < 0 {
		return app.ErrProofTooLarge
	}
	return nil
}

func (t *Traced) proveRanges(def *catalog.Relation, budget *proofBudget) (
	out []verify.LineageRange, err error,
) {
	for _, r := range lineage.Union(t.src.ranges[def.ID]) {
		proof, err := t.src.snap.Version.ProveRange(app.RowsUnitOf(def), r.Lo, r.Hi)
		if err == nil {
			err = budget.take(len(proof), 0)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, verify.LineageRange{Lo: r.Lo, Hi: r.Hi, Proof: proof})
	}
	return out, nil
}

func (t *Traced) proveBatches(def *catalog.Relation, headers *Headers, budget *proofBudget) (
	out []verify.LineageBatch, err error,
) {
	log := t.src.snap.Log(app.LogUnit(def.ID))
	for _, at := range slices.Sorted(maps.Keys(t.src.leaves[def.ID])) {
		var b verify.LineageBatch
		run, err := log.ProveLeaves(at, 1)
		if err != nil {
			return nil, err
		}
		if b.Leaf, err = run.AppendBinary(nil); err != nil {
			return nil, err
		}
		if b.Payload, err = t.src.payload(log, def, at); err != nil {
			return nil, err
		}
		lf, err := readLeaf(log, at)
		if err != nil {
			return nil, err
		}
		if b.Header, err = headers.disclosable(lf); err != nil {
			return nil, err
		}
		err = budget.take(len(b.Leaf)+len(b.Payload)+len(b.Header), verify.UnpackedSize(b.Payload))
		if err != nil {
			return nil, err
		}
		out = append(out, b)
	}
	return out, nil
}
