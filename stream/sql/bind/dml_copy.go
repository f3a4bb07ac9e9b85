package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// copyRows binds COPY. Rows are transferred over the client's connection, and files on the server
// are never accessible.
func (b *binder) copyRows(s *ast.CopyStmt) (statement.Statement, error) {
	at := b.raw.Offset
	if b.rules.Supports(feature.Loads) && s.IsFrom && !s.IsProgram &&
		strings.HasPrefix(s.Filename, statement.LoadPrefix) {
		return b.attach(s)
	}
	switch {
	case s.Filename != "" || s.IsProgram:
		return nil, b.unsupported(at, "COPY with a file on the server is",
			"Use STDIN or STDOUT, or psql's \\copy.")
	case !parse.IsNil(s.WhereClause) && !b.rules.Supports(feature.CopyOptions):
		return nil, b.unsupported(at, "COPY ... WHERE is", "")
	case !parse.IsNil(s.WhereClause) && !s.IsFrom:
		e := b.errorf(at, stateSyntax, "WHERE clause not allowed with COPY TO")
		e.Hint = "Write COPY (SELECT ... WHERE ...) TO."
		return nil, e
	}
	out := &statement.Copy{Delimiter: '\t', Null: `\N`}
	if err := b.copyOptions(s, out); err != nil {
		return nil, err
	}
	if err := b.checkCopyColumns(s.Attlist); err != nil {
		return nil, err
	}
	if s.IsFrom {
		return out, b.copyFrom(s, out)
	}
	q, ok := s.Query.(*ast.SelectStmt)
	if s.Relation != nil {
		if err := b.checkKindFor("COPY", s.Relation); err != nil {
			return nil, err
		}
		q, ok = ast.NewSelectStmt(), true
		q.FromClause = ast.NewNodeList(s.Relation)
		for _, c := range Items(s.Attlist) {
			q.TargetList.Items = append(q.TargetList.Items, ast.NewResTarget("", ast.NewColumnRef(c)))
		}
		if len(q.TargetList.Items) == 0 {
			q.TargetList.Items = b.copiedColumns(s.Relation)
		}
		q.SortClause = b.copyOrder(s.Relation)
	}
	if !ok {
		return nil, b.unsupported(at, "COPY of a statement other than a query is",
			"Run the statement itself, with RETURNING.")
	}
	st, err := b.selectStatement(q)
	if err != nil {
		return nil, err
	}
	out.Query = st.(*statement.Select)
	return out, b.copyForcedColumns(s, out)
}

// checkCopyColumns rejects a column list that names a column twice.
func (b *binder) checkCopyColumns(list *ast.NodeList) error {
	seen := map[string]bool{}
	for _, n := range Items(list) {
		name := LastPart(ast.NewNodeList(n))
		if seen[name] && !b.rules.Has(legacy.CopyRepeatsColumn) {
			return b.errorf(b.raw.Offset, stateDuplicateColumn,
				"column %q specified more than once", name)
		}
		seen[name] = true
	}
	return nil
}

// copiedColumns returns the select list for COPY relation TO, which omits generated columns.
func (b *binder) copiedColumns(n *ast.RangeVar) (out []ast.Node) {
	all := []ast.Node{ast.NewResTarget("", ast.NewColumnRef(&ast.A_Star{}))}
	computed := func(c catalog.Column) bool { return c.Computed }
	r, err := b.relation(n)
	if err != nil || !slices.ContainsFunc(r.Columns, computed) {
		return all
	}
	for _, i := range r.ShownColumns() {
		if c := r.Columns[i]; !c.Computed {
			out = append(out, ast.NewResTarget("", ast.NewColumnRef(ast.NewString(c.Name))))
		}
	}
	return out
}

// copyOrder returns the ORDER BY clause for COPY relation TO. The rows of a stream are written in
// their order of arrival, which COPY FROM then reproduces.
func (b *binder) copyOrder(n *ast.RangeVar) *ast.NodeList {
	if !b.rules.Supports(feature.OrderedCopies) {
		return nil
	}
	if r, err := b.relation(n); err != nil || !r.Events() && r.Kind != catalog.Late {
		return nil
	}
	offset := ast.NewColumnRef(ast.NewString(catalog.HiddenNames[catalog.HiddenOffset]))
	return ast.NewNodeList(ast.NewSortBy(offset, ast.SORTBY_DEFAULT, ast.SORTBY_NULLS_DEFAULT, -1))
}

// copyFrom resolves the target and the column list of COPY FROM.
func (b *binder) copyFrom(s *ast.CopyStmt, out *statement.Copy) error {
	r, err := b.relation(s.Relation)
	if err != nil {
		return err
	}
	if r.Kind != catalog.Table && r.Kind != catalog.Stream {
		return b.errorf(s.Relation.Location(), stateWrongObject, "cannot copy to %q", r.Name)
	}
	out.Name, out.Table, out.Into = r.Name, r.ID, QualifiedName(b.catalog, r)
	out.Identity = slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return c.Identity == catalog.IdentityAlways
	})
	for _, n := range Items(s.Attlist) {
		i, err := b.targetColumn(r, LastPart(ast.NewNodeList(n)), n.Location())
		if err != nil {
			return err
		}
		if r.Columns[i].Computed {
			e := b.errorf(n.Location(), stateBadReference, "column %q is a generated column",
				r.Columns[i].Name)
			e.Detail = "Generated columns cannot be used in COPY."
			return e
		}
		out.Columns = append(out.Columns, r.Columns[i].Name)
		out.Types = append(out.Types, r.Columns[i].Type)
	}
	for _, c := range r.Columns {
		if !HasItems(s.Attlist) && !c.Hidden && !c.Computed {
			out.Columns, out.Types = append(out.Columns, c.Name), append(out.Types, c.Type)
		}
	}
	if err := b.copyForcedColumns(s, out); err != nil {
		return err
	}
	return b.copyWhere(s, r, out)
}

// copyOptions binds the format options.
func (b *binder) copyOptions(s *ast.CopyStmt, out *statement.Copy) error {
	given := map[string]string{}
	for _, n := range Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		name := txt.ToLower(d.Defname)
		if _, twice := given[name]; twice {
			return b.errorf(b.raw.Offset, stateSyntax, "conflicting or redundant options")
		}
		text, ok := settingText(d.Arg)
		if !ok {
			text = "true"
		}
		given[name] = text
		switch {
		case name == "format" && text == "binary" &&
			(s.IsFrom || !b.rules.Has(legacy.BinaryCopyOutRejected)):
			out.Binary = true
		case name == "format" && (text == "csv" || text == "text"):
			out.CSV = text == "csv"
		case name == "format":
			return b.unsupported(b.raw.Offset, "COPY in format "+text+" is", "Use text, csv or binary.")
		case name == "header":
			if err := b.copyHeader(s, text, out); err != nil {
				return err
			}
		case name == "encoding":
			out.Encoding = text
		case name == "freeze" && (b.opts.Temporary || b.rules.Supports(feature.StorageParameters)):
			// Rows need no freezing.
		case name == "delimiter", name == "null",
			slices.Contains(csvOptions, name) && b.rules.Supports(feature.CopyOptions),
			(name == "quote" || name == "escape") && text == `"`:
		case name == "quote", name == "escape", name == "freeze",
			strings.HasPrefix(name, "force_") && !b.rules.Supports(feature.CopyOptions):
			return b.unsupported(b.raw.Offset, "COPY with "+name+" '"+text+"' is", "")
		default:
			return b.errorf(b.raw.Offset, stateSyntax, "option %q not recognized", name)
		}
	}
	if err := b.copyQuotes(s, given, out); err != nil {
		return err
	}
	return b.copyDelimiters(given, out)
}

// copyHeader binds the option HEADER.
func (b *binder) copyHeader(s *ast.CopyStmt, text string, out *statement.Copy) error {
	switch txt.ToLower(text) {
	case "true", "on", "1":
		out.Header = true
	case "false", "off", "0":
	case "match":
		if !s.IsFrom {
			return b.errorf(b.raw.Offset, stateUnsupported,
				`cannot use "match" with HEADER in COPY TO`)
		}
		out.Header, out.Match = true, true
	default:
		return b.errorf(b.raw.Offset, stateSyntax,
			`header requires a Boolean value or "match"`)
	}
	return nil
}

// copyDelimiters sets the delimiter and the text that represents NULL.
func (b *binder) copyDelimiters(given map[string]string, out *statement.Copy) error {
	if out.CSV {
		out.Delimiter, out.Null = ',', ""
	}
	if delimiter, ok := given["delimiter"]; ok {
		reserved := "\"\\\r\n"
		if b.rules.Supports(feature.CopyOptions) {
			reserved = map[bool]string{false: "\\"}[out.CSV] + "\r\n"
		}
		if len(delimiter) != 1 || strings.IndexByte(reserved, delimiter[0]) >= 0 {
			return b.errorf(b.raw.Offset, stateBadParameter,
				"COPY delimiter must be a single one-byte character")
		}
		out.Delimiter = delimiter[0]
	}
	if null, ok := given["null"]; ok {
		out.Null = null
	}
	if quote := cmp.Or(out.Quote, '"'); out.CSV && quote == out.Delimiter {
		return b.errorf(b.raw.Offset, stateBadParameter, "COPY delimiter and quote must be different")
	}
	if out.Quote != 0 && strings.IndexByte(out.Null, out.Quote) >= 0 {
		return b.errorf(b.raw.Offset, stateUnsupported,
			"CSV quote character must not appear in the NULL specification")
	}
	if out.Binary && out.Header {
		return b.errorf(b.raw.Offset, stateUnsupported, "cannot specify HEADER in BINARY mode")
	}
	return b.checkCopyReadable(out)
}

// checkCopyReadable rejects a delimiter or a text for NULL with which the data would read back as
// other values. In the text format, an escaped delimiter n would be a newline.
func (b *binder) checkCopyReadable(c *statement.Copy) error {
	const escapes = ".abcdefghijklmnopqrstuvwxyz0123456789"
	switch at := b.raw.Offset; {
	case !b.rules.Supports(feature.CopyOptions):
	case strings.ContainsAny(c.Null, "\r\n"):
		return b.errorf(at, stateBadParameter,
			"COPY null representation cannot use newline or carriage return")
	case !c.CSV && strings.IndexByte(escapes, c.Delimiter) >= 0:
		return b.errorf(at, stateBadParameter, `COPY delimiter cannot be "%c"`, c.Delimiter)
	case strings.IndexByte(c.Null, c.Delimiter) >= 0:
		return b.errorf(at, stateUnsupported,
			"COPY delimiter must not appear in the NULL specification")
	}
	return nil
}
