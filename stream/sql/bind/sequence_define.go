package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// createSequence binds CREATE SEQUENCE.
func (b *binder) createSequence(s *ast.CreateSeqStmt) (statement.Statement, error) {
	at := s.Sequence.Location()
	named := *s.Sequence
	if (b.opts.Temporary || !b.rules.Has(legacy.TemporarySequenceIsPermanent)) &&
		hasTempKeyword(b.raw.Canonical) {
		named.RelPersistence = 't'
	}
	schema, name, err := b.resolveNewName(&named)
	if err != nil {
		return nil, err
	}
	if s.IfNotExists && b.catalog.Within(schema).Lookup(name) != nil {
		b.notice(stateDuplicateTable, "relation \""+name+"\" already exists, skipping", "")
		return &statement.CreateSequence{Exists: true}, nil
	}
	r := &catalog.Relation{
		Schema: schema, Name: name, Kind: catalog.Numbers, Owner: b.opts.Role, Version: 1,
		Sequence: catalog.NewSequence(value.Int8),
	}
	if _, err := b.sequenceOptions(s.Options, r.Sequence, true); err != nil {
		return nil, err
	}
	if err := b.catalog.CheckNew(r); err != nil {
		return nil, b.positioned(at, err)
	}
	return &statement.CreateSequence{Relation: r}, nil
}

// hasTempKeyword reports whether a CREATE SEQUENCE statement has the keyword TEMP or TEMPORARY,
// which the grammar discards.
func hasTempKeyword(canonical string) bool {
	before, _, _ := strings.Cut(txt.ToLower(canonical), " sequence")
	return strings.Contains(before, " temp")
}

// alterSequence binds ALTER SEQUENCE.
func (b *binder) alterSequence(s *ast.AlterSeqStmt) (statement.Statement, error) {
	in, name, err := b.resolveName(s.Sequence)
	if err != nil {
		return nil, err
	}
	r := in.Lookup(name)
	switch {
	case r == nil && s.MissingOk:
		b.notice("00000", "relation \""+name+"\" does not exist, skipping", "")
		return &statement.AlterSequence{}, nil
	case r == nil:
		return nil, b.noRelation(s.Sequence)
	case r.Kind != catalog.Numbers:
		return nil, b.errorf(s.Sequence.Location(), stateWrongObject, "%q is not a sequence", name)
	}
	next, seq := *r, *r.Sequence
	next.Sequence = &seq
	given, err := b.sequenceOptions(s.Options, &seq, false)
	if err != nil {
		return nil, err
	}
	if t := b.catalog.ByID(r.Sequence.Table); given.owned && t != nil &&
		t.Columns[r.Sequence.Column].Identity != catalog.NoIdentity {
		e := b.errorf(s.Sequence.Location(), stateUnsupported,
			"cannot change ownership of identity sequence")
		e.Detail = "Sequence \"" + r.Name + "\" is linked to table \"" + t.Name + "\"."
		return nil, e
	}
	return &statement.AlterSequence{Relation: &next, Restart: given.restart}, nil
}

// checkSequenceUnused rejects dropping a sequence that a column default uses, unless its table is
// among those being dropped.
func (b *binder) checkSequenceUnused(
	seq *catalog.Relation, dropped map[uint32]*catalog.Relation,
) error {
	for _, r := range b.catalog.All() {
		if dropped != nil {
			b.Pay(len(r.Columns))
		}
		for _, c := range r.Columns {
			if dropped[r.ID] != nil || !usedByDefault(c, seq.ID) {
				continue
			}
			if c.Identity != catalog.NoIdentity {
				e := b.errorf(b.raw.Offset, stateDependents,
					"cannot drop sequence %q because column %q of table %q requires it", seq.Name, c.Name, r.Name)
				e.Hint = "You can drop column " + c.Name + " of table " + r.Name + " instead."
				return e
			}
			e := b.errorf(b.raw.Offset, stateDependents,
				"cannot drop sequence %q because other objects depend on it", seq.Name)
			e.Detail = "default value for column " + c.Name + " of table " + r.Name +
				" depends on sequence " + seq.Name
			e.Hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP DEFAULT first." +
				b.abandonHint("SEQUENCE", seq.Owner, r.Owner)
			return e
		}
	}
	return nil
}

// DefaultSequences returns the sequences on which the default of a column calls nextval.
func DefaultSequences(c catalog.Column) (ids []uint32) {
	if len(c.Default) == 0 {
		return nil
	}
	if e, _, err := expr.DecodeExpr(c.Default); err == nil {
		expr.Walk(e, func(e expr.Expr) bool {
			if call, ok := e.(*expr.Call); ok && call.Fn == volatile.Next {
				k, _ := call.Args[0].(expr.Const)
				ids = append(ids, uint32(k.D.I))
			}
			return true
		})
	}
	return ids
}

func usedByDefault(c catalog.Column, id uint32) bool {
	return slices.Contains(DefaultSequences(c), id)
}

// NextNumber returns the default expression for a column of type t that takes its values from the
// sequence id.
func NextNumber(id uint32, t value.Type) expr.Expr {
	int8 := value.Of(value.Int8)
	next := &expr.Call{
		Fn: volatile.Next, Args: []expr.Expr{expr.Const{D: value.NewInt8(int64(id)), T: int8}}, T: int8,
	}
	cast, err := library.Cast(int8, t, false)
	if err != nil || cast == "" {
		return next
	}
	return &expr.Call{Fn: cast, Args: []expr.Expr{next}, T: t}
}
