package bind

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// kindWords maps relation kinds to their names in messages.
var kindWords = map[catalog.Kind]string{
	catalog.Stream: "stream", catalog.Table: "table", catalog.View: "materialized view",
	catalog.Late: "late relation", catalog.Rejected: "rejected relation",
	catalog.OnTime: "on-time relation", catalog.Corrections: "corrections relation",
	catalog.Errors: "error relation", catalog.History: "history", catalog.PlainView: "view",
	catalog.Numbers: "sequence", catalog.Enum: "type",
}

// kindWord returns the name of a relation kind for use in messages.
func kindWord(k catalog.Kind) string { return kindWords[k] }

// dependent names a relation, with its kind, in a message about dependencies.
func (b *binder) dependent(r *catalog.Relation) string {
	return kindWords[r.Kind] + " " + b.catalog.Describe(r)
}

// dropRelations binds DROP of relations.
func (b *binder) dropRelations(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.Drop{}
	switch {
	case s.RemoveType == ast.OBJECT_TABLE && b.raw.Clauses.Stream:
		st.Kind = catalog.Stream
	case s.RemoveType == ast.OBJECT_TABLE:
		st.Kind = catalog.Table
	case s.RemoveType == ast.OBJECT_MATVIEW:
		st.Kind = catalog.View
	case s.RemoveType == ast.OBJECT_VIEW:
		st.Kind = catalog.PlainView
	case s.RemoveType == ast.OBJECT_SEQUENCE:
		st.Kind = catalog.Numbers
	default:
		return nil, b.unknownStatement()
	}
	drop := map[uint32]*catalog.Relation{}
	for _, n := range Items(s.Objects) {
		r, err := b.relationToDrop(n, st.Kind, s.MissingOk)
		if err != nil {
			return nil, err
		}
		if r != nil {
			drop[r.ID] = r
		}
		if r != nil && st.Kind == catalog.Numbers {
			if err := b.checkSequenceUnused(r, nil); err != nil {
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
	if err := b.checkOwnedSequencesUnused(drop); err != nil {
		return nil, err
	}
	all, _ := b.catalog.InOrder()
	for _, r := range slices.Backward(all) {
		if drop[r.ID] != nil {
			st.Relations = append(st.Relations, r.ID)
		}
	}
	return st, nil
}

// cascadeSchema extends the contents of dropped schemas by the views and functions that depend on
// them through functions. It adds to drop, and returns all functions. It fails if a table that
// remains needs one of the functions or sequences.
func (b *binder) cascadeSchema(
	drop map[uint32]*catalog.Relation, functions []uint32,
) ([]uint32, error) {
	st := &statement.DropFunction{Functions: functions}
	if len(functions) > 0 {
		if err := b.dropOtherUsers(st, true, drop); err != nil {
			return nil, err
		}
	}
	for _, id := range st.Relations {
		drop[id] = b.catalog.ByID(id)
	}
	functions, err := b.dropReaders(drop, st.Functions...)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(drop)) {
		if drop[id].Kind == catalog.Numbers {
			if err := b.checkSequenceUnused(drop[id], drop); err != nil {
				return nil, err
			}
		}
	}
	return functions, b.checkOwnedSequencesUnused(drop)
}

// checkOwnedSequencesUnused rejects dropping a table whose sequence another table still uses in a
// default, as one created with LIKE ... INCLUDING DEFAULTS does.
func (b *binder) checkOwnedSequencesUnused(drop map[uint32]*catalog.Relation) error {
	if b.rules.Has(legacy.UsedSequenceDropped) {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(drop)) {
		for _, seq := range b.catalog.Owned(id) {
			if err := b.checkSequenceUnused(seq, drop); err != nil {
				return err
			}
		}
	}
	return nil
}

// resolveDropName returns the catalog in which to look up one name of a DROP, and the name. The
// catalog is nil if the schema does not exist and missingOK is set.
func (b *binder) resolveDropName(n ast.Node, missingOK bool) (*catalog.Catalog, string, error) {
	list, _ := n.(*ast.NodeList)
	parts, _ := NameParts(list)
	rv := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) > 1 {
		rv.SchemaName = parts[len(parts)-2]
	}
	if len(parts) > 2 {
		rv.CatalogName = parts[0]
	}
	rv.SetLocation(n.Location())
	in, name, err := b.resolveName(rv)
	if err == nil || !b.rules.Supports(feature.Schemas) || len(parts) != 2 {
		return in, name, err
	}
	if _, err := b.schema(rv.SchemaName, n.Location()); err != nil {
		if missingOK {
			b.notice("00000", "schema \""+rv.SchemaName+"\" does not exist, skipping", "")
			return nil, "", nil
		}
		return nil, "", err
	}
	return in, name, err
}

// relationToDrop looks up one relation of a DROP. It returns nil if the relation does not exist and
// missingOK is set.
func (b *binder) relationToDrop(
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
		e := b.errorf(at, stateWrongObject, "%q is not a %s", name, word)
		e.Hint = "Use DROP INDEX to remove an index."
		return nil, e
	case r == nil && missingOK:
		b.notice("00000", word+" \""+name+"\" does not exist, skipping", "")
		return nil, nil
	case r == nil:
		return nil, b.errorf(at, stateNoTable, "%s %q does not exist", word, name)
	case r.Of != 0:
		return nil, b.errorf(at, stateWrongObject,
			"%q belongs to %q and cannot be dropped separately", name,
			b.catalog.ByID(r.Of).Name)
	case r.Kind == catalog.Stream && kind == catalog.Table && b.rules.Supports(feature.FlinkSQL) &&
		strings.HasPrefix(r.SQL, "CREATE TABLE"): // with a watermark or APPEND ONLY
	case r.Kind != kind:
		return nil, b.wrongRelationKind(at, r, "a "+word)
	}
	return r, nil
}

// wrongRelationKind returns the error for dropping a relation with the statement for another kind.
func (b *binder) wrongRelationKind(at int, r *catalog.Relation, what string) error {
	e := b.errorf(at, stateWrongObject, "%q is not %s", r.Name, what)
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
func (b *binder) dropDependents(drop map[uint32]*catalog.Relation, cascade bool) error {
	var named []*catalog.Relation
	for _, r := range b.catalog.All() {
		if drop[r.ID] != nil {
			named = append(named, r)
		}
	}
	var cascaded []string
	for _, r := range named {
		for _, d := range b.catalog.Users(r.ID) {
			if drop[d.ID] != nil {
				continue
			}
			if !cascade {
				e := b.errorf(b.raw.Offset, stateDependents,
					"cannot drop %s %q because other objects depend on it", kindWords[r.Kind], r.Name)
				e.Detail = b.dependent(d) + " depends on it."
				e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
				return e
			}
			drop[d.ID] = d
			cascaded = append(cascaded, b.dependent(d))
		}
		keys, err := b.dropReferences(r, drop, cascade)
		if err != nil {
			return err
		}
		cascaded = append(cascaded, keys...)
	}
	b.cascadeNotice(cascaded)
	return nil
}

// cascadeNotice reports the objects that a DROP cascades to, as PostgreSQL does.
func (b *binder) cascadeNotice(list []string) {
	switch len(list) {
	case 0:
	case 1:
		b.notice("00000", "drop cascades to "+list[0], "")
	default:
		b.notice("00000", fmt.Sprintf("drop cascades to %d other objects", len(list)), "")
		b.info.Notices[len(b.info.Notices)-1].Detail = "drop cascades to " +
			strings.Join(list, "\ndrop cascades to ")
	}
}
