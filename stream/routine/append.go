package routine

import (
	"slices"

	"weir/stream/value"
)

// Arrays are immutable, so appending an element copies all others. To keep a loop of appends
// linear, the machine regularly sets the elements of the variable aside, and continues with an
// empty array. It joins the parts before any other instruction uses the variable.

// partAppends is the number of appends without another use after which elements are set aside.
const partAppends = 16

// maxGrowing limits the arrays that grow in parts at once, since each instruction checks them all.
const maxGrowing = 8

// growing is an array variable whose last use was an append.
type growing struct {
	variable, appends int
	parts             []value.Datum // precede the elements in the variable
	length, bytes     int           // of parts
}

// stepWithAppends is step for a QuickHost.
func (m *machine) stepWithAppends(h QuickHost, in *Instruction) *value.Error {
	target := -1
	if in.Op == Assign && h.Appends(m.Frame, in.Args[1], in.Args[0]) {
		target = in.Args[0]
	}
	err := m.join(func(variable int) bool {
		return variable != target && in.uses(variable, func(fragment int) bool {
			return h.Reads(m.Frame, fragment, variable)
		})
	})
	if err != nil {
		return err
	} else if target < 0 {
		return m.step(in)
	}
	i := slices.IndexFunc(m.growing, func(g growing) bool { return g.variable == target })
	if i < 0 && len(m.growing) == maxGrowing {
		return m.step(in)
	} else if i < 0 {
		i, m.growing = len(m.growing), append(m.growing, growing{variable: target})
	}
	return m.appendTo(h, &m.growing[i], in)
}

func (m *machine) appendTo(h QuickHost, g *growing, in *Instruction) *value.Error {
	d := &m.Values[g.variable]
	before := *d
	if err := m.step(in); err != nil {
		return err
	}
	length, bytes := g.length+value.ArrayLen(*d), g.bytes+len(d.S)
	if err := h.CheckArray(length, bytes); err != nil {
		*d = before
		return err
	}
	if g.appends++; g.appends%partAppends == 0 && value.ArrayDims(*d)[0].Lower == 1 {
		g.parts, g.length, g.bytes = append(g.parts, *d), length, bytes
		*d = value.NewArray(value.Of(value.ArrayElem(*d)), nil)
	}
	return nil
}

// join restores the growing variables that are used. They are whole even if it fails.
func (m *machine) join(used func(variable int) bool) *value.Error {
	elements, bytes := 0, 0
	m.growing = slices.DeleteFunc(m.growing, func(g growing) bool {
		if !used(g.variable) {
			return false
		}
		if d := &m.Values[g.variable]; len(g.parts) > 0 {
			*d = value.JoinArrays(append(g.parts, *d))
			elements, bytes = elements+g.length, bytes+g.bytes
		}
		return true
	})
	if elements == 0 {
		return nil
	}
	return m.host.Charge(elements/ticksPerStep, bytes)
}

// uses reports whether an instruction names a variable, or has a fragment that reads it.
func (in *Instruction) uses(variable int, reads func(fragment int) bool) bool {
	for i, a := range in.Args {
		if in.Op == Raise || operands[in.Op][i] == 'f' {
			if reads(a) {
				return true
			}
		} else if operands[in.Op][i] == 'v' && a == variable {
			return true
		}
	}
	return false
}
