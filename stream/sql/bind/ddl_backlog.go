package bind

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/value"
)

// isBacklogOption reports whether an element of WITH, SET or RESET is backlog_retention.
func (b *binder) isBacklogOption(n ast.Node) bool {
	d, ok := n.(*ast.DefElem)
	return ok && d.Defname == catalog.OptionBacklogRetention &&
		b.rules.Supports(feature.BacklogOptions)
}

// backlogOption sets or resets the backlog_retention of a relation. It can be zero.
func (b *binder) backlogOption(r *catalog.Relation, d *ast.DefElem, reset bool) (err error) {
	if reset {
		r.Options = r.Options.With(d.Defname, "")
		return nil
	}
	micros := int64(0)
	if !isZeroSpan(d.Arg) {
		micros, err = b.retentionSpan(d)
	}
	r.Options = r.Options.With(d.Defname, strconv.FormatInt(micros, 10))
	return err
}

func isZeroSpan(arg ast.Node) bool {
	switch arg := arg.(type) {
	case *ast.Integer:
		return arg.IVal == 0
	case *ast.String:
		v, err := parseDatum(arg.SVal, value.Of(value.Interval))
		return err == nil && v.V == value.IntervalValue{}
	}
	return false
}

// takeOptions applies the options that can be set together with any others, like takeOption.
func (c *alteration) takeOptions(cmd *ast.AlterTableCmd) (*ast.AlterTableCmd, error) {
	cmd, err := c.takeOption(cmd, c.b.isBacklogOption, c.b.backlogOption)
	if cmd == nil {
		return nil, err
	}
	return c.takeOption(cmd, c.b.isAppendOnlyOption, c.b.appendOnlyOption)
}

// takeOption applies the option that match selects in a subcommand of ALTER. It returns the
// subcommand without that option, or nil if nothing remains.
func (c *alteration) takeOption(
	cmd *ast.AlterTableCmd, match func(ast.Node) bool,
	apply func(r *catalog.Relation, d *ast.DefElem, reset bool) error,
) (*ast.AlterTableCmd, error) {
	list, _ := cmd.Def.(*ast.NodeList)
	at := slices.IndexFunc(Items(list), match)
	reset := cmd.Subtype == ast.AT_ResetRelOptions
	if at < 0 || !reset && cmd.Subtype != ast.AT_SetRelOptions || c.old.Static() {
		return cmd, nil
	}
	err := apply(c.next, list.Items[at].(*ast.DefElem), reset)
	if err != nil || len(list.Items) == 1 {
		return nil, err
	}
	rest := *cmd
	rest.Def = ast.NewNodeList(slices.Delete(slices.Clone(list.Items), at, at+1)...)
	return &rest, nil
}
