package routine

import "weir/stream/value"

// cursor is the source of a loop, or a declared cursor. Its rows are computed when it is opened.
type cursor struct {
	open bool
	t    value.Type
	rows []value.Datum
	// check is the Check of the result, or nil.
	check func(row int) *value.Error
	// Row i of a range, which has no rows, is first + i*step.
	first, step int64
	count       int64
	at          int64 // the current row, from 1; 0 before the first and count+1 after the last
}

func (c *cursor) row() value.Datum {
	if c.step != 0 {
		return value.NewInt4(int32(c.first + (c.at-1)*c.step))
	}
	return c.rows[c.at-1]
}

// store assigns the current row of a cursor to a variable.
func (m *machine) store(c *cursor, variable int) *value.Error {
	if c.check != nil {
		if err := c.check(int(c.at - 1)); err != nil {
			return err
		}
	}
	m.Set(variable, c.row(), c.t)
	return nil
}

// cursorStep executes the operations on cursors.
func (m *machine) cursorStep(in *Instruction) *value.Error {
	a := in.Args
	if in.Op == IfEmpty || in.Op == Next {
		switch c := &m.cursors[a[1]]; {
		case in.Op == IfEmpty && c.count == 0:
			m.Set(a[2], nullRow(c.t), c.t)
		case in.Op == Next && c.at < c.count:
			c.at++
			return m.store(c, a[2])
		default:
			m.next = a[0]
		}
		return nil
	}
	c, declared := &m.cursors[a[0]], len(in.Text) > 0
	switch {
	case declared && in.Op == Open && c.open:
		return value.Errorf("42P03", "cursor %q already in use", in.Text[0])
	case declared && in.Op != Open && !c.open:
		return value.Errorf("34000", "cursor %q does not exist", in.Text[0])
	}
	switch in.Op {
	case Open:
		return m.openQuery(a[0], a[1], declared)
	case OpenArray:
		d, t, err := m.host.Eval(m.Frame, a[1])
		if err == nil && d.IsNull() {
			err = value.Errorf("22004", "FOREACH expression must not be null")
		}
		if err == nil {
			err = m.host.Charge(0, datumBytes*value.ArrayLen(d))
		}
		if err != nil {
			return err
		}
		*c = cursor{open: true, t: t.ElemType(), rows: value.ArrayElems(d)}
		c.count = int64(len(c.rows))
	case OpenRange:
		return m.openRange(c, a[1:4], a[4] == 1)
	case Fetch:
		return m.fetch(c, a[1], a[2], a[3] == 1)
	case Forget:
		*c = cursor{}
	case Count:
		m.Count = c.count
	case Close:
		if !declared {
			m.setFound(c.count > 0)
		}
		*c = cursor{}
	}
	return nil
}

func (m *machine) openQuery(number, fragment int, declared bool) *value.Error {
	execute := m.host.Execute
	if h, ok := m.host.(CursorHost); ok && declared {
		execute = h.Open
	}
	res, err := execute(m.Frame, fragment)
	if err != nil {
		return err
	}
	if res.Type.Kind == value.Null {
		return value.Errorf("42P11", "cannot open a statement that returns no rows as cursor")
	}
	m.cursors[number] = cursor{
		open: true, t: res.Type, rows: res.Rows, check: res.Check, count: int64(len(res.Rows)),
	}
	if declared && len(m.tries) > 0 {
		m.opened = append(m.opened, number)
	}
	return nil
}

func (m *machine) openRange(c *cursor, fragments []int, reverse bool) *value.Error {
	var n [3]int64
	for i, what := range [...]string{"lower bound", "upper bound", "BY value"} {
		d, _, err := m.host.Eval(m.Frame, fragments[i])
		if err != nil {
			return err
		}
		if n[i] = d.I; d.IsNull() {
			return value.Errorf("22004", "%s of FOR loop cannot be null", what)
		}
	}
	if n[2] <= 0 {
		return value.Errorf("22023", "BY value of FOR loop must be greater than zero")
	}
	*c = cursor{open: true, t: value.Of(value.Int4), first: n[0], step: n[2]}
	span := n[1] - n[0]
	if reverse {
		c.step, span = -c.step, -span
	}
	if span >= 0 {
		c.count = span/n[2] + 1
	}
	return nil
}

func (m *machine) fetch(c *cursor, variable, count int, absolute bool) *value.Error {
	d, _, err := m.host.Eval(m.Frame, count)
	switch {
	case err != nil:
		return err
	case d.IsNull():
		return value.Errorf("22004", "relative or absolute cursor position is null")
	case !absolute:
		c.at += d.I
	case d.I < 0:
		c.at = c.count + 1 + d.I
	default:
		c.at = d.I
	}
	c.at, m.Count = max(0, min(c.at, c.count+1)), 0
	if c.at >= 1 && c.at <= c.count {
		if err := m.store(c, variable); err != nil {
			return err
		}
		m.Count = 1
	} else {
		m.Set(variable, nullRow(c.t), c.t)
	}
	m.setFound(m.Count > 0)
	return nil
}
