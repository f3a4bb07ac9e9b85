package dml

import (
	"crypto/sha256"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// program is a statement in the form in which a job executes it.
type program struct {
	kind  jobKind
	stmt  sql.Statement     // nil for a merge
	table *catalog.Relation // the target; nil if the statement creates it
	next  *catalog.Relation // the definition of the resulting rows

	// An UPDATE, DELETE or ALTER TABLE has either source, or where and set. A nil where is true.
	source  plan.Node
	where   expr.Expr
	set     []expr.Expr
	deletes bool
	alters  bool
	changed []int // the columns whose values may change
	named   []int // the columns that SET names
	// numbered is the new column of an ALTER TABLE that gets the values of a new sequence, or nil.
	numbered *sql.Numbered

	drivers   []driver // of an insert, or of slices
	patchedBy uint64   // of a merge: the storage id of the staged job whose patch it applies, or 0

	// A script has stages, and their encoding under the catalogs that they were bound with. Its stmt
	// is that of the last, and alters is set if they all have it.
	stages  []*program
	encoded []byte
	isStage bool
}

// Fingerprint identifies what a statement does under a catalog. It rejects a statement that no job
// can execute.
func Fingerprint(cat *catalog.Catalog, stmt sql.Statement) ([sha256.Size]byte, *tx.Reject) {
	p, rej := compileJob(cat, stmt, true)
	if rej != nil {
		return [sha256.Size]byte{}, rej
	}
	return sha256.Sum256(p.encode(cat)), nil
}

// JobInputs returns the relations that a statement reads, other than the rows that it changes.
func JobInputs(stmt sql.Statement) []uint32 {
	var source plan.Node
	target := uint32(0)
	switch st := stmt.(type) {
	case *sql.Insert:
		source = st.Source
	case *sql.CreateTableAs:
		source = st.Source
	case *sql.Update:
		source, target = st.Source, st.Target
	case *sql.Delete:
		source, target = st.Source, st.Target
	case *sql.Merge:
		source, target = st.Source, st.Target
	}
	if source == nil {
		return nil
	}
	return slices.DeleteFunc(plan.Inputs(source), func(id uint32) bool { return id == target })
}

// compileJob returns the program of a statement. patch selects the kind for UPDATE and DELETE.
func compileJob(cat *catalog.Catalog, stmt sql.Statement, patch bool) (*program, *tx.Reject) {
	p := &program{stmt: stmt, kind: jobRewrite}
	return p, p.compile(cat, patch)
}

// compile completes a program that has only its statement.
func (p *program) compile(cat *catalog.Catalog, patch bool) *tx.Reject {
	reason := p.read(cat, patch)
	if reason == "" {
		if rej := p.checkRoutines(); rej != nil {
			return rej
		}
		reason = p.checkPlain()
	}
	switch {
	case reason != "":
	case p.kind == jobInsert:
		reason = p.findDrivers(cat)
	default:
		reason = p.checkSource(cat)
	}
	if reason == "" && p.kind == jobRewrite {
		reason = p.checkRewrite(cat)
	}
	if reason != "" {
		return NotInSteps(reason)
	}
	return nil
}

// checkPlain returns the reason if the statement has a clause or a target that no job supports.
func (p *program) checkPlain() string {
	switch info := p.stmt.Common(); {
	case sql.Returns(p.stmt) != nil:
		return "It has a RETURNING clause."
	case sql.ThroughOf(p.stmt) != nil:
		return "It writes through a view."
	case len(info.Parts) > 0:
		return "It changes data in WITH."
	case len(info.CTIDs) > 0 || info.Recalls:
		return "It uses ctid, currval or lastval."
	case len(info.Numbered) > 0 && p.numbered == nil:
		return "It creates a sequence."
	case p.next.Kind != catalog.Table || p.next.System() || p.next.Schema == catalog.Temporary:
		return "Its target is not a permanent user table."
	}
	return ""
}

// read fills p from its statement. It returns the reason if a job cannot execute that.
func (p *program) read(cat *catalog.Catalog, patch bool) string {
	var key []expr.Expr
	rescans := false
	switch st := p.stmt.(type) {
	case *sql.Insert:
		if st.Conflict != nil || st.Rows != nil {
			return "It has a VALUES list or an ON CONFLICT clause."
		}
		p.kind, p.table, p.source = jobInsert, cat.ByID(st.Target), st.Source
		p.next = p.table
		return ""
	case *sql.CreateTableAs:
		if st.Exists || st.Source == nil {
			return "It adds no rows."
		}
		def := *st.Relation
		def.ID, def.Version = 0, max(def.Version, 1)
		p.kind, p.next, p.source = jobInsert, &def, st.Source
		return ""
	case *sql.Alter:
		if st.Keyed != nil && !p.isStage {
			st = st.Keyed
		}
		return p.readAlter(cat, st)
	case *sql.Update:
		p.table, p.source, p.where, p.set = cat.ByID(st.Target), st.Source, st.Where, st.Set
		key, rescans, p.changed = st.Key, st.Rescans, slices.Clone(st.Assigned)
		p.named = st.Named
		p.addGenerated()
	case *sql.Delete:
		p.table, p.source, p.where, p.deletes = cat.ByID(st.Target), st.Source, st.Where, true
		key, rescans = st.Key, st.Rescans
	default:
		return "Only INSERT, UPDATE, DELETE, ALTER TABLE and CREATE TABLE AS can."
	}
	if p.next = p.table; patch {
		p.kind = jobPatch
	}
	switch {
	case key != nil && p.isStage:
		p.where = p.keyAsCondition()
	case key != nil:
		return "It changes a single row."
	case rescans:
		return readsTarget
	}
	return ""
}

const readsTarget = "It reads its target table in a subquery or a join."

// addGenerated adds the generated columns that depend on named ones.
func (p *program) addGenerated() {
	named := func(c int) bool { return slices.Contains(p.named, c) }
	for i, c := range p.table.Columns {
		if !c.Computed {
			continue
		}
		if e, _, err := expr.DecodeExpr(c.Default); err != nil ||
			slices.ContainsFunc(expr.Columns(e), named) {
			p.changed = append(p.changed, i)
		}
	}
}

func (p *program) readAlter(cat *catalog.Catalog, st *sql.Alter) string {
	if st.Relation == nil {
		return "It changes nothing."
	}
	p.table, p.next, p.set, p.alters = cat.ByID(st.Relation.ID), st.Relation, st.Set, true
	if slices.ContainsFunc(p.next.References, func(f catalog.Reference) bool { return f.ID == 0 }) {
		return "It also adds a foreign key."
	}
	if list := p.stmt.Common().Numbered; len(list) == 1 && !p.isStage && NumbersRows(cat, list[0]) {
		p.numbered = list[0]
	}
	if p.set == nil && !p.isStage { // the rows are only validated
		if len(p.next.Columns) != len(p.table.Columns) {
			return "It adds a column together with a constraint."
		}
		for i, c := range p.table.Columns {
			p.set = append(p.set, expr.Column{Index: i, T: c.Type})
		}
	}
	for i, e := range p.set {
		if c, ok := e.(expr.Column); !ok || c.Index != i || p.next.Columns[i].Computed {
			p.changed = append(p.changed, i)
		}
	}
	return ""
}

// changes reports whether the statement may change or remove stored values of a column.
func (p *program) changes(column int) bool {
	return p.deletes || slices.Contains(p.changed, column)
}

// changesNumber is like changes, but ignores casts between integer types, which preserve the
// matches of foreign keys.
func (p *program) changesNumber(column int) bool {
	if !p.alters || !p.changes(column) {
		return p.changes(column)
	}
	cast, ok := p.set[column].(*expr.Call)
	if !ok || !strings.HasPrefix(string(cast.Fn), "cast(") || len(cast.Args) != 1 {
		return true
	}
	from, ok := cast.Args[0].(expr.Column)
	return !ok || from.Index != column || !isInteger(from.Type()) || !isInteger(cast.Type()) ||
		p.next.Columns[column].Computed
}

func isInteger(t value.Type) bool {
	return t.Kind == value.Int2 || t.Kind == value.Int4 || t.Kind == value.Int8
}

// movesRows reports whether a resulting row may have another key than the original.
func (p *program) movesRows() bool {
	return !p.deletes && (slices.ContainsFunc(p.next.Key, p.changes) ||
		p.alters && !slices.Equal(p.table.Key, p.next.Key))
}

// checkSource returns the reason if the source query of an UPDATE or DELETE cannot be evaluated for
// a range of its target at a time.
func (p *program) checkSource(cat *catalog.Catalog) (reason string) {
	if p.source == nil {
		return ""
	}
	for _, id := range JobInputs(p.stmt) {
		if !isUserTable(cat.ByID(id)) {
			return "It reads " + txt.Quote(cat.ByID(id).Name) + ", which is not a user table."
		}
	}
	plan.Walk(p.source, func(n plan.Node) {
		if _, once := n.(*plan.Once); once ||
			slices.ContainsFunc(n.Scalars(), expr.Draws) && !slices.Contains(plan.Inputs(n), p.table.ID) {
			reason = "A subquery calls a volatile function."
		}
	})
	return reason
}

func isUserTable(def *catalog.Relation) bool {
	return def.Kind == catalog.Table && !def.System() && !catalog.IsTemporary(def.ID)
}

// checkRewrite returns the reason if the statement has effects that replacing the table's storage
// would omit.
func (p *program) checkRewrite(cat *catalog.Catalog) string {
	if p.table.Versioned || p.next.Versioned {
		return "The table has a history."
	}
	if p.alters {
		return ""
	}
	for _, child := range cat.ReferredBy(p.table.ID) {
		for _, f := range child.References {
			plain := f.OnUpdate == catalog.NoAction
			if p.deletes {
				plain = f.OnDelete == catalog.NoAction || f.OnDelete == catalog.Restrict
			}
			if f.Parent == p.table.ID && !plain && slices.ContainsFunc(f.To, p.changes) {
				return "Foreign key " + txt.Quote(f.Name) + " has a referential action."
			}
		}
	}
	return ""
}

// encode returns bytes that differ if two programs may have different effects.
func (p *program) encode(cat *catalog.Catalog) []byte {
	if p.stages != nil {
		return append([]byte{0}, p.encoded...) // no kind is 0
	}
	b := canon.AppendBool([]byte{byte(p.kind)}, p.deletes)
	if p.patchedBy != 0 {
		b = canon.AppendUvarint(append(b, 0xff), p.patchedBy) // no other program has that byte there
	}
	defs := []*catalog.Relation{p.table, p.next}
	for _, id := range JobInputs(p.stmt) {
		defs = append(defs, cat.ByID(id))
	}
	for _, def := range defs {
		if b = canon.AppendBool(b, def != nil); def != nil {
			b = canon.AppendString(canon.AppendU32(b, def.ID), catalog.AppendDefinition(nil, def))
		}
	}
	for _, e := range append([]expr.Expr{p.where}, p.set...) {
		if b = canon.AppendBool(b, e != nil); e != nil {
			b = expr.AppendExpr(b, e)
		}
	}
	if p.source != nil {
		b = append(b, plan.Encode(p.source)...)
	}
	if st, ok := p.stmt.(*sql.Alter); ok {
		for _, kept := range st.KeptChecks {
			b = canon.AppendBool(b, kept)
		}
	}
	for _, c := range p.changed { // SET a = a changes only the generated columns that read a
		if !p.alters && p.table.Columns[c].Computed {
			b = canon.AppendU32(b, uint32(c))
		}
	}
	return b
}

// fingerprint hashes the program, and charges for that.
func (p *program) fingerprint(s *writeset.State) [sha256.Size]byte {
	b := p.encode(s.Catalog())
	s.ChargeDefinition(len(b))
	return sha256.Sum256(b)
}

// authorize checks the privileges that the statement needs, and that its inputs can be read.
func (p *program) authorize(s *writeset.State) (rej *tx.Reject) {
	switch {
	case p.table == nil:
		if rej = s.MayDefine(); rej == nil {
			rej = s.MayCreate(p.next.Schema)
		}
	case p.alters:
		if rej = s.MayDefine(); rej == nil {
			rej = s.MayOwn(p.table)
		}
	case p.kind == jobInsert || p.kind == jobMerge:
		_, rej = s.Target(p.table.ID, sql.PrivInsert)
	case p.deletes:
		_, rej = s.Target(p.table.ID, sql.PrivDelete)
	default:
		_, rej = s.Target(p.table.ID, sql.PrivUpdate)
	}
	if rej == nil && p.table != nil {
		rej = RequireValidated(s, p.table)
	}
	if rej == nil && p.source != nil { // steps replace some of its scans with their rows
		rej = s.MayRead(plan.WithWholeRows(p.source))
	}
	return rej
}
