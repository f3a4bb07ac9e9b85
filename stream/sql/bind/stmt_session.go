package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// sessionStatement binds the statements about the session itself.
func (b *binder) sessionStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.TransactionStmt:
		return b.transaction(s)
	case *ast.VariableSetStmt:
		return b.setVariable(s)
	case *ast.VariableShowStmt:
		return &statement.Show{Name: txt.ToLower(s.Name)}, nil
	case *ast.DiscardStmt:
		what := map[ast.DiscardMode]string{
			ast.DISCARD_ALL: "ALL", ast.DISCARD_PLANS: "PLANS",
			ast.DISCARD_SEQUENCES: "SEQUENCES", ast.DISCARD_TEMP: "TEMP",
		}[s.Target]
		return &statement.Discard{What: what}, nil
	case *ast.DeallocateStmt:
		return &statement.Deallocate{Name: s.Name, All: s.IsAll}, nil
	}
	if b.rules.Has(legacy.DriverStatementsRejected) {
		return nil, b.unknownStatement()
	}
	return b.release(tree)
}

// release binds CLOSE and UNLISTEN. No session has a cursor or listens.
func (b *binder) release(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.ClosePortalStmt:
		if s.PortalName != "" {
			return nil, b.errorf(b.raw.Offset, "34000", "cursor %q does not exist", s.PortalName)
		}
		return &statement.Release{What: "CLOSE CURSOR ALL"}, nil
	case *ast.UnlistenStmt:
		return &statement.Release{What: "UNLISTEN"}, nil
	}
	return nil, b.unknownStatement()
}

func (b *binder) transaction(s *ast.TransactionStmt) (statement.Statement, error) {
	switch s.Kind {
	case ast.TRANS_STMT_BEGIN, ast.TRANS_STMT_START:
		return &statement.Begin{
			ReadOnly: booleanMode(s.Options, "transaction_read_only"), Isolation: isolation(s.Options),
			Deferrable: booleanMode(s.Options, "transaction_deferrable"),
			Start:      s.Kind == ast.TRANS_STMT_START, StatementSet: b.raw.Clauses.StatementSet,
		}, nil
	case ast.TRANS_STMT_COMMIT:
		return &statement.Commit{Chain: s.Chain}, nil
	case ast.TRANS_STMT_ROLLBACK:
		return &statement.Rollback{Chain: s.Chain}, nil
	case ast.TRANS_STMT_SAVEPOINT, ast.TRANS_STMT_RELEASE, ast.TRANS_STMT_ROLLBACK_TO:
		return savepoint(s), nil
	default:
		return nil, b.unsupported(b.raw.Offset, "two-phase commit is",
			"Use COMMIT. To deliver changes to another system, write them to a table and "+
				"subscribe to it.")
	}
}

// setVariable binds SET and RESET. SET TRANSACTION becomes SET of the variables that it names.
func (b *binder) setVariable(s *ast.VariableSetStmt) (statement.Statement, error) {
	out := &statement.Set{Name: txt.ToLower(s.Name), Local: s.IsLocal}
	switch s.Kind {
	case ast.VAR_SET_VALUE:
	case ast.VAR_SET_DEFAULT, ast.VAR_RESET:
		out.Reset = true
		return out, nil
	case ast.VAR_RESET_ALL:
		out.Name, out.Reset = "all", true
		return out, nil
	case ast.VAR_SET_MULTI:
		return b.setTransaction(s, out)
	default:
		return nil, b.unsupported(b.raw.Offset, "SET ... FROM CURRENT is", "Write the value.")
	}
	var list []string
	for _, n := range Items(s.Args) {
		text, ok := settingText(n)
		if !ok {
			return nil, b.unsupported(b.raw.Offset, "this value of a setting is",
				"Write a word, a number or a string.")
		}
		if cast, ok := n.(*ast.TypeCast); ok && out.Name == value.TimeZone {
			mods, _ := b.typmods(cast.TypeName)
			unit, _ := intervalField(mods)
			if strings.Contains(text, ":") {
				unit = ""
			}
			text = "INTERVAL '" + strings.TrimSpace(text+" "+unit) + "'"
		}
		if out.Name == "search_path" { // whose names may have commas
			text = parse.QuoteIdent(text)
		}
		list = append(list, text)
	}
	out.Value = strings.Join(list, ", ")
	out.Reset = out.Name == value.TimeZone &&
		(strings.EqualFold(out.Value, "local") || strings.EqualFold(out.Value, "default"))
	return out, nil
}

// booleanMode returns the value of a transaction mode: "on", "off", or "" if it is absent.
func booleanMode(modes *ast.NodeList, name string) (out string) {
	for _, n := range Items(modes) {
		if d, ok := n.(*ast.DefElem); ok && d.Defname == name {
			text, _ := settingText(d.Arg)
			out = map[bool]string{true: "on", false: "off"}[text == "true"]
		}
	}
	return out
}

// isolation is the level that transaction modes ask for, or nothing.
func isolation(modes *ast.NodeList) (out string) {
	for _, n := range Items(modes) {
		if d, ok := n.(*ast.DefElem); ok && d.Defname == "transaction_isolation" {
			out, _ = settingText(d.Arg)
		}
	}
	return out
}

// setTransaction sets the modes of the transaction, or the defaults of the session.
func (b *binder) setTransaction(
	s *ast.VariableSetStmt, out *statement.Set,
) (statement.Statement, error) {
	before := ""
	if s.Name != "TRANSACTION" {
		before = "default_"
	}
	out.Name, out.Value = before+"transaction_isolation", isolation(s.Args)
	for _, name := range []string{"transaction_deferrable", "transaction_read_only"} {
		if to := booleanMode(s.Args, name); to != "" {
			if out.Value != "" {
				out.Also = &statement.Set{Name: out.Name, Value: out.Value, Also: out.Also}
			}
			out.Name, out.Value = before+name, to
		}
	}
	return out, nil
}

func savepoint(s *ast.TransactionStmt) *statement.Savepoint {
	out := &statement.Savepoint{Name: s.SavepointName}
	switch s.Kind {
	case ast.TRANS_STMT_RELEASE:
		out.Do = statement.SavepointRelease
	case ast.TRANS_STMT_ROLLBACK_TO:
		out.Do = statement.SavepointRollback
	}
	return out
}
