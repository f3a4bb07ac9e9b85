package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
)

// isAppendOnlyOption reports whether an element of WITH, SET or RESET is append_only.
func (b *binder) isAppendOnlyOption(n ast.Node) bool {
	d, ok := n.(*ast.DefElem)
	return ok && d.Defname == catalog.OptionAppendOnly && b.rules.Supports(feature.AppendOnlyTables)
}

// appendOnlyOption sets or resets append_only.
func (b *binder) appendOnlyOption(r *catalog.Relation, d *ast.DefElem, reset bool) (err error) {
	if r.Kind != catalog.Table && r.Kind != catalog.Stream || r.Schema == catalog.Temporary {
		return b.errorf(d.Location(), stateBadParameter,
			"only a permanent table or a stream can be append-only")
	}
	on := false
	if !reset {
		on, err = b.boolOption(d)
	}
	if r.Options = r.Options.With(d.Defname, ""); on {
		r.Options = r.Options.With(d.Defname, "true")
	}
	return err
}
