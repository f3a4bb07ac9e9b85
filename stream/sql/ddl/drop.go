package ddl

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// kindWords maps relation kinds to their names in messages.
var kindWords = map[catalog.Kind]string{
	catalog.Stream: "stream", catalog.Table: "table", catalog.View: "materialized view",
	catalog.Late: "late relation", catalog.Rejected: "rejected relation",
	catalog.OnTime: "on-time relation", catalog.Corrections: "corrections relation",
	catalog.Errors: "error relation", catalog.History: "history", catalog.PlainView: "view",
	catalog.Numbers: "sequence",
}

// KindWord returns the name of a relation kind for use in messages.
func KindWord(k catalog.Kind) string { return kindWords[k] }

// Dependent names a relation, with its kind, in a message about dependencies.
func (b *Binder) Dependent(r *catalog.Relation) string {
	return kindWords[r.Kind] + " " + b.Catalog.Describe(r)
}

// Drop binds DROP of relations, indexes and functions.
func (b *Binder) Drop(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.Drop{}
	if b.NamesFunction(s.RemoveType) {
		return b.dropFunction(s)
	}
	if s.RemoveType == ast.OBJECT_INDEX {
		return b.dropIndex(s)
	}
	switch {
	case s.RemoveType == ast.OBJECT_TABLE && b.Raw.Clauses.Stream:
		st.Kind = catalog.Stream
	case s.RemoveType == ast.OBJECT_TABLE:
		st.Kind = catalog.Table
	case s.RemoveType == ast.OBJECT_MATVIEW:
		st.Kind = catalog.View
	case s.RemoveType == ast.OBJECT_VIEW && b.Options.Programs:
		st.Kind = catalog.PlainView
	case s.RemoveType == ast.OBJECT_SEQUENCE && b.Options.Programs:
		st.Kind = catalog.Numbers
	default:
		return nil, b.Unsupported(b.Raw.Offset, "this kind of DROP is", "")
	}
	drop := map[uint32]*catalog.Relation{}
	for _, n := range scope.Items(s.Objects) {
		r, err := b.relationToDrop(n, st.Kind, s.MissingOk)
		if err != nil {
			return nil, err
		}
		if r != nil {
			drop[r.ID] = r
		}
		if r != nil && st.Kind == catalog.Numbers {
			if err := b.Sequences().CheckUnused(r, nil); err != nil {
				return nil, err
			}
		}
	}
	if err := b.dropDependents(drop, s.Behavior == ast.DropCascade); err != nil {
		return nil, err
	}
	if s.Behavior == ast.DropCascade {
		var err error
		if st.Functions, err = b.dropReaders(drop); err != nil {
			return nil, err
		}
	}
	if err := b.checkSequencesUnused(drop); err != nil {
		return nil, err
	}
	all, _ := b.Catalog.InOrder()
	for _, r := range slices.Backward(all) {
		if drop[r.ID] != nil {
			st.Relations = append(st.Relations, r.ID)
		}
	}
	return st, nil
}

// CascadeSchema extends the contents of dropped schemas by the views and functions that depend on
// them through functions. It adds to drop, and returns all functions. It fails if a table that
// remains needs one of the functions or sequences.
func (b *Binder) CascadeSchema(
	drop map[uint32]*catalog.Relation, functions []uint32,
) ([]uint32, error) {
	st := &statement.DropFunction{Functions: functions}
	if len(functions) > 0 {
		if err := b.dropOtherUsers(st, true, drop); err != nil {
			return nil, err
		}
	}
	for _, id := range st.Relations {
		drop[id] = b.Catalog.ByID(id)
	}
	functions, err := b.dropReaders(drop, st.Functions...)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(drop)) {
		if drop[id].Kind == catalog.Numbers {
			if err := b.Sequences().CheckUnused(drop[id], drop); err != nil {
				return nil, err
			}
		}
	}
	return functions, b.checkSequencesUnused(drop)
}

// checkSequencesUnused rejects dropping a table whose sequence another table still uses in a
// default, as one created with LIKE ... INCLUDING DEFAULTS does.
func (b *Binder) checkSequencesUnused(drop map[uint32]*catalog.Relation) error {
	if !b.Options.StrictStatements {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(drop)) {
		for _, seq := range b.Catalog.Owned(id) {
			if err := b.Sequences().CheckUnused(seq, drop); err != nil {
				return err
			}
		}
	}
	return nil
}

// resolveDropName returns the catalog in which to look up one name of a DROP, and the name. The
// catalog is nil if the schema does not exist and missingOK is set.
func (b *Binder) resolveDropName(n ast.Node, missingOK bool) (*catalog.Catalog, string, error) {
	list, _ := n.(*ast.NodeList)
	parts, _ := scope.NameParts(list)
	rv := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) > 1 {
		rv.SchemaName = parts[len(parts)-2]
	}
	if len(parts) > 2 {
		rv.CatalogName = parts[0]
	}
	rv.SetLocation(n.Location())
	in, name, err := b.ResolveName(rv)
	if err == nil || !b.Options.Schemas || len(parts) != 2 {
		return in, name, err
	}
	if _, err := b.Schema(rv.SchemaName, n.Location()); err != nil {
		if missingOK {
			b.Notice("00000", "schema \""+rv.SchemaName+"\" does not exist, skipping", "")
			return nil, "", nil
		}
		return nil, "", err
	}
	return in, name, err
}

// relationToDrop looks up one relation of a DROP. It returns nil if the relation does not exist and
// missingOK is set.
func (b *Binder) relationToDrop(
	n ast.Node, kind catalog.Kind, missingOK bool,
) (*catalog.Relation, error) {
	in, name, err := b.resolveDropName(n, missingOK)
	if err != nil || in == nil {
		return nil, err
	}
	at := n.Location()
	word := kindWords[kind]
	r := in.Lookup(name)
	switch {
	case r == nil && in.LookupIndex(name) != nil:
		e := b.Errorf(at, scope.StateWrongObject, "%q is not a %s", name, word)
		e.Hint = "Use DROP INDEX to remove an index."
		return nil, e
	case r == nil && missingOK:
		b.Notice("00000", word+" \""+name+"\" does not exist, skipping", "")
		return nil, nil
	case r == nil:
		return nil, b.Errorf(at, scope.StateNoTable, "%s %q does not exist", word, name)
	case r.Of != 0:
		return nil, b.Errorf(at, scope.StateWrongObject,
			"%q belongs to %q and cannot be dropped separately", name,
			b.Catalog.ByID(r.Of).Name)
	case r.Kind == catalog.Stream && kind == catalog.Table && b.Options.FlinkSQL &&
		strings.HasPrefix(r.SQL, "CREATE TABLE"): // with a watermark or APPEND ONLY
	case r.Kind != kind:
		return nil, b.wrongKind(at, r, "a "+word)
	}
	return r, nil
}

// wrongKind returns the error for dropping a relation with the statement for another kind.
func (b *Binder) wrongKind(at int, r *catalog.Relation, what string) error {
	e := b.Errorf(at, scope.StateWrongObject, "%q is not %s", r.Name, what)
	e.Hint = map[catalog.Kind]string{
		catalog.Stream: "Use DROP STREAM to remove a stream.",
		catalog.Table:  "Use DROP TABLE to remove a table.",
		catalog.View:   "Use DROP MATERIALIZED VIEW to remove a materialized view.",

		catalog.PlainView: "Use DROP VIEW to remove a view.",
		catalog.Numbers:   "Use DROP SEQUENCE to remove a sequence.",
	}[r.Kind]
	return e
}

// dropDependents adds to drop the relations that depend on those in it. Without cascade, any
// dependent is an error.
func (b *Binder) dropDependents(drop map[uint32]*catalog.Relation, cascade bool) error {
	var named []*catalog.Relation
	for _, r := range b.Catalog.All() {
		if drop[r.ID] != nil {
			named = append(named, r)
		}
	}
	var cascaded []string
	for _, r := range named {
		for _, d := range b.Catalog.Users(r.ID) {
			if drop[d.ID] != nil {
				continue
			}
			if !cascade {
				e := b.Errorf(b.Raw.Offset, scope.StateDependents,
					"cannot drop %s %q because other objects depend on it", kindWords[r.Kind], r.Name)
				e.Detail = b.Dependent(d) + " depends on it."
				e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
				return e
			}
			drop[d.ID] = d
			cascaded = append(cascaded, b.Dependent(d))
		}
		keys, err := b.dropReferences(r, drop, cascade)
		if err != nil {
			return err
		}
		cascaded = append(cascaded, keys...)
	}
	b.CascadeNotice(cascaded)
	return nil
}

// CascadeNotice reports the objects that a DROP cascades to, as PostgreSQL does.
func (b *Binder) CascadeNotice(list []string) {
	switch len(list) {
	case 0:
	case 1:
		b.Notice("00000", "drop cascades to "+list[0], "")
	default:
		b.Notice("00000", fmt.Sprintf("drop cascades to %d other objects", len(list)), "")
		b.Notices[len(b.Notices)-1].Detail = "drop cascades to " +
			strings.Join(list, "\ndrop cascades to ")
	}
}
