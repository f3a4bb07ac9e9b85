package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// onError binds the option on_error = 'warn' | 'fail' | 'skip' of a materialized view.
func (b *binder) onError(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := settingText(d.Arg)
	if word, ok := d.Arg.(*ast.TypeName); ok { // written without quotes
		text = LastPart(word.Names)
	}
	skips := b.rules.Supports(feature.BacklogOptions)
	switch text = txt.ToLower(text); {
	case text == catalog.OnErrorWarn && b.rules.Has(legacy.FailedRowsOnlyWarn): // the default
		r.Options = r.Options.With(catalog.OptionOnError, "")
	case text == catalog.OnErrorWarn, text == catalog.OnErrorFail,
		text == catalog.OnErrorSkip && skips:
		r.Options = r.Options.With(catalog.OptionOnError, text)
	case skips:
		return b.errorf(d.Location(), stateBadParameter, "on_error must be 'skip', 'warn' or 'fail'")
	default:
		return b.errorf(d.Location(), stateBadParameter, "on_error must be 'warn' or 'fail'")
	}
	return nil
}
