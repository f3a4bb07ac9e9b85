package bind

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// PostgreSQL's storage parameters tune its pages, its planner and its vacuuming, none of which
// affect results. They are validated and removed from a statement before it is bound.

// storageParameter describes the values of a storage parameter: numbers from least to most, or
// Booleans if the two are equal.
type storageParameter struct{ least, most float64 }

// tableParameter looks up a storage parameter of tables and materialized views.
func tableParameter(name string) (storageParameter, bool) {
	switch name {
	case "fillfactor":
		return storageParameter{10, 100}, true
	case "toast_tuple_target":
		return storageParameter{128, 8160}, true
	case "parallel_workers":
		return storageParameter{0, 1024}, true
	case "autovacuum_enabled", "vacuum_truncate", "vacuum_index_cleanup", "user_catalog_table":
		return storageParameter{}, true
	case "autovacuum_vacuum_scale_factor", "autovacuum_vacuum_insert_scale_factor",
		"autovacuum_analyze_scale_factor", "autovacuum_vacuum_cost_delay":
		return storageParameter{0, 100}, true
	case "autovacuum_vacuum_insert_threshold", "autovacuum_vacuum_max_threshold",
		"log_autovacuum_min_duration":
		return storageParameter{-1, math.MaxInt32}, true
	case "autovacuum_vacuum_threshold", "autovacuum_analyze_threshold", "autovacuum_vacuum_cost_limit",
		"autovacuum_freeze_min_age", "autovacuum_freeze_max_age", "autovacuum_freeze_table_age",
		"autovacuum_multixact_freeze_min_age", "autovacuum_multixact_freeze_max_age",
		"autovacuum_multixact_freeze_table_age":
		return storageParameter{0, math.MaxInt32}, true
	}
	return storageParameter{}, false
}

// indexParameter looks up a storage parameter of B-tree indexes.
func indexParameter(name string) (storageParameter, bool) {
	if name == "fillfactor" {
		return tableParameter(name)
	}
	return storageParameter{}, name == "deduplicate_items"
}

// columnParameter looks up a parameter of ALTER COLUMN ... SET.
func columnParameter(name string) (storageParameter, bool) {
	return storageParameter{-1, math.MaxFloat64},
		name == "n_distinct" || name == "n_distinct_inherited"
}

// ignoringStorage binds a statement without its storage parameters.
func (b *binder) ignoringStorage() (statement.Statement, error) {
	f := storageFilter{b: b}
	tree := f.statement(b.raw.Tree)
	switch {
	case !b.rules.Supports(feature.StorageParameters):
		return b.legacyWithStorage(f.found)
	case f.err != nil:
		return nil, f.err
	case f.found:
		raw := *b.raw // sessions share the original
		raw.Tree, b.raw = tree, &raw
	}
	return b.bindStatement()
}

// storageFilter copies a statement without its storage parameters, the default tablespace and the
// default access method.
type storageFilter struct {
	b     *binder
	found bool  // something was removed
	err   error // about the first invalid parameter
}

func (f *storageFilter) statement(tree ast.Stmt) ast.Stmt {
	switch s := tree.(type) {
	case *ast.CreateStmt:
		out := *s
		out.Options = f.options(s.Options, tableParameter, false)
		f.clear(&out.TableSpaceName, defaultTablespace)
		f.clear(&out.AccessMethod, "heap")
		for _, n := range Items(s.TableElts) {
			f.checkElement(n)
		}
		return &out
	case *ast.CreateTableAsStmt:
		out, into := *s, *s.Into
		into.Options, out.Into = f.options(into.Options, tableParameter, false), &into
		f.clear(&into.TableSpaceName, defaultTablespace)
		f.clear(&into.AccessMethod, "heap")
		if s.ObjType != ast.OBJECT_MATVIEW {
			f.rejectAll(into.Options)
		}
		return &out
	case *ast.IndexStmt:
		out := *s
		if s.AccessMethod == "" || s.AccessMethod == "btree" {
			out.Options = f.options(s.Options, indexParameter, false)
			f.rejectAll(out.Options)
		}
		f.clear(&out.TableSpace, defaultTablespace)
		return &out
	case *ast.AlterTableStmt:
		out := *s
		out.Cmds = ast.NewNodeList()
		for _, n := range Items(s.Cmds) {
			if cmd, ok := n.(*ast.AlterTableCmd); !ok {
				out.Cmds.Append(n)
			} else if cmd = f.subcommand(s, *cmd); cmd != nil {
				out.Cmds.Append(cmd)
			}
		}
		return &out
	}
	return tree
}

const defaultTablespace = "pg_default"

func (f *storageFilter) clear(name *string, standard string) {
	if *name == standard {
		*name, f.found = "", true
	}
}

// subcommand returns what remains of a subcommand of ALTER, or nil if nothing does.
func (f *storageFilter) subcommand(
	s *ast.AlterTableStmt, cmd ast.AlterTableCmd,
) *ast.AlterTableCmd {
	list, _ := cmd.Def.(*ast.NodeList)
	switch cmd.Subtype {
	case ast.AT_SetRelOptions, ast.AT_ResetRelOptions:
		r, _ := f.b.relation(s.Relation)
		if r != nil && !r.Indexable() && r.Kind != catalog.Stream {
			return &cmd
		}
		lookup := tableParameter
		if r == nil && f.b.isIndex(s.Relation) {
			lookup = indexParameter
		}
		left := f.options(list, lookup, cmd.Subtype == ast.AT_ResetRelOptions)
		if cmd.Def = left; !HasItems(left) {
			return nil
		}
		if r == nil && f.b.isIndex(s.Relation) {
			f.rejectAll(left)
		}
		return &cmd
	case ast.AT_SetOptions, ast.AT_ResetOptions:
		f.rejectAll(f.options(list, columnParameter, cmd.Subtype == ast.AT_ResetOptions))
		cmd.Subtype = ast.AT_SetStatistics // which only checks the column
		return &cmd
	case ast.AT_SetUnLogged, ast.AT_DropOids:
	case ast.AT_SetTableSpace:
		if cmd.Name != defaultTablespace {
			return &cmd
		}
		f.err = cmp.Or(f.err, f.b.checkKindFor("SET TABLESPACE", s.Relation))
	default:
		f.checkElement(cmd.Def)
		return &cmd
	}
	f.found = true
	return nil
}

// checkElement validates the storage clauses of a column or constraint, which the binder ignores.
func (f *storageFilter) checkElement(n ast.Node) {
	if !f.b.rules.Supports(feature.StorageParameters) || f.err != nil {
		return
	}
	switch n := n.(type) {
	case *ast.ColumnDef:
		if !slices.Contains([]string{"", "default", "pglz", "lz4"}, n.Compression) {
			f.err = f.b.errorf(n.Location(), stateBadParameter, "invalid compression method %q",
				n.Compression)
		} else if HasItems(n.Fdwoptions) {
			f.err = f.b.unsupported(n.Location(), "OPTIONS of a column are", "Leave them out.")
		}
		for _, c := range Items(n.Constraints) {
			f.checkElement(c)
		}
	case *ast.Constraint:
		if n.Indexspace != "" && n.Indexspace != defaultTablespace {
			f.err = f.b.unsupported(n.Location(), "TABLESPACE is", hintStorage)
		} else if n.Contype == ast.CONSTR_PRIMARY || n.Contype == ast.CONSTR_UNIQUE {
			f.rejectAll(f.options(n.Options, indexParameter, false))
		}
	}
}

// checkNames rejects the parts of a list of options, including Weir's own, that would be ignored.
func (f *storageFilter) checkNames(list *ast.NodeList, reset bool) error {
	seen, at := map[[2]string]bool{}, f.b.raw.Offset
	for _, n := range Items(list) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		name := [2]string{d.Defnamespace, d.Defname}
		switch _, storage := tableParameter(d.Defname); {
		case reset && d.Arg != nil:
			return f.b.errorf(at, stateSyntax, "RESET must not include values for parameters")
		case d.Defnamespace != "" && (d.Defnamespace != "toast" || !storage):
			return f.b.errorf(at, stateBadParameter, "unrecognized parameter namespace %q",
				d.Defnamespace)
		case seen[name] && !reset:
			return f.b.errorf(at, stateBadParameter, "parameter %q specified more than once",
				d.Defname)
		}
		seen[name] = true
	}
	return nil
}

// options returns the options in list that are not storage parameters.
func (f *storageFilter) options(
	list *ast.NodeList, lookup func(name string) (storageParameter, bool), reset bool,
) *ast.NodeList {
	if f.err == nil {
		f.err = f.checkNames(list, reset)
	}
	return ast.NewNodeList(slices.DeleteFunc(slices.Clone(Items(list)), func(n ast.Node) bool {
		d, ok := n.(*ast.DefElem)
		if !ok {
			return false
		}
		if on, ok := booleanOption(d); d.Defname == "oids" && ok && !on {
			f.found = true
			return true
		}
		p, known := lookup(d.Defname)
		if !known {
			return false
		}
		if f.found = true; !reset && f.err == nil {
			f.err = f.checkValue(d, p)
		}
		return true
	})...)
}

// rejectAll reports the first option in list, if any, as unknown.
func (f *storageFilter) rejectAll(list *ast.NodeList) {
	for _, n := range Items(list) {
		if d, ok := n.(*ast.DefElem); ok && f.err == nil {
			f.err = f.b.unknownOption(&catalog.Relation{}, d)
		}
	}
}

func (f *storageFilter) checkValue(d *ast.DefElem, p storageParameter) error {
	text, at := optionText(d), f.b.raw.Offset
	_, valid := booleanOption(d)
	if p.least != p.most {
		n, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if valid = err == nil; valid && !(p.least <= n && n <= p.most) {
			return f.b.errorf(at, stateBadParameter, "value %s out of bounds for option %q", text,
				d.Defname)
		}
	}
	if valid || d.Defname == "vacuum_index_cleanup" && strings.EqualFold(text, "auto") {
		return nil
	}
	return f.b.errorf(at, stateBadParameter, "invalid value for option %q: %s", d.Defname, text)
}

// checkStorage validates the argument of a subcommand that has no effect.
func (c *alteration) checkStorage(cmd *ast.AlterTableCmd) error {
	if c.b.rules.Has(legacy.StorageArgumentsUnchecked) {
		return nil
	}
	words := map[ast.AlterTableType][]string{
		ast.AT_SetStorage:     {"default", "plain", "external", "extended", "main"},
		ast.AT_SetCompression: {"default", "pglz", "lz4"},
	}[cmd.Subtype]
	if to, ok := cmd.Def.(*ast.String); ok && words != nil &&
		!slices.Contains(words, txt.ToLower(to.SVal)) {
		return c.b.errorf(c.at, stateBadParameter, "invalid storage type or compression method %q",
			to.SVal)
	}
	if cmd.Subtype == ast.AT_ClusterOn && c.next.TakesConstraint(cmd.Name) &&
		!slices.ContainsFunc(c.b.catalog.Indexes(c.old.ID),
			func(x *catalog.Index) bool { return x.Name == cmd.Name }) {
		return c.b.errorf(c.at, stateNoObject, "index %q for table %q does not exist", cmd.Name,
			c.old.Name)
	}
	return nil
}

// checkKindFor rejects a plain view or a sequence in a command that needs stored rows. The command
// itself reports a name that does not resolve.
func (b *binder) checkKindFor(command string, n *ast.RangeVar) error {
	if b.rules.Has(legacy.RelationKindUnchecked) {
		return nil
	}
	r, _ := b.relation(n)
	if r == nil || r.Kind != catalog.PlainView && r.Kind != catalog.Numbers || r.Beside() {
		return nil
	}
	e := b.errorf(n.Location(), stateWrongObject, "%s cannot be applied to %s", command,
		b.dependent(r))
	if command == "COPY" {
		e.Hint = "Write COPY (SELECT ...) TO."
	}
	return e
}
