package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// like binds a LIKE clause. It copies the columns of another relation, and the properties that
// INCLUDING selects.
func (b *binder) like(n *ast.TableLikeClause, r *catalog.Relation, out *tableShape) error {
	if !b.rules.Supports(feature.TableLike) {
		return b.unsupported(n.Location(), "LIKE in a column list is", "List the columns.")
	}
	src, err := b.relation(n.Relation)
	if err != nil {
		return err
	}
	if src.Kind == catalog.Numbers && !b.rules.Has(legacy.LikeCopiesSequence) {
		return b.errorf(n.Relation.Location(), stateWrongObject,
			"relation %q is invalid in LIKE clause", src.Name)
	}
	options := b.likeOptions(n, out.likes)
	out.likes++
	has := func(o ast.TableLikeOption) bool { return options&(o|ast.CREATE_TABLE_LIKE_ALL) != 0 }
	if !b.rules.Has(legacy.LikeCopiesRowNumber) && b.copiesRowNumber(src, has) {
		return b.unsupported(n.Relation.Location(), "copying an expression that reads weir_rowid is",
			"Exclude it, and add it afterwards.")
	}
	to := map[int]int{}
	for _, i := range src.ShownColumns() {
		c := src.Columns[i]
		if columnNamed(r.Columns, c.Name) >= 0 {
			return b.errorf(n.Relation.Location(), stateDuplicateColumn,
				"column %q specified more than once", c.Name)
		}
		to[i] = len(r.Columns)
		column := catalog.Column{Name: c.Name, Type: c.Type, NotNull: c.NotNull, Domain: c.Domain}
		if c.Domain == 0 && !b.rules.Has(legacy.TableAsLosesDomains) {
			b.setDomain(&column, b.storedDomain(src, i))
		}
		identity := c.Identity != catalog.NoIdentity && !b.rules.Has(legacy.LikeSharesIdentity)
		if !c.Computed && !identity && has(ast.CREATE_TABLE_LIKE_DEFAULTS) {
			column.Default, column.DomainDefault = c.Default, c.DomainDefault
		}
		if c.Computed && has(ast.CREATE_TABLE_LIKE_GENERATED) {
			column.Default, column.Computed = c.Default, true
		}
		if text := src.Comments.On(catalog.OnColumn, uint32(i), ""); text != "" &&
			has(ast.CREATE_TABLE_LIKE_COMMENTS) {
			r.Comments = r.Comments.With(catalog.Comment{
				On: catalog.OnColumn, Number: uint32(to[i]),
				Text: text,
			})
		}
		out.scope.cols = append(out.scope.cols, scopeColumn{
			table: r.Name, name: c.Name, typ: c.Type, index: len(r.Columns),
		})
		r.Columns = append(r.Columns, column)
		if identity && has(ast.CREATE_TABLE_LIKE_IDENTITY) {
			if err := b.likeIdentity(src, i, r); err != nil {
				return err
			}
		}
	}
	//weir:unordered the columns are independent
	for i, at := range to {
		if c := &r.Columns[at]; c.Computed {
			e := expr.Remap(generationExpr(src.Columns[i]), func(i int) int { return to[i] })
			c.Default = expr.AppendExpr(nil, e)
		}
	}
	b.Times(4, func() { b.payDefinition(src) })
	b.likeChecks(src, r, to, has(ast.CREATE_TABLE_LIKE_CONSTRAINTS))
	b.likeTemplates(src, r, to, has)
	if has(ast.CREATE_TABLE_LIKE_INDEXES) {
		return b.likeIndexes(n, src, r, to, out)
	}
	return nil
}

// copiesRowNumber reports whether LIKE would copy an expression over the hidden row number, which
// is not among the copied columns.
func (b *binder) copiesRowNumber(src *catalog.Relation, has func(ast.TableLikeOption) bool) bool {
	reads := func(o ast.TableLikeOption, code []byte) bool {
		return has(o) && len(code) > 0 &&
			slices.Contains(expr.Columns(b.storedExpr(code)), src.RowNumber())
	}
	column := func(c catalog.Column) bool { return reads(ast.CREATE_TABLE_LIKE_GENERATED, c.Default) }
	check := func(k catalog.Check) bool { return reads(ast.CREATE_TABLE_LIKE_CONSTRAINTS, k.Expr) }
	index := func(x *catalog.Index) bool {
		return reads(ast.CREATE_TABLE_LIKE_INDEXES, src.Condition(x))
	}
	return src.RowNumber() >= 0 && (slices.ContainsFunc(src.Columns, column) ||
		slices.ContainsFunc(src.Checks, check) || slices.ContainsFunc(b.catalog.Indexes(src.ID), index))
}

var likeWords = map[string]ast.TableLikeOption{
	"comments": ast.CREATE_TABLE_LIKE_COMMENTS, "constraints": ast.CREATE_TABLE_LIKE_CONSTRAINTS,
	"defaults": ast.CREATE_TABLE_LIKE_DEFAULTS, "generated": ast.CREATE_TABLE_LIKE_GENERATED,
	"identity": ast.CREATE_TABLE_LIKE_IDENTITY, "indexes": ast.CREATE_TABLE_LIKE_INDEXES,
	"all": ast.CREATE_TABLE_LIKE_ALL - 1,
}

// likeOptions reads INCLUDING and EXCLUDING from the statement text. The grammar represents ALL as
// a separate bit, and so loses any exclusions that follow it.
func (b *binder) likeOptions(n *ast.TableLikeClause, index int) (options ast.TableLikeOption) {
	if b.rules.Has(legacy.LikeIgnoresExcluding) {
		return n.Options
	}
	words := b.raw.LikeWords(index, b.Meter)
	for i := 1; i < len(words); i++ {
		switch words[i-1] {
		case "including":
			options |= likeWords[words[i]]
		case "excluding":
			options &^= likeWords[words[i]]
		}
	}
	return options
}

// likeIdentity gives the last column of r a new sequence with the same options as that of column
// from of src.
func (b *binder) likeIdentity(src *catalog.Relation, from int, r *catalog.Relation) error {
	to := len(r.Columns) - 1
	r.Columns[to].Identity = src.Columns[from].Identity
	if err := b.addSequence(r, to, nil); err != nil {
		return err
	}
	if model := b.ownedSequence(src, from); model != nil {
		options := *model.Sequence
		options.Table, options.Column = 0, 0
		b.newSequences[len(b.newSequences)-1].Sequence.Sequence = &options
	}
	return nil
}

// likeUnique returns a declaration that copies a unique constraint of src.
func likeUnique(src *catalog.Relation, u catalog.Unique) constraintDecl {
	c := ast.NewConstraint(ast.CONSTR_UNIQUE)
	if u.Primary {
		c.Contype = ast.CONSTR_PRIMARY
	}
	c.Keys, c.NullsNotDistinct = ast.NewNodeList(), u.NullsNotDistinct
	c.Deferrable, c.Initdeferred = u.Timing != catalog.Immediate, u.Timing == catalog.InitiallyDeferred
	for _, i := range u.Columns {
		c.Keys.Append(ast.NewString(src.Columns[i].Name))
	}
	return constraintDecl{c, -1}
}

// likeChecks copies CHECK constraints. Unless all is set, it copies only those that enforce the
// length of a varchar, which are part of the column's type.
func (b *binder) likeChecks(src, r *catalog.Relation, to map[int]int, all bool) {
	names := make([]string, len(r.Columns))
	for i, c := range r.Columns {
		names[i] = c.Name
	}
	for _, k := range src.DeclaredChecks() {
		if !all && !b.limitsVarchar(src, k) {
			continue
		}
		e, _, err := expr.DecodeExpr(k.Expr)
		if err != nil {
			continue // bound with an older function library
		}
		e = expr.Remap(e, func(i int) int { return to[i] })
		r.Checks = append(r.Checks, catalog.Check{
			Name: k.Name, SQL: expr.Print(e, names), Expr: expr.AppendExpr(nil, e),
		})
	}
}

// likeIndexes copies the primary key, unique constraints and indexes, under new names.
func (b *binder) likeIndexes(
	n *ast.TableLikeClause, src, r *catalog.Relation, to map[int]int, out *tableShape,
) error {
	deferrable := !b.rules.Has(legacy.DeferrableMisapplied) && slices.ContainsFunc(src.Uniques,
		func(u catalog.Unique) bool { return u.Primary && u.Timing != catalog.Immediate })
	if _, key := src.PrimaryKey(); len(key) > 0 && !deferrable {
		if out.key != nil {
			return b.errorf(n.Relation.Location(), stateBadTable,
				"multiple primary keys for a table are not allowed")
		}
		for _, k := range key {
			out.key = append(out.key, to[k])
		}
	}
	for _, u := range src.Uniques {
		switch {
		case u.Primary && !deferrable:
		case !u.OnColumns():
			b.likeExpressionIndex(u, r, to)
		case b.rules.Has(legacy.LikeSkipsUniques):
			b.legacyUniqueNotice(u)
		case u.Where != nil:
			return b.unsupported(n.Relation.Location(), "copying a unique index with a condition is",
				"Write EXCLUDING INDEXES, and create the indexes afterwards.")
		default:
			out.constraints = append(out.constraints, likeUnique(src, u))
		}
	}
	for _, x := range b.catalog.Indexes(src.ID) {
		if !b.rules.Has(legacy.LikeSkipsUniques) && src.UniqueBy(x.ID) != nil {
			continue // created by its unique constraint
		}
		index := catalog.Index{SQL: x.SQL, Columns: slices.Clone(x.Columns)}
		for i := range index.Columns {
			index.Columns[i].Column = to[index.Columns[i].Column]
		}
		if where, _, err := expr.DecodeExpr(src.Condition(x)); err == nil {
			index.Where = expr.AppendExpr(nil, expr.Remap(where, func(i int) int { return to[i] }))
		}
		index.Name = b.indexName(r, &index)
		for same := 1; slices.ContainsFunc(out.indexes, func(o *catalog.Index) bool {
			b.Pay(1)
			return o.Name == index.Name
		}); same++ {
			index.Name = strings.TrimRight(index.Name, "0123456789") + strconv.Itoa(same)
		}
		out.indexes = append(out.indexes, &index)
	}
	return nil
}

// limitsVarchar reports whether a CHECK constraint enforces the length of a varchar, and so is part
// of a column's type.
func (b *binder) limitsVarchar(r *catalog.Relation, k catalog.Check) bool {
	if b.rules.Has(legacy.RetypeDropsLengthCheck) {
		return legacyLimitsVarchar(r, k)
	}
	cols := expr.Columns(b.storedExpr(k.Expr))
	if len(cols) != 1 || !strings.HasSuffix(k.Name, "_check") {
		return false
	}
	c := r.Columns[cols[0]]
	limit := strings.TrimSuffix(strings.TrimPrefix(k.SQL, "(length("+c.Name+") <= "), ")")
	n, err := strconv.Atoi(limit)
	if err != nil || n <= value.MaxLength && r.PlanCodec > plan.CodecVersion {
		return false // only tables of protocol version 1 have a constraint for a short varchar
	}
	if c.Type != textType {
		return c.Type == value.UnboundedVarchar() && n > value.MaxLength
	}
	b.Pay(len(r.SQL) / 8) // before version 3, only the statement shows that the column is a varchar
	return substr.Index(strings.ReplaceAll(r.SQL, " ", ""), "("+limit+")") >= 0
}
