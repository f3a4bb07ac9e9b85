package lint

import (
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// unreadFields lists the syntax node fields that the binder does not read, keyed by the reason why
// that is safe.
var unreadFields = map[string]string{
	"the grammar leaves it to later phases of PostgreSQL": `
		AlterSeqStmt.ForIdentity AlterTableCmd.Recurse ArrayExpr.* CaseExpr.* CoalesceExpr.*
		ColumnDef.Inhcount ColumnDef.IsLocal ColumnDef.IsFromType ColumnDef.CookedDefault
		ColumnDef.Identity ColumnDef.IdentitySeq ColumnDef.Generated ColumnDef.CollOid
		CommonTableExpr.Cterecursive CommonTableExpr.Cterefcount CommonTableExpr.Ctecol*
		Constraint.CookedExpr Constraint.Inhcount Constraint.Old* Constraint.ResetDefaultTblspc
		CreateSeqStmt.OwnerID CreateSeqStmt.ForIdentity GroupingFunc.* IndexElem.Indexcolname
		IndexStmt.ExcludeOpNames IndexStmt.Idxcomment IndexStmt.IndexOid IndexStmt.Old*
		IndexStmt.Primary IndexStmt.Isconstraint IndexStmt.Deferrable IndexStmt.Initdeferred
		IndexStmt.Transformed IndexStmt.ResetDefaultTblspc IntoClause.ViewQuery JoinExpr.Rtindex
		MinMaxExpr.* NamedArgExpr.ArgNumber NullTest.Argisrow RowExpr.* SQLValueFunction.Type
		SetToDefault.* SubLink.SubLinkId TypeName.TypeOid TypeName.Typemod VacuumRelation.Oid`,
	"it comes only with a form that is refused": `
		AlterOwnerStmt.Relation AlterRoleStmt.Action AlterTableCmd.Num CTECycleClause.*
		CTESearchClause.*
		DefElem.Defaction IndexElem.Opclassopts PartitionBoundSpec.* PartitionSpec.*
		SQLValueFunction.TypeMod SortBy.UseOp TransactionStmt.Gid CreateRangeStmt.*`,
	"another field, or another package, has the same": `
		Constraint.InitiallyValid CreateRoleStmt.StmtType CreateTableAsStmt.IsSelectInto
		FuncCall.Funcformat ObjectWithArgs.ObjfuncArgs UnlistenStmt.Conditionname`,
	"it is about storage, locks or plans, and changes no result": `
		ColumnDef.Compression ColumnDef.Storage* ColumnDef.Fdwoptions CommonTableExpr.Ctematerialized
		Constraint.Indexspace DropStmt.Concurrent IndexStmt.Concurrent
		LockStmt.Nowait RefreshMatViewStmt.Concurrent`,
	"there is no inheritance and no typed table": `
		Constraint.IsNoInherit RangeVar.Inh RenameStmt.Behavior`,
	"the binder reads it from the text of the statement": `
		AlterFunctionStmt.Actions CreateTriggerStmt.WhenClause CreateTriggerStmt.Deferrable
		CreateTriggerStmt.Initdeferred`,
	"DROP DATABASE always ends the sessions, as with FORCE":  `DropdbStmt.Options`,
	"PostgreSQL uses it only for foreign keys":               `CreateTriggerStmt.Constrrel`,
	"nothing depends on the constraint of a domain":          `AlterDomainStmt.Behavior`,
	"without ADMIN OPTION, no membership depends on another": `GrantRoleStmt.Behavior`,
}

// TestBinderReadsEveryClause checks that the binder reads all fields of each syntax node type that
// it handles. An unread field is a clause that would be silently ignored.
func TestBinderReadsEveryClause(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedTypes | packages.NeedTypesInfo | packages.NeedSyntax,
	}, "weir/stream/sql/...")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatal("loading the binder: ", err)
	}
	read, nodes := map[types.Object]bool{}, map[string]*types.Struct{}
	for _, p := range loaded {
		for id, o := range p.TypesInfo.Uses {
			// The locator visits all fields, only to find their positions, and unsupportedNode refuses
			// every node that it names.
			file := filepath.Base(p.Fset.Position(id.Pos()).Filename)
			if o.Pkg() == nil || !strings.HasSuffix(o.Pkg().Path(), "/parser/ast") ||
				strings.HasPrefix(file, "locate") || file == "refusal_expressions.go" {
				continue
			}
			read[o] = true
			of := o.Type()
			if pointer, ok := of.(*types.Pointer); ok {
				of = pointer.Elem()
			}
			if named, ok := of.(*types.Named); ok {
				if s, ok := named.Underlying().(*types.Struct); ok {
					nodes[named.Obj().Name()] = s
				}
			}
		}
	}
	if len(nodes) < 50 {
		t.Fatalf("found only %d kinds of nodes", len(nodes))
	}
	var safe []string
	for _, patterns := range unreadFields {
		safe = append(safe, strings.Fields(patterns)...)
	}
	for node, s := range nodes {
		for f := range s.Fields() {
			name := node + "." + f.Name()
			if !read[f] && !f.Embedded() && !slices.ContainsFunc(safe, func(pattern string) bool {
				matches, _ := filepath.Match(pattern, name)
				return matches
			}) {
				t.Errorf("the binder never reads %s: bind it, refuse it, or list why it is safe", name)
			}
		}
	}
}
