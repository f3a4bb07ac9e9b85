package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/value"
)

// optionText returns the value of an option. A name without a value means true.
func optionText(d *ast.DefElem) string {
	if word, ok := d.Arg.(*ast.TypeName); ok { // the grammar reads a bare word as a type
		return LastPart(word.Names)
	}
	if text, ok := settingText(d.Arg); ok {
		return text
	}
	return "true"
}

// booleanOption returns the value of an option, and whether it is a Boolean.
func booleanOption(d *ast.DefElem) (on, ok bool) {
	v, err := parseDatum(optionText(d), value.Of(value.Bool))
	return err == nil && v.Bool(), err == nil
}
