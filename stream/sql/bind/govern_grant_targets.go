package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// grantTargets returns the relations that a GRANT names, individually or by schema.
func (b *binder) grantTargets(s *ast.GrantStmt) (out []*catalog.Relation, err error) {
	for _, object := range s.Objects.Items {
		if s.Targtype == ast.ACL_TARGET_ALL_IN_SCHEMA {
			id, err := b.schema(objectName(object), b.raw.Offset)
			if err != nil {
				return nil, err
			}
			all, _ := b.catalog.InSchema(id)
			out = append(out, slices.DeleteFunc(all, func(r *catalog.Relation) bool {
				return r.System() || r.Kind == catalog.Enum ||
					(r.Kind == catalog.Numbers) != (s.Objtype == ast.OBJECT_SEQUENCE)
			})...)
			continue
		}
		rv, ok := object.(*ast.RangeVar)
		if !ok {
			return nil, b.unsupported(b.raw.Offset, "this kind of GRANT is",
				"Grant privileges on existing relations, sequences, functions and schemas.")
		}
		r, err := b.relation(rv)
		if err != nil {
			return nil, err
		}
		if s.Objtype == ast.OBJECT_SEQUENCE && r.Kind != catalog.Numbers {
			return nil, b.errorf(rv.Location(), stateWrongObject, "%q is not a sequence", r.Name)
		}
		out = append(out, r)
	}
	return out, nil
}

// The privileges that can be granted on relations and on sequences.
var (
	relationPrivileges = []statement.Privilege{
		statement.PrivInsert, statement.PrivSelect, statement.PrivUpdate, statement.PrivDelete,
		statement.PrivReferences,
	}
	sequencePrivileges = []statement.Privilege{
		statement.PrivSelect, statement.PrivUpdate, statement.PrivUsage,
	}
)

// applicablePrivileges returns those of the named privileges that apply to r. An empty list means
// all that apply.
func (b *binder) applicablePrivileges(
	s *ast.GrantStmt, r *catalog.Relation, named []statement.Privilege,
) ([]statement.Privilege, error) {
	known, kind := relationPrivileges, "table"
	if r.Kind == catalog.Numbers {
		known, kind = sequencePrivileges, "sequence"
	}
	// GRANT ALL omits RETRACT, which would otherwise outlast a REVOKE of DELETE.
	if r.Corrected() && (len(named) > 0 || !s.IsGrant) && b.rules.Supports(feature.RetractPrivilege) {
		known = append(slices.Clip(known), statement.PrivRetract)
	}
	if len(named) == 0 {
		return known, nil
	}
	var out []statement.Privilege
	for _, p := range named {
		if slices.Contains(known, p) {
			out = append(out, p)
			continue
		}
		if p == statement.PrivRetract {
			return nil, b.errorf(b.raw.Offset, "0LP01",
				"RETRACT is a privilege on streams with corrections, and %q is not one", r.Name)
		}
		if kind == "sequence" && s.Objtype == ast.OBJECT_TABLE {
			b.notice("0LP01", "sequence \""+r.Name+
				"\" only supports USAGE, SELECT, and UPDATE privileges", "")
			continue
		}
		return nil, b.errorf(b.raw.Offset, "0LP01", "invalid privilege type %s for %s",
			txt.ToUpper(privilegeName(p)), kind)
	}
	return out, nil
}

func privilegeName(p statement.Privilege) string {
	//weir:unordered each privilege has one name
	for name, known := range privilegeNames {
		if known == p {
			return name
		}
	}
	return ""
}
