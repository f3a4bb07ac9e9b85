package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// DynamicStatements splits the text of EXECUTE into its statements, and cuts their long names.
func DynamicStatements(text string, opts statement.Options) (list []string, err error) {
	if over := opts.Meter.Run(func() { text, _ = parse.CutNames(text, opts.Meter) }); over != nil {
		return nil, parse.TooMuchWork(over)
	}
	raws, err := parse.ParseAs(text, opts.Rules, opts.Meter)
	for _, raw := range raws {
		if q, ok := raw.Tree.(*ast.SelectStmt); ok && q.IntoClause != nil {
			return nil, &parse.Error{
				SQLState: stateUnsupported, Message: "EXECUTE of SELECT ... INTO is not implemented",
				Hint: "Use EXECUTE ... INTO, or EXECUTE of CREATE TABLE ... AS.",
			}
		}
		if raw.Settings != nil {
			return nil, notInRoutine()
		}
		list = append(list, raw.Text)
	}
	return list, err
}

// checkDynamic rejects a statement of EXECUTE that may write, unless its routine counts as one that
// does. The callers of any other may be running on one node only.
func (b *binder) checkDynamic() error {
	fr := b.routine
	if !fr.Dynamic || !fr.unit.Function.IsRoutine() { // a DO block is volatile
		return nil
	}
	r := b.routineOf(fr.unit.Function)
	if r.Volatility == "volatile" {
		return nil
	}
	alone := &catalog.Routine{Definer: r.Definer}
	if err := b.scanFragment(fr.Fragment, alone); err != nil {
		return err
	}
	if alone.Writes || b.reachesWrite(nil, alone.Names) {
		return b.unsupported(0, "EXECUTE of a statement that may write in a non-volatile function is",
			"Declare the function VOLATILE.")
	}
	return nil
}
