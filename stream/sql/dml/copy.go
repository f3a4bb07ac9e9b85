package dml

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// CopyRows binds COPY. Rows are transferred over the client's connection, and files on the server
// are never accessible.
func (b *Binder) CopyRows(s *ast.CopyStmt) (statement.Statement, error) {
	at := b.Raw.Offset
	if b.Options.Programs && s.IsFrom && !s.IsProgram &&
		strings.HasPrefix(s.Filename, statement.LoadPrefix) {
		return b.attach(s)
	}
	switch {
	case s.Filename != "" || s.IsProgram:
		return nil, b.Unsupported(at, "COPY with a file on the server is",
			"Use STDIN or STDOUT, or psql's \\copy.")
	case !parse.IsNil(s.WhereClause):
		return nil, b.Unsupported(at, "COPY ... WHERE is", "")
	}
	out := &statement.Copy{Delimiter: '\t', Null: `\N`}
	if err := b.copyOptions(s, out); err != nil {
		return nil, err
	}
	if err := b.checkCopyColumns(s); err != nil {
		return nil, err
	}
	if s.IsFrom {
		return out, b.copyFrom(s, out)
	}
	q, ok := s.Query.(*ast.SelectStmt)
	if s.Relation != nil {
		q, ok = ast.NewSelectStmt(), true
		q.FromClause = ast.NewNodeList(s.Relation)
		for _, c := range scope.Items(s.Attlist) {
			q.TargetList.Items = append(q.TargetList.Items, ast.NewResTarget("", ast.NewColumnRef(c)))
		}
		if len(q.TargetList.Items) == 0 {
			q.TargetList.Items = b.copiedColumns(s.Relation)
		}
	}
	if !ok {
		return nil, b.Unsupported(at, "COPY of a statement other than a query is", "")
	}
	st, err := b.SelectStatement(q)
	if err != nil {
		return nil, err
	}
	out.Query = st.(*statement.Select)
	return out, nil
}

// checkCopyColumns rejects a column list that names a column twice.
func (b *Binder) checkCopyColumns(s *ast.CopyStmt) error {
	seen := map[string]bool{}
	for _, n := range scope.Items(s.Attlist) {
		name := scope.LastPart(ast.NewNodeList(n))
		if seen[name] && b.Options.StrictStatements {
			return b.Errorf(b.Raw.Offset, scope.StateDuplicateColumn,
				"column %q specified more than once", name)
		}
		seen[name] = true
	}
	return nil
}

// copiedColumns returns the select list for COPY relation TO, which omits generated columns.
func (b *Binder) copiedColumns(n *ast.RangeVar) (out []ast.Node) {
	all := []ast.Node{ast.NewResTarget("", ast.NewColumnRef(&ast.A_Star{}))}
	computed := func(c catalog.Column) bool { return c.Computed }
	r, err := b.Relation(n)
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

// copyFrom resolves the target and the column list of COPY FROM.
func (b *Binder) copyFrom(s *ast.CopyStmt, out *statement.Copy) error {
	r, err := b.Relation(s.Relation)
	if err != nil {
		return err
	}
	if r.Kind != catalog.Table && r.Kind != catalog.Stream {
		return b.Errorf(s.Relation.Location(), scope.StateWrongObject, "cannot copy to %q", r.Name)
	}
	out.Name, out.Table, out.Into = r.Name, r.ID, scope.QualifiedName(b.Catalog, r)
	out.Identity = slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return c.Identity == catalog.IdentityAlways
	})
	for _, n := range scope.Items(s.Attlist) {
		i, err := b.targetColumn(r, scope.LastPart(ast.NewNodeList(n)), n.Location())
		if err != nil {
			return err
		}
		if r.Columns[i].Computed {
			e := b.Errorf(n.Location(), scope.StateBadReference, "column %q is a generated column",
				r.Columns[i].Name)
			e.Detail = "Generated columns cannot be used in COPY."
			return e
		}
		out.Columns = append(out.Columns, r.Columns[i].Name)
		out.Types = append(out.Types, r.Columns[i].Type)
	}
	for _, c := range r.Columns {
		if !scope.HasItems(s.Attlist) && !c.Hidden && !c.Computed {
			out.Columns, out.Types = append(out.Columns, c.Name), append(out.Types, c.Type)
		}
	}
	return nil
}

// copyOptions binds the format options.
func (b *Binder) copyOptions(s *ast.CopyStmt, out *statement.Copy) error {
	given := map[string]string{}
	for _, n := range scope.Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		name := strings.ToLower(d.Defname)
		if _, twice := given[name]; twice {
			return b.Errorf(b.Raw.Offset, scope.StateSyntax, "conflicting or redundant options")
		}
		text, ok := scope.SettingText(d.Arg)
		if !ok {
			text = "true"
		}
		given[name] = text
		switch {
		case name == "format" && text == "binary" && (s.IsFrom || !b.Options.Former):
			out.Binary = true
		case name == "format" && (text == "csv" || text == "text"):
			out.CSV = text == "csv"
		case name == "format":
			return b.Unsupported(b.Raw.Offset, "COPY in format "+text+" is", "Use text, csv or binary.")
		case name == "header":
			if err := b.copyHeader(s, text, out); err != nil {
				return err
			}
		case name == "encoding":
			out.Encoding = text
		case name == "freeze" && (b.Options.Temporary || b.Options.MoreDDL): // rows need no freezing
		case name == "delimiter", name == "null",
			(name == "quote" || name == "escape") && text == `"`:
		case name == "quote", name == "escape", name == "freeze", strings.HasPrefix(name, "force_"):
			return b.Unsupported(b.Raw.Offset, "COPY with "+name+" '"+text+"' is", "")
		default:
			return b.Errorf(b.Raw.Offset, scope.StateSyntax, "option %q not recognized", name)
		}
	}
	return b.copyDelimiters(given, out)
}

// copyHeader binds the option HEADER.
func (b *Binder) copyHeader(s *ast.CopyStmt, text string, out *statement.Copy) error {
	switch strings.ToLower(text) {
	case "true", "on", "1":
		out.Header = true
	case "false", "off", "0":
	case "match":
		if !s.IsFrom {
			return b.Errorf(b.Raw.Offset, scope.StateUnsupported,
				`cannot use "match" with HEADER in COPY TO`)
		}
		out.Header, out.Match = true, true
	default:
		return b.Errorf(b.Raw.Offset, scope.StateSyntax,
			`header requires a Boolean value or "match"`)
	}
	return nil
}

// copyDelimiters sets the delimiter and the text that represents NULL.
func (b *Binder) copyDelimiters(given map[string]string, out *statement.Copy) error {
	if out.CSV {
		out.Delimiter, out.Null = ',', ""
	}
	if delimiter, ok := given["delimiter"]; ok {
		if len(delimiter) != 1 || strings.ContainsAny(delimiter, "\"\\\r\n") {
			return b.Errorf(b.Raw.Offset, scope.StateBadParameter,
				"COPY delimiter must be a single one-byte character")
		}
		out.Delimiter = delimiter[0]
	}
	if null, ok := given["null"]; ok {
		out.Null = null
	}
	if out.Binary && out.Header {
		return b.Errorf(b.Raw.Offset, scope.StateUnsupported, "cannot specify HEADER in BINARY mode")
	}
	return nil
}
