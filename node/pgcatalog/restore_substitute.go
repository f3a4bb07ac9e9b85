package pgcatalog

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// Substitute is what a session does in place of a statement of a dump that Weir would refuse.
type Substitute struct {
	Tag        string
	Statements []string // to run in one transaction; often none
	// Reloads is the empty relation that a worker of pg_restore --jobs is about to fill, or nil.
	Reloads *catalog.Relation
}

// dropsPostData matches the statement of --clean for the rule of postData, or its former name.
var dropsPostData = regexp.MustCompile(
	`^DROP RULE (IF EXISTS )?"?(` + postDataRule + `|weir_row_security)"? ON `)

// dropsQuery matches the statement with which --clean removes the postponed query of a view. It has
// no form with IF EXISTS.
var dropsQuery = regexp.MustCompile(`^CREATE OR REPLACE VIEW .*\..* AS\nSELECT\n    NULL::`)

// SubstituteFor returns the substitute for a statement, or nil if it runs as written.
func SubstituteFor(raw *parse.Raw, state State, settings map[string]string) *Substitute {
	cat, restoring := state.Catalog(), Restoring(settings)
	if s, ok := raw.Tree.(*ast.AlterTableStmt); ok && concernsMarkedKey(s, cat, restoring) {
		return &Substitute{Tag: "ALTER TABLE"}
	}
	if !restoring {
		return nil
	}
	switch s := raw.Tree.(type) {
	case *ast.DropStmt:
		if dropsPostData.MatchString(raw.Text) {
			return &Substitute{Tag: "DROP RULE"}
		}
		if len(bind.Items(s.Objects)) == 1 && s.Behavior != ast.DropCascade && !raw.Clauses.Stream {
			return substituteDrop(s, state)
		}
	case *ast.AlterOwnerStmt: // of --create; a database has members instead
		if s.ObjectType == ast.OBJECT_DATABASE {
			return &Substitute{Tag: "ALTER DATABASE"}
		}
	case *ast.CreateSchemaStmt:
		if s.Authrole == nil && !bind.HasItems(s.SchemaElts) && precedesRestore(state, s.Schemaname) {
			return &Substitute{Tag: "CREATE SCHEMA"}
		}
	case *ast.ViewStmt:
		if _, exists := cat.SchemaNamed(s.View.SchemaName); !exists && dropsQuery.MatchString(raw.Text) {
			return &Substitute{Tag: "CREATE VIEW"}
		}
	case *ast.TruncateStmt:
		if list := bind.Items(s.Relations); len(list) == 1 {
			name, _ := list[0].(*ast.RangeVar)
			r := relationOf(cat, name)
			if r != nil && (r.Kind == catalog.Stream || r.Kind == catalog.Table) && !name.Inh &&
				!s.RestartSeqs && s.Behavior != ast.DropCascade && !MayHaveRows(state, r.ID) {
				return &Substitute{Tag: "TRUNCATE TABLE", Reloads: r}
			}
		}
	case *ast.RefreshMatViewStmt: // it is refused after a write of the same transaction
		if r := relationOf(cat, s.Relation); r != nil && r.Kind == catalog.View && !s.SkipData {
			return &Substitute{Tag: "REFRESH MATERIALIZED VIEW"}
		}
	}
	return nil
}

// concernsMarkedKey reports whether a statement is pg_dump's ALTER TABLE ONLY that adds or drops a
// primary key that the table's marker declares. Such a key comes and goes with its table.
func concernsMarkedKey(s *ast.AlterTableStmt, cat *catalog.Catalog, restoring bool) bool {
	r := relationOf(cat, s.Relation)
	if r == nil || r.Kind != catalog.Table || r.RowNumber() >= 0 || s.Relation.Inh ||
		len(bind.Items(s.Cmds)) != 1 {
		return false
	}
	cmd, ok := s.Cmds.Items[0].(*ast.AlterTableCmd)
	if ok && cmd.Subtype == ast.AT_DropConstraint {
		return restoring && cmd.Name == catalog.KeyName(r)
	}
	if !ok || cmd.Subtype != ast.AT_AddConstraint || !r.Versioned && !restoring {
		return false
	}
	c, ok := cmd.Def.(*ast.Constraint)
	return ok && c.Contype == ast.CONSTR_PRIMARY && !c.Deferrable && c.Conname == catalog.KeyName(r) &&
		slices.EqualFunc(r.Key, bind.Items(c.Keys), func(column int, n ast.Node) bool {
			name, ok := n.(*ast.String)
			return ok && name.SVal == r.Columns[column].Name
		})
}

// substituteDrop handles the statements of --clean.
func substituteDrop(s *ast.DropStmt, state State) *Substitute {
	list, ok := s.Objects.Items[0].(*ast.NodeList)
	if !ok {
		list = s.Objects
	}
	parts, _ := bind.NameParts(list)
	switch cat := state.Catalog(); {
	case s.RemoveType == ast.OBJECT_SCHEMA && len(parts) == 1 && precedesRestore(state, parts[0]):
		return &Substitute{Tag: "DROP SCHEMA"}
	case s.RemoveType == ast.OBJECT_TABLE && len(parts) == 2:
		r := relationOf(cat, &ast.RangeVar{SchemaName: parts[0], RelName: parts[1]})
		if r != nil && r.Kind == catalog.Stream {
			drop := "DROP STREAM " + displayName(cat, r, r.Name, false)
			return &Substitute{Tag: "DROP TABLE", Statements: []string{drop}}
		}
	}
	return nil
}

// SkipsDrop reports whether a DROP ... IF EXISTS of a dump has failed to bind only because it names
// a schema or a type that does not exist, so that its object cannot exist either.
func SkipsDrop(raw *parse.Raw, err error, settings map[string]string) (tag string, skips bool) {
	s, ok := raw.Tree.(*ast.DropStmt)
	if err == nil || !ok || !s.MissingOk || len(bind.Items(s.Objects)) != 1 || !Restoring(settings) {
		return "", false
	}
	e, ok := errors.AsType[*parse.Error](err)
	tag, _, _ = strings.Cut(raw.Text, " IF EXISTS ")
	return tag, ok && (e.SQLState == "3F000" || e.SQLState == "42704")
}

// organisations returns the names of the network's organisations.
func organisations(state State) (out []string) {
	if m, ok := state.(Members); ok {
		for _, role := range m.Members() {
			if role.Name == role.Org {
				out = append(out, role.Name)
			}
		}
	}
	return out
}

// precedesRestore reports whether a restore can neither create nor drop a schema: the network
// maintains it for an organisation, or it has models, which are imported before the restore.
func precedesRestore(state State, schema string) bool {
	all, cat := organisations(state), state.Catalog()
	return len(all) > 1 && slices.Contains(all, schema) ||
		slices.ContainsFunc(cat.Functions(""), func(f *catalog.Function) bool {
			return f.IsModel() && cat.SchemaName(f.Schema) == schema
		})
}
