package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
)

// onError binds the option on_error = 'warn' | 'fail' of a materialized view.
func (b *binder) onError(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := settingText(d.Arg)
	if word, ok := d.Arg.(*ast.TypeName); ok { // written without quotes
		text = LastPart(word.Names)
	}
	switch strings.ToLower(text) {
	case "warn":
		r.Options = r.Options.With(catalog.OptionOnError, "")
	case catalog.OnErrorFail:
		r.Options = r.Options.With(catalog.OptionOnError, catalog.OnErrorFail)
	default:
		return b.errorf(d.Location(), stateBadParameter, "on_error must be 'warn' or 'fail'")
	}
	return nil
}
