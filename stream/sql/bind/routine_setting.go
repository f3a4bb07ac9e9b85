package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// setConfig is the name of the function. It also stands for SET in catalog.Routine.Names.
const setConfig = "set_config"

// customSet returns a statement of a routine if it is SET or RESET of a custom setting, or nil.
func (b *binder) customSet(tree ast.Stmt) *ast.VariableSetStmt {
	s, ok := tree.(*ast.VariableSetStmt)
	if !ok || !b.rules.Supports(feature.SettingsInRoutines) ||
		!parse.IsCustomSetting(txt.ToLower(s.Name)) {
		return nil
	}
	return s
}

// setInRoutine binds the result of customSet.
func (b *binder) setInRoutine(s *ast.VariableSetStmt) (statement.Statement, error) {
	st, err := b.setVariable(s)
	if err != nil {
		return nil, err
	}
	set := st.(*statement.Set)
	b.hasVolatile = true
	call := routineCall(SetConfigRoutine, textType,
		stringConst(set.Name), stringConst(set.Value), boolConst(set.Local))
	return &statement.Select{Command: "SET", Plan: projectOne(call)}, nil
}

func stringConst(s string) expr.Expr { return expr.Const{D: value.NewText(s), T: textType} }

// lateSetting returns a call of current_setting that reads the value when it is evaluated, if the
// same statement of a routine may change that. Otherwise it returns nil, and the value is constant.
func (b *binder) lateSetting(call *expr.Call) expr.Expr {
	if !b.rules.Supports(feature.SettingsInRoutines) || !b.seesVariables() || b.function != nil ||
		b.routine.references != nil || len(b.applying) > 0 || expr.SettingOf(call) == "" {
		return nil
	}
	if b.Pay(len(b.raw.Text) / 8); !strings.Contains(txt.ToLower(b.raw.Text), setConfig) {
		return nil
	}
	b.hasVolatile = true
	return routineCall(CurrentSettingRoutine, textType, call.Args[0],
		boolConst(call.Fn == library.OptionalSetting))
}
