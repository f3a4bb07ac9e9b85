package bind

import (
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/value"
)

// extraSequenceOptions holds the options that are not part of a catalog.Sequence.
type extraSequenceOptions struct {
	restart *int64 // the value to restart at, or nil
	name    *ast.RangeVar
	owned   bool // OWNED BY was specified
}

// sequenceOptions applies a list of options to s. If isNew is set, omitted options get their
// defaults.
func (b *binder) sequenceOptions(
	list *ast.NodeList, s *catalog.Sequence, isNew bool,
) (out extraSequenceOptions, err error) {
	given, err := b.sequenceOptionsByName(list)
	if err != nil {
		return out, err
	}
	if err := b.setSequenceType(given["as"], s); err != nil {
		return out, err
	}
	number := func(name string) (n int64, ok bool) {
		d := given[name]
		if d == nil || d.Arg == nil || err != nil {
			return 0, false
		}
		if n, ok = numberOf(d.Arg); !ok {
			err = b.errorf(d.Location(), "22003", "sequence option is out of range for type bigint")
		}
		return n, ok
	}
	if n, ok := number("increment"); ok {
		if s.Increment = n; n == 0 {
			return out, b.errorf(0, stateBadParameter, "INCREMENT must not be zero")
		}
	}
	if d := given["cycle"]; d != nil {
		v, _ := d.Arg.(*ast.Boolean)
		s.Cycle = v != nil && v.BoolVal
	}
	least, greatest := int64(1), catalog.MaxOfType(s.Type)
	if s.Increment < 0 {
		least, greatest = -greatest-1, -1
	}
	if n, ok := number("minvalue"); ok {
		s.Min = n
	} else if isNew || given["minvalue"] != nil {
		s.Min = least
	}
	if n, ok := number("maxvalue"); ok {
		s.Max = n
	} else if isNew || given["maxvalue"] != nil {
		s.Max = greatest
	}
	if n, ok := number("start"); ok {
		s.Start = n
	} else if isNew {
		s.Start = s.First()
	}
	if d := given["restart"]; d != nil {
		n, ok := number("restart")
		if !ok {
			n = s.Start
		}
		out.restart = &n
	}
	if d := given["sequence_name"]; d != nil {
		out.name = nameOf(d.Arg)
	}
	if d := given["owned_by"]; d != nil && err == nil {
		out.owned, err = true, b.ownedBy(d, s)
	}
	if err == nil {
		err = b.checkSequenceBounds(s, out.restart)
	}
	return out, err
}

// sequenceOptionsByName indexes a list of options by name, and rejects duplicates.
func (b *binder) sequenceOptionsByName(list *ast.NodeList) (map[string]*ast.DefElem, error) {
	given := map[string]*ast.DefElem{}
	for _, n := range Items(list) {
		if d, ok := n.(*ast.DefElem); ok {
			if given[d.Defname] != nil {
				return nil, b.errorf(d.Location(), stateSyntax, "conflicting or redundant options")
			}
			given[d.Defname] = d
		}
	}
	return given, nil
}

// setSequenceType binds AS type. A bound that was the limit of the old type becomes the limit of
// the new one.
func (b *binder) setSequenceType(d *ast.DefElem, s *catalog.Sequence) error {
	if d == nil {
		return nil
	}
	name, _ := d.Arg.(*ast.TypeName)
	t := value.Type{}
	var err error
	if name != nil {
		t, err = b.typeName(name)
	}
	if err != nil {
		return err
	}
	if t.Kind != value.Int2 && t.Kind != value.Int4 && t.Kind != value.Int8 {
		return b.errorf(d.Location(), stateBadParameter,
			"sequence type must be smallint, integer, or bigint")
	}
	was, now := catalog.MaxOfType(s.Type), catalog.MaxOfType(t.Kind)
	if s.Type = t.Kind; s.Max == was {
		s.Max = now
	}
	if s.Min == -was-1 {
		s.Min = -now - 1
	}
	return nil
}

// checkSequenceBounds rejects inconsistent MINVALUE, MAXVALUE, START and RESTART values.
func (b *binder) checkSequenceBounds(s *catalog.Sequence, restart *int64) error {
	text := func(n int64) string { return strconv.FormatInt(n, 10) }
	greatest := catalog.MaxOfType(s.Type)
	last := s.Start
	if restart != nil {
		last = *restart
	}
	message := ""
	switch {
	case s.Max > greatest || s.Max < -greatest-1:
		message = "MAXVALUE (" + text(s.Max) + ") is out of range for sequence data type " +
			value.Of(s.Type).String()
	case s.Min > greatest || s.Min < -greatest-1:
		message = "MINVALUE (" + text(s.Min) + ") is out of range for sequence data type " +
			value.Of(s.Type).String()
	case s.Min >= s.Max:
		message = "MINVALUE (" + text(s.Min) + ") must be less than MAXVALUE (" + text(s.Max) + ")"
	case s.Start < s.Min:
		message = "START value (" + text(s.Start) + ") cannot be less than MINVALUE (" + text(s.Min) + ")"
	case s.Start > s.Max:
		message = "START value (" + text(s.Start) + ") cannot be greater than MAXVALUE (" + text(s.Max) +
			")"
	case last < s.Min:
		message = "RESTART value (" + text(last) + ") cannot be less than MINVALUE (" + text(s.Min) + ")"
	case last > s.Max:
		message = "RESTART value (" + text(last) + ") cannot be greater than MAXVALUE (" + text(s.Max) +
			")"
	default:
		return nil
	}
	return b.errorf(0, stateBadParameter, "%s", message)
}

// ownedBy binds OWNED BY table.column or OWNED BY NONE.
func (b *binder) ownedBy(d *ast.DefElem, s *catalog.Sequence) error {
	list, _ := d.Arg.(*ast.NodeList)
	parts, _ := NameParts(list)
	if len(parts) == 1 && parts[0] == "none" {
		s.Table, s.Column = 0, 0
		return nil
	}
	if len(parts) < 2 {
		e := b.errorf(d.Location(), stateSyntax, "invalid OWNED BY option")
		e.Hint = "Specify OWNED BY table.column or OWNED BY NONE."
		return e
	}
	r, err := b.relation(rangeVar(parts[:len(parts)-1]))
	if err != nil {
		return err
	}
	if r.Kind != catalog.Table {
		return b.errorf(d.Location(), stateWrongObject,
			"sequence cannot be owned by relation %q", r.Name)
	}
	name := parts[len(parts)-1]
	for i, c := range r.Columns {
		if c.Name == name && !c.Hidden {
			s.Table, s.Column = r.ID, i
			return nil
		}
	}
	return b.errorf(d.Location(), stateNoColumn, "column %q of relation %q does not exist", name,
		r.Name)
}

// numberOf returns the value of an integer literal. The grammar represents large ones as floats.
func numberOf(n ast.Node) (int64, bool) {
	switch n := n.(type) {
	case *ast.Integer:
		return int64(n.IVal), true
	case *ast.Float:
		v, err := strconv.ParseInt(n.FVal, 10, 64)
		return v, err == nil
	}
	return 0, false
}

func nameOf(n ast.Node) *ast.RangeVar {
	list, _ := n.(*ast.NodeList)
	parts, _ := NameParts(list)
	return rangeVar(parts)
}

func rangeVar(parts []string) *ast.RangeVar {
	if len(parts) == 0 {
		return nil
	}
	out := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) > 1 {
		out.SchemaName = parts[len(parts)-2]
	}
	if len(parts) > 2 {
		out.CatalogName = parts[len(parts)-3]
	}
	return out
}
