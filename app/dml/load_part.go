package dml

import (
	"fmt"
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// MaxRowsAhead limits how far a part may begin beyond the rows that its load has received. The load
// takes those row numbers from its table, whose counter must never wrap.
const MaxRowsAhead = 1 << 24

// Part is one part of a load, with its payload decoded.
type Part struct {
	// Cols holds a vector for each table column, or nil if the column takes its default.
	Cols []*value.Vec

	load  *Load
	op    *weirv1.Stage
	bytes uint64 // payload bytes
}

// OpenPart decodes a part, and creates its load if this is the first part to arrive.
func OpenPart(s *writeset.State, op *weirv1.Stage, payload []byte) (*Part, *tx.Reject) {
	l := lookupLoad(s, op.GetLoad())
	if l == nil {
		def, rej := targetTable(s, op)
		if rej != nil {
			return nil, rej
		}
		if l, rej = newLoad(s, op.GetLoad(), def); rej != nil {
			return nil, rej
		}
	}
	if rej := l.checkOwner(s); rej != nil {
		return nil, rej
	}
	if rej := checkLoadLimits(s, l.Org, 0, uint64(len(payload))); rej != nil {
		return nil, rej
	}
	if l.Job != nil {
		return nil, tx.RejectSQL("55000", "a load that validators compute accepts no parts")
	}
	if op.GetFirst() > l.Rows+MaxRowsAhead && !s.X.Rules.Has(legacy.LoadsSkipRowNumbers) {
		return nil, tx.RejectSQL("54000", fmt.Sprintf(
			"a part can begin at most %d rows ahead of its load: send the earlier parts first",
			MaxRowsAhead))
	}
	if l.Def.ID != op.GetRelation() || l.Def.ID == 0 && l.Def.SQL != op.GetTable() {
		return nil, tx.RejectSQL("55000", "the parts of a load must be for one table")
	}
	p := &Part{load: l, op: op, bytes: uint64(len(payload))}
	if l.Def.ID != 0 {
		if l.Def.Version != op.GetSchemaVersion() {
			return nil, DefinitionChanged(l.Def.Name)
		}
		if l.Stream != nil {
			return p, p.decodeForStream(s, payload)
		}
		if _, rej := s.Target(l.Def.ID, sql.PrivInsert); rej != nil {
			return nil, rej
		}
	}
	return p, p.decode(s, payload)
}

// newLoad returns an empty load of the signer, for rows with the given definition.
func newLoad(s *writeset.State, id uint64, def *catalog.Relation) (*Load, *tx.Reject) {
	l := &Load{ID: id, Role: s.Member.Role, Org: loadOrg(s), Begun: uint64(s.Height), Next: 1}
	if s.X.Rules.Supports(feature.LoadSigners) {
		l.Signer = s.Signer
	}
	if rej := checkLoadLimits(s, l.Org, 1, 0); rej != nil {
		return nil, rej
	}
	l.Def = loadDefinition(def, s.NextStorage(catalog.Public))
	if def.Kind == catalog.Stream {
		l.Stream = newStreamLoad(def)
	}
	if size := len(catalog.AppendDefinition(nil, l.Def)); size > MaxDefinitionBytes {
		return nil, tx.RejectSQL("54000", txt.Sprintf(
			"the definition of %q has %d bytes, more than %d", def.Name, size, MaxDefinitionBytes))
	}
	return l, nil
}

// DefinitionChanged returns the rejection for rows that were validated under an outdated definition
// of their table.
func DefinitionChanged(table string) *tx.Reject {
	rej := tx.RejectSQL("55000", "the definition of "+txt.Quote(table)+
		" has changed since the first rows were copied")
	rej.Hint = "Copy the rows again."
	return rej
}

// loadOrg returns the organisation, or failing that the role, whose limits a load counts against.
func loadOrg(s *writeset.State) string {
	if s.Member.Org != "" {
		return s.Member.Org
	}
	return s.Member.Role
}

// checkLoadLimits rejects additional loads or bytes that would exceed an organisation's limits.
func checkLoadLimits(s *writeset.State, org string, loads, size uint64) *tx.Reject {
	for _, l := range Loads(s.System(units.KindMeta)) {
		if l.Org == org {
			loads, size = loads+1, size+l.Bytes
		}
	}
	p, hint := &s.X.Params, "Wait for other loads to end, or raise the limit by a vote."
	if loads > p.OpenLoads {
		rej := tx.RejectSQL("53400", txt.Sprintf(
			"%q has %d loads in progress, the limit of open_loads",
			org, p.OpenLoads))
		rej.Hint = hint
		return rej
	}
	if size > p.LoadBytes {
		rej := tx.RejectSQL("53400",
			txt.Sprintf(
				"the loads of %q exceed %d bytes, the limit of load_bytes",
				org, p.LoadBytes))
		rej.Hint = hint + " Copy larger files in parts."
		return rej
	}
	return nil
}

// targetTable returns the definition of the relation that a new load is for.
func targetTable(s *writeset.State, op *weirv1.Stage) (*catalog.Relation, *tx.Reject) {
	if rel := s.Relation(op.GetRelation()); rel != nil && rel.Def.Kind == catalog.Stream &&
		s.X.Rules.Supports(feature.StreamLoads) {
		_, rej := s.TargetUnderPolicies(rel.Def.ID, sql.PrivInsert)
		return rel.Def, rej
	}
	if op.GetRelation() != 0 {
		rel, rej := s.Target(op.GetRelation(), sql.PrivInsert)
		if rej != nil {
			return nil, rej
		}
		switch def := rel.Def; {
		case def.Kind != catalog.Table || def.System():
			return nil, tx.RejectSQL("42809", "cannot load rows into "+txt.Quote(def.Name))
		case def.Version != op.GetSchemaVersion():
			return nil, DefinitionChanged(def.Name)
		default:
			return def, nil
		}
	}
	stmt, rej := s.Bind(op.GetTable(), nil)
	if rej != nil {
		return nil, rej
	}
	st, ok := stmt.(*sql.CreateTable)
	if !ok || st.Exists || len(st.Common().Numbered) > 0 {
		return nil, tx.RejectSQL("0A000", "the table of a load must be new and without sequences")
	}
	def := *st.Relation
	def.ID, def.Version, def.SQL, def.References = 0, max(def.Version, 1), op.GetTable(), nil
	return &def, nil
}

// decode decodes the columns in the payload.
func (p *Part) decode(s *writeset.State, payload []byte) *tx.Reject {
	def, given := p.load.Def, p.payloadColumns()
	types := make([]value.Type, len(given))
	for i, c := range given {
		types[i] = def.Columns[c].Type
	}
	cols, n, err := row.DecodePayload(types, payload, int(p.op.GetRows()))
	if err != nil || Unsupported(s.X.Rules, cols) {
		return tx.Rejectf(tx.CodeBadPayload, "the payload cannot be decoded as rows of %q", def.Name)
	}
	if n != int(p.op.GetRows()) {
		return tx.Rejectf(tx.CodeRowCount, "the payload has %d rows, but the header says %d", n,
			p.op.GetRows())
	}
	p.Cols = make([]*value.Vec, len(def.Columns))
	for i, c := range given {
		p.Cols[c] = cols[i]
	}
	return nil
}

// Unsupported reports whether decoded columns have a value that the protocol version cannot store.
func Unsupported(r protocol.Rules, cols []*value.Vec) bool {
	return tx.RefusesArrays(r, cols) || tx.RefusesNumbers(r, cols) ||
		!r.WideNumerics() && slices.ContainsFunc(cols, (*value.Vec).HasWideNumeric) ||
		r.Has(legacy.JSONBRoundsNumbers) && slices.ContainsFunc(cols, (*value.Vec).HasWideJSON) ||
		!r.Supports(feature.InfiniteTimes) && slices.ContainsFunc(cols, (*value.Vec).HasInfinite)
}

// payloadColumns returns the indexes of the columns in the payload.
func (p *Part) payloadColumns() []int {
	shown, bits := p.load.Def.ShownColumns(), p.op.GetColumns()
	if len(bits) == 0 {
		return shown // if one is generated, the payload will not decode
	}
	return slices.DeleteFunc(shown, func(c int) bool {
		return c/8 >= len(bits) || bits[c/8]>>(c%8)&1 == 0
	})
}

// defaults returns the indexes and default expressions of the columns missing from the payload.
func (p *Part) defaults() (at []int, list []expr.Expr) {
	for c, v := range p.Cols {
		if v != nil || p.load.Def.Columns[c].Computed { // the table writer computes generated columns
			continue
		}
		var e expr.Expr = expr.Const{T: p.load.Def.Columns[c].Type}
		if b := p.load.Def.Columns[c].Default; len(b) > 0 {
			var err error
			e, _, err = expr.DecodeExpr(b)
			invariant.Check(err == nil, "the default of column %d does not decode: %v", c, err)
		}
		at, list = append(at, c), append(list, e)
	}
	return at, list
}

// Write validates the rows, which are those of the transaction t, and adds them to the load.
func (p *Part) Write(s *writeset.State, t *tx.Tx) (rej *tx.Reject) {
	l := p.load
	if l.Stream != nil {
		rej = p.writeForStream(s, t)
	} else {
		rej = p.writeForTable(s)
	}
	if rej != nil {
		return rej
	}
	n := uint64(p.op.GetRows())
	l.Rows, l.Bytes = l.Rows+n, l.Bytes+p.bytes
	l.touch(s)
	l.Next = max(l.Next, p.op.GetFirst()+n)
	l.save(s)
	return nil
}

// writeForTable writes the rows to the load's storage. A rejection identifies the offending row.
func (p *Part) writeForTable(s *writeset.State) *tx.Reject {
	l := p.load
	rel, err := replicated.NewRelation(l.Def)
	invariant.Check(err == nil, "the definition of load %d does not load: %v", l.ID, err)
	rows := s.Overlay(units.RowsOf(l.Def))
	rows.ExpectAscending(int(p.op.GetRows()))
	w := table.NewWriter(rel, rows, s.Now)
	w.SetEnv(s.Env())
	w.Watch, w.NoDeltas, w.Wide = loadWatcher(s, l.Def), true, s.Budget
	if w.TakesColumns(p.Cols) {
		return w.InsertColumns(p.Cols)
	}
	return p.insertRows(s, w)
}

// insertRows inserts the rows one by one, with their defaults and row numbers.
func (p *Part) insertRows(s *writeset.State, w *table.Writer) *tx.Reject {
	next := int64(p.op.GetFirst())
	w.Number = func() int64 { return next }
	at, list := p.defaults()
	if slices.ContainsFunc(list, expr.CallsRoutine) {
		rej := tx.RejectSQL("0A000", "a load cannot use a default that calls a routine with statements")
		rej.Hint = "Give values for that column, or use INSERT."
		return rej
	}
	vals := make([]value.Datum, len(p.Cols))
	one := [][]value.Datum{vals}
	texts := make([]string, len(p.Cols)) // one copy of a column, instead of one of each value
	for c, v := range p.Cols {
		if v != nil && v.Type.Kind == value.Text {
			texts[c] = string(v.Bytes)
		}
	}
	for i := range int(p.op.GetRows()) {
		for c, v := range p.Cols {
			if texts[c] != "" && !v.IsNull(i) {
				vals[c] = value.NewText(texts[c][v.Offs[i]:v.Offs[i+1]])
			} else if v != nil {
				vals[c] = v.Datum(i)
			}
		}
		given, rej := s.Eval(list)
		for i, d := range given {
			vals[at[i]] = d
		}
		if rej == nil {
			rej = w.InsertRows(one, nil, nil)
		}
		if rej != nil {
			rej.Row = uint32(i + 1)
			return rej
		}
		if i == 0 {
			w.HintAppend(vals)
		}
		next++
	}
	return nil
}

// Def returns the definition under which the rows are validated.
func (p *Part) Def() *catalog.Relation { return p.load.Def }

// LoadTooLarge returns the rejection for a load that is too large to insert row by row and whose
// storage the table cannot adopt.
func LoadTooLarge(def *catalog.Relation, empty bool) *tx.Reject {
	limit := strconv.Itoa(table.StatementRows)
	rej := tx.RejectSQL("54000", "cannot copy more than "+limit+" rows into "+
		txt.Quote(def.Name)+" at once: it has rows already")
	rej.Hint = "Copy them into a new table and rename that, or copy them in parts."
	if empty {
		rej = tx.RejectSQL("0A000", "cannot copy more than "+limit+" rows into "+
			txt.Quote(def.Name)+" at once: it has a history, or foreign keys that are new")
		rej.Hint = "Copy them in parts, or commit the foreign keys first."
	}
	return rej
}
