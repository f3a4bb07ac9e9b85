package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

const noName = "?column?"

// OutputName is the name that PostgreSQL gives a column without AS.
func OutputName(n ast.Node) string {
	if name, _ := figureName(n); name != "" {
		return name
	}
	return noName
}

// figureName is FigureColnameInternal of PostgreSQL's parse_target.c. A name is weak if it is that
// of a type or of CASE: a cast or CASE around it puts its own in its place.
func figureName(n ast.Node) (name string, weak bool) {
	if parse.IsNil(n) {
		return "", true
	}
	switch e := n.(type) {
	case *ast.ParenExpr:
		return figureName(e.Expr)
	case *ast.ColumnRef:
		return LastPart(e.Fields), false
	case *ast.FuncCall:
		return LastPart(e.Funcname), false
	case *ast.TypeCast:
		if name, weak := figureName(e.Arg); !weak {
			return name, false
		}
		return LastPart(e.TypeName.Names), true
	case *ast.CollateClause:
		return figureName(e.Arg)
	case *ast.CaseExpr:
		if name, weak := figureName(e.Defresult); !weak {
			return name, false
		}
		return "case", true
	case *ast.SubLink:
		return subqueryName(e)
	case *ast.A_Indirection:
		for _, item := range slices.Backward(Items(e.Indirection)) {
			if name, ok := item.(*ast.String); ok {
				return name.SVal, false
			}
		}
		return figureName(e.Arg)
	}
	name = formName(n)
	return name, name == ""
}

// formName is the name of what has a syntax of its own, "" if it has none.
func formName(n ast.Node) string {
	switch e := n.(type) {
	case *ast.CoalesceExpr:
		return "coalesce"
	case *ast.MinMaxExpr:
		if e.Op == ast.IS_LEAST {
			return "least"
		}
		return "greatest"
	case *ast.A_Expr:
		if e.Kind == ast.AEXPR_NULLIF {
			return "nullif"
		}
	case *ast.SQLValueFunction:
		return valueFunctionNames[e.Op]
	case *ast.GroupingFunc:
		return "grouping"
	case *ast.ArrayExpr:
		return "array"
	case *ast.RowExpr:
		return "row"
	}
	return ""
}

// subqueryName is that of the one column of a subquery that is a value.
func subqueryName(e *ast.SubLink) (name string, weak bool) {
	switch e.SubLinkType {
	case ast.EXISTS_SUBLINK:
		return "exists", false
	case ast.ARRAY_SUBLINK:
		return "array", false
	case ast.EXPR_SUBLINK:
	default:
		return "", true
	}
	s, ok := e.Subselect.(*ast.SelectStmt)
	for ok && s.Larg != nil {
		s = s.Larg
	}
	switch {
	case !ok:
		return "", true
	case len(Items(s.ValuesLists)) > 0:
		return "column1", false
	case len(Items(s.TargetList)) != 1:
		return "", true
	}
	t, ok := s.TargetList.Items[0].(*ast.ResTarget)
	switch {
	case !ok:
		return "", true
	case t.Name != "":
		return t.Name, false
	}
	return OutputName(t.Val), false
}

var valueFunctionNames = map[ast.SQLValueFunctionOp]string{
	ast.SVFOP_CURRENT_TIMESTAMP: "current_timestamp", ast.SVFOP_CURRENT_DATE: "current_date",
	ast.SVFOP_LOCALTIMESTAMP: "localtimestamp", ast.SVFOP_LOCALTIME: "localtime",
	ast.SVFOP_CURRENT_TIME: "current_time", ast.SVFOP_CURRENT_ROLE: "current_role",
	ast.SVFOP_CURRENT_USER: "current_user", ast.SVFOP_USER: "user",
	ast.SVFOP_SESSION_USER: "session_user", ast.SVFOP_CURRENT_CATALOG: "current_catalog",
	ast.SVFOP_CURRENT_SCHEMA: "current_schema", ast.SVFOP_CURRENT_TIMESTAMP_N: "current_timestamp",
	ast.SVFOP_CURRENT_TIME_N: "current_time", ast.SVFOP_LOCALTIMESTAMP_N: "localtimestamp",
	ast.SVFOP_LOCALTIME_N: "localtime",
}
