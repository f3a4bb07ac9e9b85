package scope

import "slices"

// coerceTextBacked coerces a literal that is compared with a value of a text-backed type to that
// type. This normalises the literal, since one value can be written in several ways.
func (b *Binder) coerceTextBacked(name string, args []Scalar) ([]Scalar, error) {
	if len(args) != 2 || !slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, name) {
		return args, nil
	}
	for i, s := range args {
		t := args[1-i].Type()
		if t.Spelling() == 0 || !s.Untyped() {
			continue
		}
		read, err := b.CoerceUntyped(s, t)
		if err != nil {
			return nil, err
		}
		args = slices.Clone(args)
		args[i] = read
		return args, nil
	}
	return args, nil
}
