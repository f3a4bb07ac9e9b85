package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/value"
)

// OptionText returns the value of an option. A name without a value means true.
func OptionText(d *ast.DefElem) string {
	if word, ok := d.Arg.(*ast.TypeName); ok { // the grammar reads a bare word as a type
		return LastPart(word.Names)
	}
	if text, ok := SettingText(d.Arg); ok {
		return text
	}
	return "true"
}

// BooleanOption returns the value of an option, and whether it is a Boolean.
func BooleanOption(d *ast.DefElem) (on, ok bool) {
	v, err := ParseDatum(OptionText(d), value.Of(value.Bool))
	return err == nil && v.Bool(), err == nil
}
