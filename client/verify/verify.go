package verify

import (
	"bytes"
	"errors"
	"math"
	"slices"

	names "weir/app/units"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Verify checks an evidence file and returns the answer that it proves. Every error but that of
// Options.Watch is a *refusal.Error; a panic is one too.
func Verify(file []byte, root comet.Root, opts Options) (rep *Report, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case oracle.Interrupted:
			rep, err = nil, p.Err
		default:
			rep, err = nil, refusal.New(refusal.Panic, "the verifier failed on this file: %v", p)
		}
	}()
	e, err := Decode(file)
	if err != nil {
		return nil, err
	}
	rep = &Report{SQL: e.SQL, ChainID: e.ChainID, Root: root.String(), Height: e.Height}
	rep.Dialect, rep.Blinded, rep.batches = e.Dialect, e.Blinded, map[uint32][]usedBatch{}
	appHash, err := e.header(&root, &opts, rep)
	if err != nil {
		return nil, err
	}
	node, scans, err := e.plan()
	if err != nil {
		return nil, err
	}
	l := &ledger{
		memory: memory{opts: &opts}, units: e.Units, appHash: appHash, views: map[uint32]provenView{},
		roots: map[uint32]proof.Hash{}, indexRoots: map[uint32]proof.Hash{},
	}
	if err := e.proveCatalog(l, node, scans, rep); err != nil {
		return nil, err
	}
	rows, err := e.rows(l, node, rep)
	if err != nil {
		return nil, err
	}
	if err := e.logRows(l, access.Spans(node), rep, rows); err != nil {
		return nil, err
	}
	if check := opts.check(); check != nil {
		if err := check(rep, e.Plan); err != nil {
			return nil, refusal.New(refusal.SQL, "the SQL text does not match what is proven: %v", err)
		}
		rep.SQLChecked = true
	}
	if err := opts.Demand.Check(rep.Rules); err != nil { // the text says what the query reads itself
		return nil, err
	}
	// The proven state holds until the time of the next header.
	answer, err := evaluate(node, l.input(rows), rep.HeaderTime.UnixMicro()-1)
	if err != nil {
		return nil, refusal.New(refusal.Evaluation, "the query fails on the proven rows: %v", err)
	}
	rep.Answer = *answer
	if e.Lineage != nil {
		if rep.Lineage, err = e.lineage(appHash, node, rows, &l.memory); err != nil {
			return nil, err
		}
	}
	if err := e.retention(appHash, rep); err != nil {
		return nil, err
	}
	if err := e.reportBlobs(l, node, rep); err != nil {
		return nil, err
	}
	return rep, nil
}

// proveCatalog proves all that the file takes from the catalog.
func (e *Evidence) proveCatalog(l *ledger, query plan.Node, scans []*plan.Scan, rep *Report) error {
	if err := e.definitions(l, scans, rep); err != nil {
		return err
	}
	if err := e.failures(l, query, rep); err != nil {
		return err
	}
	for _, prove := range []func(*ledger, *Report) error{
		e.views, e.overloads, e.names, e.indexes, e.rules,
	} {
		if err := prove(l, rep); err != nil {
			return err
		}
	}
	return checkScans(scans, rep.Relations)
}

// header verifies the chain of trust and returns the app hash.
func (e *Evidence) header(root *comet.Root, opts *Options, rep *Report) (h proof.Hash, err error) {
	top, own := &e.Chain.Final.Header, e.StateHeader()
	for _, id := range []string{top.ChainID, own.ChainID} { // either header may be the trusted one
		if e.ChainID != id {
			return h, refusal.New(refusal.Chain, "the file is from chain %q, but its header is from %q",
				e.ChainID, id)
		}
	}
	if err := e.verifyChain(root, opts, rep); err != nil {
		return h, err
	}
	if own.Height-1 != e.Height || len(own.AppHash) != len(h) {
		return h, refusal.New(refusal.Height, "header %d does not have the app hash of height %d",
			own.Height, e.Height)
	}
	rep.HeaderHash, rep.HeaderTime, rep.Protocol = own.Hash(), headerTime(own.Time), own.VersionApp
	rep.Genesis, rep.now, rep.long = e.GenesisHash, opts.Now, e.Chain.Long()
	if err := opts.checkAge(rep.HeaderTime); err != nil {
		return h, err
	}
	for i := range e.Witnesses {
		w := &e.Witnesses[i]
		if !comet.VerifySignature(&w.Key, WitnessMessage(rep.HeaderHash), &w.Signature) {
			return h, refusal.New(refusal.Signature, "witness %d did not sign this header", i)
		}
		rep.Witnesses = append(rep.Witnesses, w.Key)
	}
	return proof.Hash(own.AppHash), nil
}

// WitnessMessage returns what a witness of a header signs.
func WitnessMessage(header comet.Hash) []byte {
	return append([]byte("weir/witness/1"), header[:]...)
}

// plan decodes the plan and finds its scans.
func (e *Evidence) plan() (plan.Node, []*plan.Scan, error) {
	if e.PlanCodec < plan.CodecVersion || e.PlanCodec > plan.NewestCodec || e.Functions != Functions {
		return nil, nil, refusal.New(refusal.Version,
			"the plan has codec %d and functions %d, but this program knows only up to %d and %d",
			e.PlanCodec, e.Functions, plan.NewestCodec, Functions)
	}
	if e.Dialect > NewestDialect {
		return nil, nil, refusal.New(refusal.Version,
			"the query is in SQL dialect %d, but this program knows only up to %d: install a newer release",
			e.Dialect, NewestDialect)
	}
	var n plan.Node
	var err error
	meter := cost.New(cost.MaxWork) // a node has paid more than this to make the plan
	if over := meter.Run(func() { n, err = plan.DecodeIf(e.Plan, meter.PayCheck) }); over != nil {
		err = over
	}
	if err == nil && uint32(e.Plan[0]) != e.PlanCodec {
		err = errors.New("its codec is not the one that the file names")
	}
	if err != nil {
		return nil, nil, refusal.New(refusal.Plan, "invalid plan: %v", err)
	}
	if err := e.requireBlobs(n); err != nil {
		return nil, nil, err
	}
	plan.Link(n, e.blob)
	scans, err := scansOf(nil, n)
	return n, scans, err
}

// scansOf collects the scans of a plan that evidence can carry.
func scansOf(out []*plan.Scan, n plan.Node) ([]*plan.Scan, error) {
	switch n := n.(type) {
	case *plan.Scan:
		return append(out, n), nil
	case *plan.EmitOnClose:
		return nil, refusal.New(refusal.Plan, "a query with EMIT ON WINDOW CLOSE cannot be proven")
	}
	var err error
	for _, c := range n.Children() {
		if out, err = scansOf(out, c); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// ledger finds unit roots under one app hash.
type ledger struct {
	memory
	units   []byte
	appHash proof.Hash
	proven  *proof.Units
	catalog proof.Hash

	roots, indexRoots map[uint32]proof.Hash // of stored relations and logs, of indexes
	views             map[uint32]provenView
}

// definitions proves the definition and the status of exactly the scanned relations, and of the
// streams that they belong to.
func (e *Evidence) definitions(l *ledger, scans []*plan.Scan, rep *Report) error {
	var err error
	if l.proven, err = proof.DecodeUnits(l.units); err != nil {
		return refusal.New(refusal.Proof, "the proof of units does not decode: %v", err)
	}
	if l.catalog, err = l.proven.TreeRoot(l.appHash, CatalogUnit()); err != nil {
		return refusal.New(refusal.Proof, "the catalog is not proven: %v", err)
	}
	given := make([]uint32, len(e.Relations))
	for i := range e.Relations {
		given[i] = e.Relations[i].ID
		if err := e.definition(l, &e.Relations[i], rep); err != nil {
			return err
		}
	}
	var wanted []uint32
	for _, s := range scans {
		wanted = append(wanted, s.Relation)
		if i := slices.Index(given, s.Relation); i >= 0 {
			// The text may name a table where the plan reads its history.
			if def := rep.Relations[i]; beside(def) ||
				def.Kind == catalog.History && slices.Contains(given, def.Of) {
				wanted = append(wanted, def.Of)
			}
		}
	}
	slices.Sort(wanted)
	if wanted = slices.Compact(wanted); !slices.Equal(wanted, given) {
		return refusal.New(refusal.Catalog, "the query reads relations %d, but the file proves %d",
			wanted, given)
	}
	return nil
}

// beside reports whether the rows of a relation lie in the log of another, a stream.
func beside(def *catalog.Relation) bool { return def.Log() && def.Kind != catalog.Stream }

// definition proves one relation, and the root of its rows.
func (e *Evidence) definition(l *ledger, r *Relation, rep *Report) error {
	def, status, err := r.leaves(l.catalog)
	if err != nil {
		return err
	}
	switch {
	case catalog.Succeeds(r.ID) != r.ID: // it has the name of the relation that it will replace
		err = errors.New("it belongs to a replacement that is in progress")
	case e.Blinds(r.ID) && def.Blinding() == 0:
		err = errors.New("it has no blinded tree")
	case def.Stored():
		l.roots[r.ID], err = l.proven.TreeRoot(l.appHash, e.RowsUnit(def))
	case def.Kind == catalog.Stream:
		l.roots[r.ID], err = l.proven.LogRoot(l.appHash, LogUnit(r.ID))
	}
	if err != nil {
		return refusal.New(refusal.Proof, "relation %d is not proven: %v", r.ID, err)
	}
	if status.State != catalog.Live || status.Loading {
		return refusal.New(refusal.State, "relation %d %q had no complete answer at height %d",
			def.ID, def.Name, e.Height)
	}
	rep.Relations = append(rep.Relations, def)
	if def.Kind == catalog.View {
		l.views[def.ID] = provenView{def, *status}
	}
	rep.Imports.Merge(status.Imports())
	if len(status.CompleteFrom) > 0 {
		rep.Partial = append(rep.Partial, Partial{
			ID: def.ID, Name: def.Name, Inputs: def.Inputs, From: status.CompleteFrom,
		})
	}
	return nil
}

// leaves proves and decodes a relation's catalog entries.
func (r *Relation) leaves(root proof.Hash) (*catalog.Relation, *catalog.Status, error) {
	lo, hi := CatalogRange(r.ID)
	rows, err := proveRange(r.Catalog, root, lo, hi)
	if err != nil {
		return nil, nil, refusal.New(refusal.Catalog,
			"relation %d: the catalog entries are not proven: %v", r.ID, err)
	}
	if len(rows) != 2 || !bytes.Equal(rows[0].Key, lo) ||
		!bytes.Equal(rows[1].Key, names.CatalogKey(r.ID, catalog.LeafStatus)) {
		return nil, nil, refusal.New(refusal.Catalog, "relation %d does not exist", r.ID)
	}
	def, err := catalog.DecodeDefinition(rows[0].Value)
	if err != nil || def.ID != r.ID {
		return nil, nil, refusal.New(refusal.Catalog, "relation %d: invalid definition", r.ID)
	}
	status, err := catalog.DecodeStatus(rows[1].Value)
	if err != nil {
		return nil, nil, refusal.New(refusal.Catalog, "relation %d: invalid status", r.ID)
	}
	return def, status, nil
}

// proveRange decodes and verifies a range proof.
func proveRange(b []byte, root proof.Hash, lo, hi []byte) ([]proof.Entry, error) {
	p, err := proof.DecodeRange(b)
	if err != nil {
		return nil, err
	}
	return p.Verify(root, lo, hi)
}

// byID returns a definition; the caller has proven that it is there.
func byID(defs []*catalog.Relation, id uint32) *catalog.Relation {
	i := slices.IndexFunc(defs, func(d *catalog.Relation) bool { return d.ID == id })
	return defs[i]
}

// checkScans refuses a plan whose scans say anything else of a relation than its definition:
// the verifier takes column names, types and the key from there.
func checkScans(scans []*plan.Scan, defs []*catalog.Relation) error {
	for _, s := range scans {
		if def := byID(defs, s.Relation); !fits(s, def) {
			return refusal.New(refusal.Plan, "the plan does not fit the definition of relation %d %q",
				def.ID, def.Name)
		}
	}
	return nil
}

func fits(s *plan.Scan, def *catalog.Relation) bool {
	space, key := def.RowSpace(), def.Key
	if def.Events() {
		key = []int{len(def.Columns) + catalog.HiddenOffset}
	}
	if s.Stored != def.Stored() || s.Version != def.Version || len(s.Columns) != len(s.Fields) ||
		s.Name != "" && s.Name != def.Name || s.AppendOnly != def.AppendOnly ||
		len(s.Key) > len(key) {
		return false
	}
	for i, c := range s.Columns {
		if c < 0 || c >= len(space) || s.Fields[i].Name != space[c].Name ||
			s.Fields[i].Type != space[c].Type ||
			s.Fields[i].Hidden != (space[c].Hidden || c >= len(def.Columns)) {
			return false
		}
	}
	for i, k := range s.Key {
		if k < 0 || k >= len(s.Columns) || s.Columns[k] != key[i] {
			return false
		}
	}
	return true
}

// appendRows decodes entries that were not seen yet.
func (m *memory) appendRows(
	dst []oracle.Row, seen map[string]bool, entries []proof.Entry, def *catalog.Relation,
	path *access.Path,
) ([]oracle.Row, error) {
	decode, err := EntryDecoder(def)
	if err != nil {
		return nil, refusal.New(refusal.Row, "relation %d %q has an invalid definition: %v",
			def.ID, def.Name, err)
	}
	for i := range entries {
		en := &entries[i]
		if path.Index == nil && seen[string(en.Key)] {
			continue
		}
		weight, ds, err := decode(en.Value)
		if err == nil && weight > math.MaxInt32 {
			err = errors.New("its weight is out of range")
		}
		key, ok := en.Key, true
		if err == nil {
			key, ok = rowKey(path, def, en, ds)
		}
		if !ok {
			err = errors.New("its key is not the one in the index")
		}
		if err != nil {
			return nil, refusal.New(refusal.Row, "invalid row of relation %d %q: %v",
				def.ID, def.Name, err)
		}
		if seen[string(key)] {
			continue
		}
		seen[string(key)] = true
		m.hold(ds)
		dst = append(dst, oracle.Row{Vals: ds, Weight: int64(weight)})
	}
	return dst, nil
}

// EntryDecoder reads the entries of a stored relation. Those of a table and
// its history may be of older schema versions.
func EntryDecoder(def *catalog.Relation) (
	func([]byte) (uint64, []value.Datum, error), error,
) {
	types, since, fill := def.Growth()
	if !def.Grows() {
		return func(b []byte) (uint64, []value.Datum, error) {
			return row.DecodeEntry(types, b)
		}, nil
	}
	shape, err := row.NewShape(types, since, fill)
	if err != nil {
		return nil, err
	}
	return shape.DecodeEntry, nil
}
