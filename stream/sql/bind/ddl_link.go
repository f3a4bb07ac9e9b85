package bind

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

func (b *binder) createServer(s *ast.CreateForeignServerStmt) (statement.Statement, error) {
	if s.Fdwname != "weir" || s.Servertype != "" || s.Version != "" {
		return nil, b.unsupported(b.raw.Offset, "this kind of server is", serverHint)
	}
	return b.serverOptions(s.Options, &statement.Server{
		Action: statement.CreateServer, Names: []string{s.Servername}, Optional: s.IfNotExists,
	})
}

func (b *binder) alterServer(s *ast.AlterForeignServerStmt) (statement.Statement, error) {
	if s.HasVersion || s.Version != "" {
		return nil, b.unsupported(b.raw.Offset, "the VERSION of a server is", "Leave it out.")
	}
	return b.serverOptions(s.Options,
		&statement.Server{Action: statement.AlterServer, Names: []string{s.Servername}})
}

const serverHint = "Write CREATE SERVER name FOREIGN DATA WRAPPER weir OPTIONS (trust " +
	"'HEIGHT:HASH') or (database 'NAME'). Addresses and tokens belong in a node's config/links.toml."

func (b *binder) serverOptions(list *ast.NodeList, st *statement.Server) (
	statement.Statement, error,
) {
	if !b.rules.Supports(feature.Links) {
		return nil, b.unsupported(b.raw.Offset, st.Tag()+" is", "It needs protocol version 3.")
	}
	databases := b.rules.Supports(feature.PrivateDatabases)
	if items := Items(list); len(items) == 1 {
		if d, ok := items[0].(*ast.DefElem); ok {
			switch text, _ := d.Arg.(*ast.String); {
			case text == nil:
			case d.Defname == "trust":
				st.Trust = text.SVal
				return st, nil
			case d.Defname == "database" && databases && text.SVal != "":
				st.Database = text.SVal
				return st, nil
			}
		}
	}
	e := b.errorf(b.raw.Offset, stateBadParameter, "a server has exactly one option, trust")
	if databases {
		e.Message += " or database"
	}
	e.Hint = serverHint
	return nil, e
}

func (b *binder) dropServers(s *ast.DropStmt) (statement.Statement, error) {
	if s.Behavior == ast.DropCascade {
		return nil, b.unsupported(b.raw.Offset, "DROP SERVER ... CASCADE is",
			"Drop the relations that weir_links lists first.")
	}
	st := &statement.Server{Action: statement.DropServer, Optional: s.MissingOk}
	for _, n := range Items(s.Objects) {
		switch n := n.(type) {
		case *ast.String:
			st.Names = append(st.Names, n.SVal)
		case *ast.NodeList:
			st.Names = append(st.Names, LastPart(n))
		}
	}
	return st, nil
}

// link applies the FROM NETWORK clause, if any, to a new definition, and returns its servers.
func (b *binder) link(r *catalog.Relation) ([]string, error) {
	l := b.raw.Clauses.Link
	switch {
	case l == nil:
		return nil, nil
	case !b.rules.Supports(feature.Links):
		return nil, b.needsVersion3(l.At, "FROM NETWORK")
	case len(r.Columns) == 0 || r.Columns[0].Name != catalog.NetworkColumn ||
		r.Columns[0].Type != value.Of(value.Text):
		return nil, b.errorf(l.At, stateBadTable,
			"the first column of a linked relation must be: network text")
	case r.Schema == catalog.Temporary || len(r.References) > 0 || len(r.Watermarks) > 1 ||
		r.KeepsSigners() || r.Options.Get(catalog.OptionCorrections) != "":
		return nil, b.errorf(l.At, stateBadTable, "a linked relation cannot be temporary, or have "+
			"foreign keys, several watermarks, lineage or corrections")
	}
	for _, c := range r.Columns {
		if len(c.Default)+len(b.newSequences) > 0 {
			return nil, b.errorf(l.At, stateBadTable,
				"a linked relation cannot have defaults or generated columns")
		}
	}
	if r.Options = r.Options.With(catalog.OptionLinkName, l.Source.Name); l.Source.Schema != "public" {
		r.Options = r.Options.With(catalog.OptionLinkSchema, l.Source.Schema)
	}
	return serverNames(l.Servers), nil
}

// levelOption binds the option level of a new linked relation.
func (b *binder) levelOption(r *catalog.Relation, d *ast.DefElem) error {
	n, ok := d.Arg.(*ast.Integer)
	if !ok || n.IVal < 1 || n.IVal > catalog.MaxLinkLevel {
		return b.errorf(d.Location(), stateBadParameter, "level must be between 1 and %d",
			catalog.MaxLinkLevel)
	}
	r.Options = r.Options.With(catalog.OptionLinkLevel, strconv.Itoa(n.IVal))
	return nil
}

// isMaxLagOption reports whether d is the option max_lag of a linked relation.
func (b *binder) isMaxLagOption(r *catalog.Relation, d *ast.DefElem) bool {
	return d.Defname == catalog.OptionMaxLag && (r.Linked() || b.raw.Clauses.Link != nil) &&
		!b.rules.Has(legacy.StaleLinksAreRead)
}

// maxLagOption sets or resets that option.
func (b *binder) maxLagOption(r *catalog.Relation, d *ast.DefElem, reset bool) error {
	text, _ := d.Arg.(*ast.String)
	stored := ""
	switch {
	case reset:
	case isZeroSpan(d.Arg):
		stored = "0"
	case text == nil:
		return b.errorf(d.Location(), stateBadParameter,
			"max_lag must be 0 or an interval, such as '1 minute'")
	default:
		micros, err := b.spanText(d.Location(), d.Defname, text.SVal)
		if err != nil {
			return err
		}
		if micros < catalog.MinMaxLag {
			return b.errorf(d.Location(), stateBadParameter, "max_lag must be 0 or at least %d seconds",
				catalog.MinMaxLag/1_000_000)
		}
		stored = strconv.FormatInt(micros, 10)
	}
	r.Options = r.Options.With(catalog.OptionMaxLag, stored)
	return nil
}

// linkWithoutColumns rejects a FROM NETWORK clause whose columns no node has filled in.
func (b *binder) linkWithoutColumns(l *parse.Link) error {
	e := b.errorf(l.At, stateBadTable, "the columns of the linked relation are not known")
	e.Hint = "List them, starting with network text, or run the statement in a session of a node " +
		"that has the server's database, or has the server in its config/links.toml."
	return e
}

// alterLink binds ALTER STREAM | TABLE ... ADD | DROP FROM NETWORK.
func (b *binder) alterLink(a *parse.AlterLink) (statement.Statement, error) {
	r, err := b.relationNamed(a.Relation)
	if err != nil {
		return nil, err
	}
	if !r.Linked() {
		return nil, b.errorf(a.Relation.At, stateWrongObject,
			"%q was not created FROM NETWORK", r.Name)
	}
	return &statement.AlterLink{Relation: r.ID, Servers: serverNames(a.Servers), Drop: a.Drop}, nil
}

func serverNames(list []parse.Name) (names []string) {
	for _, n := range list {
		names = append(names, n.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
