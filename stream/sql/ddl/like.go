package ddl

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// like copies the columns of another relation, and what of them INCLUDING names.
func (b *Binder) like(n *ast.TableLikeClause, r *catalog.Relation, out *tableShape) error {
	if !b.Options.Programs {
		return b.Unsupported(n.Location(), "LIKE in a column list is", "")
	}
	src, err := b.Relation(n.Relation)
	if err != nil {
		return err
	}
	options := b.likeOptions(n, out.likes)
	out.likes++
	has := func(o ast.TableLikeOption) bool { return options&(o|ast.CREATE_TABLE_LIKE_ALL) != 0 }
	strict := b.Options.StrictStatements
	to := map[int]int{}
	for _, i := range src.ShownColumns() {
		c := src.Columns[i]
		if ColumnNamed(r.Columns, c.Name) >= 0 {
			return b.Errorf(n.Relation.Location(), scope.StateDuplicateColumn,
				"column %q specified more than once", c.Name)
		}
		to[i] = len(r.Columns)
		now := catalog.Column{Name: c.Name, Type: c.Type, NotNull: c.NotNull}
		if !c.Computed && has(ast.CREATE_TABLE_LIKE_DEFAULTS) &&
			!(strict && c.Identity != catalog.NoIdentity) {
			now.Default = c.Default
		}
		if c.Computed && has(ast.CREATE_TABLE_LIKE_GENERATED) {
			now.Default, now.Computed = c.Default, true
		}
		if text := src.Comments.On(catalog.OnColumn, uint32(i), ""); text != "" &&
			has(ast.CREATE_TABLE_LIKE_COMMENTS) {
			r.Comments = r.Comments.With(catalog.Comment{
				On: catalog.OnColumn, Number: uint32(to[i]),
				Text: text,
			})
		}
		out.scope.Cols = append(out.scope.Cols, scope.Column{
			Table: r.Name, Name: c.Name, Type: c.Type, Index: len(r.Columns),
		})
		r.Columns = append(r.Columns, now)
		if strict && c.Identity != catalog.NoIdentity && has(ast.CREATE_TABLE_LIKE_IDENTITY) {
			if err := b.likeIdentity(src, i, r); err != nil {
				return err
			}
		}
	}
	//weir:unordered each column for itself
	for i, at := range to {
		if c := &r.Columns[at]; c.Computed {
			e := expr.Remap(ExpressionOf(src.Columns[i]), func(i int) int { return to[i] })
			c.Default = expr.AppendExpr(nil, e)
		}
	}
	b.Times(4, func() { b.PayDefinition(src) })
	b.likeChecks(src, r, to, has(ast.CREATE_TABLE_LIKE_CONSTRAINTS))
	b.likeTemplates(src, r, to, has)
	if has(ast.CREATE_TABLE_LIKE_INDEXES) {
		return b.likeIndexes(n, src, r, to, out)
	}
	return nil
}

var likeWords = map[string]ast.TableLikeOption{
	"comments": ast.CREATE_TABLE_LIKE_COMMENTS, "constraints": ast.CREATE_TABLE_LIKE_CONSTRAINTS,
	"defaults": ast.CREATE_TABLE_LIKE_DEFAULTS, "generated": ast.CREATE_TABLE_LIKE_GENERATED,
	"identity": ast.CREATE_TABLE_LIKE_IDENTITY, "indexes": ast.CREATE_TABLE_LIKE_INDEXES,
	"all": ast.CREATE_TABLE_LIKE_ALL - 1,
}

// likeOptions reads INCLUDING and EXCLUDING from the text. The grammar has a separate bit for ALL,
// so it loses what is excluded after it.
func (b *Binder) likeOptions(n *ast.TableLikeClause, index int) (options ast.TableLikeOption) {
	if !b.Options.StrictStatements {
		return n.Options
	}
	words := b.Raw.LikeWords(index, b.Meter)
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

// likeIdentity gives the last column of r a sequence of its own, like that of a column of src.
func (b *Binder) likeIdentity(src *catalog.Relation, from int, r *catalog.Relation) error {
	to := len(r.Columns) - 1
	r.Columns[to].Identity = src.Columns[from].Identity
	if err := b.Sequences().Number(r, to, nil); err != nil {
		return err
	}
	if model := b.Catalog.OwnedBy(src.ID, from); model != nil {
		options := *model.Sequence
		options.Table, options.Column = 0, 0
		b.Numbered[len(b.Numbered)-1].Sequence.Sequence = &options
	}
	return nil
}

// likeUnique declares a copy of a unique constraint.
func likeUnique(src *catalog.Relation, u catalog.Unique) declared {
	c := ast.NewConstraint(ast.CONSTR_UNIQUE)
	c.Keys, c.NullsNotDistinct = ast.NewNodeList(), u.NullsNotDistinct
	c.Deferrable, c.Initdeferred = u.Timing != catalog.Immediate, u.Timing == catalog.InitiallyDelayed
	for _, i := range u.Columns {
		c.Keys.Append(ast.NewString(src.Columns[i].Name))
	}
	return declared{c, -1}
}

// likeChecks copies CHECK constraints: those that are the length of a varchar belong to its type.
func (b *Binder) likeChecks(src, r *catalog.Relation, to map[int]int, all bool) {
	names := make([]string, len(r.Columns))
	for i, c := range r.Columns {
		names[i] = c.Name
	}
	for _, k := range src.Checks {
		if !all && !IsLength(src, k) {
			continue
		}
		e, _, err := expr.DecodeExpr(k.Expr)
		if err != nil {
			continue // it was bound by an older library
		}
		e = expr.Remap(e, func(i int) int { return to[i] })
		r.Checks = append(r.Checks, catalog.Check{
			Name: k.Name, SQL: expr.Print(e, names), Expr: expr.AppendExpr(nil, e),
		})
	}
}

// likeIndexes copies the primary key and the indexes, under names of their own.
func (b *Binder) likeIndexes(
	n *ast.TableLikeClause, src, r *catalog.Relation, to map[int]int, out *tableShape,
) error {
	if _, key := src.PrimaryKey(); len(key) > 0 {
		if out.key != nil {
			return b.Errorf(n.Relation.Location(), scope.StateBadTable,
				"multiple primary keys for a table are not allowed")
		}
		for _, k := range key {
			out.key = append(out.key, to[k])
		}
	}
	for _, u := range src.Uniques {
		switch {
		case u.Primary:
		case b.Options.StrictStatements && u.Where != nil:
			return b.Unsupported(n.Relation.Location(), "copying a unique index with a condition is",
				"Write EXCLUDING INDEXES, and create the indexes afterwards.")
		case b.Options.StrictStatements:
			out.declared = append(out.declared, likeUnique(src, u))
		default:
			b.Notice("01000", "the unique constraint \""+u.Name+"\" is not copied",
				"Add it to the new table.")
		}
	}
	for _, x := range b.Catalog.Indexes(src.ID) {
		if b.Options.StrictStatements && src.UniqueBy(x.ID) != nil {
			continue // its constraint brings it
		}
		again := catalog.Index{SQL: x.SQL, Columns: slices.Clone(x.Columns)}
		for i := range again.Columns {
			again.Columns[i].Column = to[again.Columns[i].Column]
		}
		if where, _, err := expr.DecodeExpr(src.Condition(x)); err == nil {
			again.Where = expr.AppendExpr(nil, expr.Remap(where, func(i int) int { return to[i] }))
		}
		again.Name = b.indexName(r, &again)
		for same := 1; slices.ContainsFunc(out.indexes, func(o *catalog.Index) bool {
			b.Pay(1)
			return o.Name == again.Name
		}); same++ {
			again.Name = strings.TrimRight(again.Name, "0123456789") + strconv.Itoa(same)
		}
		out.indexes = append(out.indexes, &again)
	}
	return nil
}

// IsLength reports whether a CHECK is the length of a varchar, which belongs to the type of a
// column.
func IsLength(r *catalog.Relation, k catalog.Check) bool {
	e, _, err := expr.DecodeExpr(k.Expr)
	if err != nil || !strings.HasSuffix(k.Name, "_check") {
		return false
	}
	cols := expr.Columns(e)
	return len(cols) == 1 && strings.HasPrefix(k.SQL,
		"(length("+parse.QuoteIdent(r.Columns[cols[0]].Name)+") <= ")
}
