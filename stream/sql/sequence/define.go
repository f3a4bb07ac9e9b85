package sequence

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Create binds CREATE SEQUENCE.
func (b Binder) Create(s *ast.CreateSeqStmt) (statement.Statement, error) {
	at := s.Sequence.Location()
	named := *s.Sequence
	if (b.Options.Temporary || b.Options.StrictStatements) && hasTempKeyword(b.Raw.Canonical) {
		named.RelPersistence = 't'
	}
	schema, name, err := b.ResolveNewName(&named)
	if err != nil {
		return nil, err
	}
	if s.IfNotExists && b.Catalog.Within(schema).Lookup(name) != nil {
		b.Notice(scope.StateDuplicateTable, "relation \""+name+"\" already exists, skipping", "")
		return &statement.CreateSequence{Exists: true}, nil
	}
	r := &catalog.Relation{
		Schema: schema, Name: name, Kind: catalog.Numbers, Owner: b.Options.Role, Version: 1,
		Sequence: catalog.NewSequence(value.Int8),
	}
	if _, err := b.options(s.Options, r.Sequence, true); err != nil {
		return nil, err
	}
	if err := b.Catalog.CheckNew(r); err != nil {
		return nil, b.At(at, err)
	}
	return &statement.CreateSequence{Relation: r}, nil
}

// hasTempKeyword reports whether a CREATE SEQUENCE statement has the keyword TEMP or TEMPORARY,
// which the grammar discards.
func hasTempKeyword(canonical string) bool {
	before, _, _ := strings.Cut(strings.ToLower(canonical), " sequence")
	return strings.Contains(before, " temp")
}

// Alter binds ALTER SEQUENCE.
func (b Binder) Alter(s *ast.AlterSeqStmt) (statement.Statement, error) {
	in, name, err := b.ResolveName(s.Sequence)
	if err != nil {
		return nil, err
	}
	r := in.Lookup(name)
	switch {
	case r == nil && s.MissingOk:
		b.Notice("00000", "relation \""+name+"\" does not exist, skipping", "")
		return &statement.AlterSequence{}, nil
	case r == nil:
		return nil, b.NoRelation(s.Sequence)
	case r.Kind != catalog.Numbers:
		return nil, b.Errorf(s.Sequence.Location(), scope.StateWrongObject, "%q is not a sequence", name)
	}
	next, seq := *r, *r.Sequence
	next.Sequence = &seq
	given, err := b.options(s.Options, &seq, false)
	if err != nil {
		return nil, err
	}
	if t := b.Catalog.ByID(r.Sequence.Table); given.owned && t != nil &&
		t.Columns[r.Sequence.Column].Identity != catalog.NoIdentity {
		e := b.Errorf(s.Sequence.Location(), scope.StateUnsupported,
			"cannot change ownership of identity sequence")
		e.Detail = "Sequence \"" + r.Name + "\" is linked to table \"" + t.Name + "\"."
		return nil, e
	}
	return &statement.AlterSequence{Relation: &next, Restart: given.restart}, nil
}

// CheckUnused rejects dropping a sequence that a column default uses, unless its table is among
// those being dropped.
func (b Binder) CheckUnused(seq *catalog.Relation, dropped map[uint32]*catalog.Relation) error {
	for _, r := range b.Catalog.All() {
		if dropped != nil {
			b.Pay(len(r.Columns))
		}
		for _, c := range r.Columns {
			if dropped[r.ID] != nil || !UsedByDefault(c, seq.ID) {
				continue
			}
			if c.Identity != catalog.NoIdentity {
				e := b.Errorf(b.Raw.Offset, scope.StateDependents,
					"cannot drop sequence %q because column %q of table %q requires it", seq.Name, c.Name, r.Name)
				e.Hint = "You can drop column " + c.Name + " of table " + r.Name + " instead."
				return e
			}
			e := b.Errorf(b.Raw.Offset, scope.StateDependents,
				"cannot drop sequence %q because other objects depend on it", seq.Name)
			e.Detail = "default value for column " + c.Name + " of table " + r.Name +
				" depends on sequence " + seq.Name
			e.Hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP DEFAULT first."
			return e
		}
	}
	return nil
}

// UsedByDefault reports whether the default of a column calls nextval on the sequence id.
func UsedByDefault(c catalog.Column, id uint32) bool {
	if len(c.Default) == 0 {
		return false
	}
	e, _, err := expr.DecodeExpr(c.Default)
	found := false
	if err == nil {
		expr.Walk(e, func(e expr.Expr) bool {
			if call, ok := e.(*expr.Call); ok && call.Fn == volatile.Next {
				k, _ := call.Args[0].(expr.Const)
				found = found || uint32(k.D.I) == id
			}
			return !found
		})
	}
	return found
}

// Default returns the default expression for a column of type t that takes its values from the
// sequence id.
func Default(id uint32, t value.Type) expr.Expr {
	int8 := value.Of(value.Int8)
	next := &expr.Call{
		Fn: volatile.Next, Args: []expr.Expr{expr.Const{D: value.NewInt8(int64(id)), T: int8}}, T: int8,
	}
	cast, err := expr.Cast(int8, t, false)
	if err != nil || cast == "" {
		return next
	}
	return &expr.Call{Fn: cast, Args: []expr.Expr{next}, T: t}
}
