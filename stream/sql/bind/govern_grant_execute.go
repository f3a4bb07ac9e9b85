package bind

import (
	"cmp"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// routineTargets has the word for each kind of object on which EXECUTE can be granted.
var routineTargets = map[ast.ObjectType]string{
	ast.OBJECT_FUNCTION: "function", ast.OBJECT_PROCEDURE: "procedure", ast.OBJECT_ROUTINE: "routine",
}

// grantExecute binds GRANT and REVOKE on functions, procedures and models.
func (b *binder) grantExecute(s *ast.GrantStmt) (statement.Statement, error) {
	at := b.raw.Offset
	switch {
	case s.GrantOption:
		return nil, b.unsupported(at, "WITH GRANT OPTION is",
			"Let the owner grant the privilege to each role.")
	case s.Targtype == ast.ACL_TARGET_DEFAULTS || b.raw.Clauses.Writers != nil:
		return nil, b.unsupported(at, "this kind of GRANT is",
			"Grant privileges on existing relations, sequences, functions and schemas.")
	}
	for _, n := range Items(s.Privileges) {
		switch p, _ := n.(*ast.AccessPriv); {
		case p == nil:
		case HasItems(p.Cols):
			return nil, b.errorf(at, "0LP01", "column privileges are only valid for relations")
		case !strings.EqualFold(p.PrivName, "execute"):
			return nil, b.errorf(at, "0LP01", "invalid privilege type %s for %s",
				txt.ToUpper(p.PrivName), cmp.Or(routineTargets[s.Objtype], "model"))
		}
	}
	functions, err := b.grantedFunctions(s)
	if err != nil {
		return nil, err
	}
	grantees := b.grantees(s)
	if n := len(functions) * len(grantees); n > b.maxGrants() {
		return nil, b.limitf(at, stateProgramLimit, "a statement can change at most %d grants",
			b.maxGrants())
	} else if n == 0 {
		return &statement.Grant{Revoke: !s.IsGrant}, nil
	}
	var all []*statement.Grant
	for _, f := range functions {
		for _, n := range grantees {
			role, err := b.grantee(n)
			if err != nil {
				return nil, err
			}
			all = append(all, &statement.Grant{
				Relation: f.ID, Name: f.Name, Role: role, Revoke: !s.IsGrant,
				Privileges: []statement.Privilege{statement.PrivExecute},
				BySchema:   s.Targtype == ast.ACL_TARGET_ALL_IN_SCHEMA,
			})
		}
	}
	all[0].Also = all[1:]
	return all[0], nil
}

// grantedFunctions returns the functions that a GRANT names, individually or by schema.
func (b *binder) grantedFunctions(s *ast.GrantStmt) (out []*catalog.Function, err error) {
	if b.raw.Clauses.OnModel {
		return b.grantedModels(s)
	}
	fits := func(f *catalog.Function) bool {
		return s.Objtype == ast.OBJECT_ROUTINE ||
			(f.Kind() == catalog.Procedure) == (s.Objtype == ast.OBJECT_PROCEDURE)
	}
	for _, object := range Items(s.Objects) {
		if o, named := object.(*ast.ObjectWithArgs); named {
			f, err := b.functionNamed(o, false)
			if name := LastPart(o.Objname); err != nil && s.IsGrant && !inUserSchema(o.Objname) &&
				b.rules.Supports(feature.IdleGrants) && b.isBuiltin(name) {
				b.notice("00000", txt.Sprintf("every role can call built-in function %s, skipping", name), "")
				continue
			}
			if err != nil {
				return nil, err
			}
			if !fits(f) {
				return nil, b.errorf(b.raw.Offset, stateWrongObject, "%s is not a %s", f.Signature(),
					routineTargets[s.Objtype])
			}
			out = append(out, f)
			continue
		}
		id, err := b.schema(objectName(object), b.raw.Offset)
		if err != nil {
			return nil, err
		}
		_, all := b.catalog.InSchema(id)
		for _, f := range all {
			if !f.IsModel() && fits(f) {
				out = append(out, f)
			}
		}
	}
	return out, nil
}

// grantedModels returns the models that GRANT ... ON MODEL names.
func (b *binder) grantedModels(s *ast.GrantStmt) (out []*catalog.Function, _ error) {
	if b.rules.Has(legacy.NewObjectsArePublic) {
		return nil, b.unsupported(b.raw.Offset, "GRANT ON MODEL is", "It needs protocol version 5.")
	}
	for _, object := range Items(s.Objects) {
		name, ok := object.(*ast.RangeVar)
		if !ok {
			return nil, b.errorf(b.raw.Offset, stateMismatch, "ON MODEL needs the names of models")
		}
		f, err := b.findModel(name.SchemaName, name.RelName, name.Location())
		if err != nil {
			return nil, err
		}
		if f == nil {
			return nil, b.noModel(name.RelName, name.Location())
		}
		out = append(out, f)
	}
	return out, nil
}
