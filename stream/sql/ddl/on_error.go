package ddl

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
)

// OnError binds the option on_error = 'warn' | 'fail' of a materialized view.
func (b *Binder) OnError(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := scope.SettingText(d.Arg)
	if word, ok := d.Arg.(*ast.TypeName); ok { // written without quotes
		text = scope.LastPart(word.Names)
	}
	switch strings.ToLower(text) {
	case "warn":
		r.Options = r.Options.With(catalog.OptionOnError, "")
	case catalog.OnErrorFail:
		r.Options = r.Options.With(catalog.OptionOnError, catalog.OnErrorFail)
	default:
		return b.Errorf(d.Location(), scope.StateBadParameter, "on_error must be 'warn' or 'fail'")
	}
	return nil
}
