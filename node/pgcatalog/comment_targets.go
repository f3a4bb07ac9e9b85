package pgcatalog

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/node/pgwire"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// commentTargets has the catalog and column that list the objects of a kind.
var commentTargets = map[ast.ObjectType]struct{ kind, catalog, column string }{
	ast.OBJECT_ROLE:          {"role", "pg_roles", "rolname"},
	ast.OBJECT_EXTENSION:     {"extension", "pg_extension", "extname"},
	ast.OBJECT_PUBLICATION:   {"publication", "pg_publication", "pubname"},
	ast.OBJECT_LANGUAGE:      {"language", "pg_language", "lanname"},
	ast.OBJECT_TABLESPACE:    {"tablespace", "pg_tablespace", "spcname"},
	ast.OBJECT_ACCESS_METHOD: {"access method", "pg_am", "amname"},
}

// CheckCommentTarget checks the object of a comment that is not stored.
func CheckCommentTarget(raw *parse.Raw, s Source) error {
	c, name := raw.Tree.(*ast.CommentStmt), ""
	if n, ok := c.Object.(*ast.String); ok {
		name = n.SVal
	}
	target, listed := commentTargets[c.Objtype]
	linked, hasServers := s.State.(Linked)
	switch {
	case c.Objtype == ast.OBJECT_SCHEMA, c.Objtype == ast.OBJECT_POLICY,
		c.Objtype == ast.OBJECT_SEQUENCE: // the binder's
		return nil
	case c.Objtype == ast.OBJECT_DATABASE:
		return nil // as in PostgreSQL, since a dump can be restored under another name
	case c.Objtype == ast.OBJECT_EXTENSION && skippedExtensions[name] != "":
		return nil // a dump comments on the extension whose creation was skipped
	case c.Objtype == ast.OBJECT_FOREIGN_SERVER && hasServers:
		target.kind = "server"
		if slices.ContainsFunc(serverRows(linked), func(r []value.Datum) bool { return r[0].S == name }) {
			return nil
		}
	case !listed:
		return &pgwire.Error{
			SQLState: "0A000", Message: "a comment on this kind of object is not supported",
			Hint: "Comment on a table, view, sequence, column, index, constraint, routine or type.",
		}
	case slices.ContainsFunc((&tables{Source: s}).rows()[target.catalog](),
		func(r row) bool { return r[target.column] == name }):
		return nil
	}
	return &pgwire.Error{
		SQLState: "42704", Message: fmt.Sprintf("%s %q does not exist", target.kind, name),
	}
}
