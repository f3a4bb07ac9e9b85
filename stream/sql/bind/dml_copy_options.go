package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// csvOptions lists the options of COPY that only CSV has.
var csvOptions = []string{"quote", "escape", "force_quote", "force_not_null", "force_null"}

// copyQuotes checks csvOptions against the format and the direction, and binds QUOTE and ESCAPE.
func (b *binder) copyQuotes(s *ast.CopyStmt, given map[string]string, out *statement.Copy) error {
	for _, name := range csvOptions {
		text, ok := given[name]
		force, problem := strings.HasPrefix(name, "force_"), ""
		switch {
		case !ok, !force && text == `"` && !out.CSV: // every release accepts the latter
		case !out.CSV:
			problem = "available only in CSV mode"
		case name == "force_quote" && s.IsFrom:
			problem = "only available using COPY TO"
		case force && name != "force_quote" && !s.IsFrom:
			problem = "only available using COPY FROM"
		case force:
		case len(text) != 1:
			problem = "must be a single one-byte character"
		case name == "escape":
			out.Escape = text[0]
		case text != `"`:
			out.Quote = text[0]
		}
		if problem != "" {
			return b.errorf(b.raw.Offset, stateUnsupported, "COPY %s %s",
				strings.ReplaceAll(name, "_", " "), problem)
		}
	}
	return nil
}

// copyForcedColumns binds the column lists of FORCE_QUOTE, FORCE_NOT_NULL and FORCE_NULL.
func (b *binder) copyForcedColumns(s *ast.CopyStmt, out *statement.Copy) error {
	for _, n := range Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok || !strings.HasPrefix(txt.ToLower(d.Defname), "force_") {
			continue
		}
		option := txt.ToUpper(d.Defname)
		if _, all := d.Arg.(*ast.A_Star); all && option == "FORCE_QUOTE" {
			out.ForceQuoteAll = true
			continue
		}
		list, ok := d.Arg.(*ast.NodeList)
		if !ok {
			return b.errorf(b.raw.Offset, stateBadParameter,
				"argument to option %q must be a list of column names", d.Defname)
		}
		if err := b.checkCopyColumns(list); err != nil {
			return err
		}
		for _, item := range Items(list) {
			name := LastPart(ast.NewNodeList(item))
			if err := b.checkCopied(s, option, name); err != nil {
				return err
			}
			switch at := slices.Index(out.Columns, name); option {
			case "FORCE_QUOTE":
				out.ForceQuote = append(out.ForceQuote, name)
			case "FORCE_NOT_NULL":
				out.ForceNotNull = append(out.ForceNotNull, at)
			default:
				out.ForceNull = append(out.ForceNull, at)
			}
		}
	}
	return nil
}

// checkCopied checks that an option names one of the copied columns of a relation.
func (b *binder) checkCopied(s *ast.CopyStmt, option, name string) error {
	if s.Relation == nil {
		return nil
	}
	r, err := b.relation(s.Relation)
	if err != nil {
		return err
	}
	i, err := b.targetColumn(r, name, b.raw.Offset)
	if err != nil {
		return err
	}
	listed := func(n ast.Node) bool { return LastPart(ast.NewNodeList(n)) == name }
	if !slices.ContainsFunc(Items(s.Attlist), listed) &&
		(HasItems(s.Attlist) || r.Columns[i].Computed) {
		return b.errorf(b.raw.Offset, stateBadReference, "%s column %q not referenced by COPY",
			option, name)
	}
	return nil
}

// copyWhere binds the condition of COPY FROM. The node evaluates it before it signs the rows, so it
// can use only the values in the data.
func (b *binder) copyWhere(s *ast.CopyStmt, r *catalog.Relation, out *statement.Copy) error {
	if parse.IsNil(s.WhereClause) {
		return nil
	}
	const hint = "Copy into a temporary table, and use INSERT ... SELECT ... WHERE."
	e, err := b.bindCondition(s.WhereClause, &exprContext{
		scope: b.targetScope(r, nil), clause: "COPY FROM WHERE conditions", noTime: true,
	})
	if err != nil {
		return err
	}
	if err := b.checkRowExprs(r, []expr.Expr{e}); err != nil {
		return err
	}
	if expr.CallsRoutine(e) {
		return b.unsupported(b.raw.Offset, "a call of a routine in COPY ... WHERE is", hint)
	}
	position := func(i int) int { return slices.Index(out.Columns, r.Columns[i].Name) }
	for _, i := range expr.Columns(e) {
		if position(i) < 0 {
			return b.unsupported(b.raw.Offset, "COPY ... WHERE on a column that is not copied is", hint)
		}
	}
	out.Where = expr.Remap(e, position)
	return nil
}
