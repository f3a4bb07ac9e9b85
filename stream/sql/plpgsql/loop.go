package plpgsql

import (
	"slices"

	"weir/stream/routine"
)

// loop compiles LOOP, WHILE, FOR and FOREACH.
func (c *compiler) loop(label string) {
	defer func(s *Scope) { c.scope = s }(c.scope)
	c.scope = c.scope.with(label, -1)
	start := len(c.Program.Code)
	k := construct{label: label, loop: true, top: start}
	switch {
	case c.is("loop"):
		c.at("at LOOP")
	case c.accept("while"):
		c.at("at WHILE")
		k.exits = []int{c.emit(routine.JumpUnless, 0, c.expression(Condition, c.textUntil("loop")))}
	default:
		header := c.forHeader
		if c.name() == "foreach" {
			header = c.foreachHeader
		}
		k.top = header()
		rows := c.Program.Code[k.top].Args[1]
		k.exits, k.leave = []int{k.top}, &routine.Instruction{Op: routine.Close, Args: []int{rows}}
	}
	c.expect("loop")
	place, closeLoop := c.place, c.enter(k)
	exits := c.exitCount()
	if c.statements(); c.exitCount() > exits {
		c.markLazy(c.Program.Code[start:k.top])
	}
	c.place = place
	c.emit(routine.Jump, k.top)
	if closeLoop(); k.leave != nil {
		c.emit(routine.Close, k.leave.Args...)
	}
	c.expect("end", "loop")
	c.endLabel(label)
}

// exitCount returns the number of jumps out of the enclosing constructs.
func (c *compiler) exitCount() (n int) {
	for _, k := range c.open {
		n += len(k.exits)
	}
	return n
}

// markLazy sets Fragment.Lazy for the queries that some instructions open.
func (c *compiler) markLazy(code []routine.Instruction) {
	for _, in := range code {
		if in.Op == routine.Open {
			c.Fragments[in.Args[1]].Lazy = true
		}
	}
}

// forHeader compiles what stands between FOR and LOOP, and returns the instruction Next.
func (c *compiler) forHeader() int {
	start := c.pos
	c.skipTo("in")
	single := c.pos == start+1
	c.pos++
	if k := c.cursorAt(); k != nil && single {
		c.at("at FOR over cursor")
		c.emitText(routine.Open, []string{k.name}, k.number, c.boundQuery(k))
		return c.emit(routine.Next, 0, k.number,
			c.declare(Variable{Name: c.tokens[start].Text, Dynamic: true}))
	}
	rows, reverse := c.newCursor(), 0
	if !c.isAt(c.pos+1, "(") && c.accept("reverse") {
		reverse = 1
	}
	source := c.pos
	first := c.textUntil("..", "loop")
	if c.accept("..") {
		c.at("at FOR with integer loop variable")
		if !single {
			c.fail("42601", "integer FOR loop must have only one target variable")
		}
		from, to, by := c.expression(Integer, first), c.expression(Integer, c.textUntil("by", "loop")),
			"1"
		if c.accept("by") {
			by = c.textUntil("loop")
		}
		c.emit(routine.OpenRange, rows, from, to, c.expression(Integer, by), reverse)
		return c.emit(routine.Next, 0, rows, c.declare(Variable{Name: c.tokens[start].Text}))
	}
	if reverse == 1 {
		c.fail("42601", "cannot specify REVERSE in query FOR loop")
	}
	end := c.pos
	c.pos = start
	c.at("at FOR over SELECT rows")
	targets, row := c.targets(), c.temporary()
	c.expect("in")
	query := Fragment{SQL: first}
	if c.pos = source; !c.accept("execute") {
		c.pos = end
	} else if query.SQL = "SELECT"; !c.refusesDynamic("loop") {
		query = c.dynamicQuery("loop")
	}
	c.emit(routine.Open, rows, c.fragment(query))
	some := c.emit(routine.IfEmpty, 0, rows, row)
	c.assignRow(targets, row)
	c.land(some)
	next := c.emit(routine.Next, 0, rows, row)
	c.assignRow(targets, row)
	return next
}

// foreachHeader is like forHeader for FOREACH.
func (c *compiler) foreachHeader() int {
	c.at("at FOREACH over array")
	rows, targets, element := c.newCursor(), c.targets(), c.temporary()
	slice := "0"
	if c.accept("slice") {
		slice = c.textUntil("in")
	}
	c.expect("in", "array")
	array := c.textUntil("loop")
	if slice != "0" {
		c.failure("0A000", "FOREACH with SLICE is not supported: loop over the subscripts")
	}
	c.emit(routine.OpenArray, rows, c.expression(Array, array))
	next := c.emit(routine.Next, 0, rows, element)
	if len(targets) == 1 {
		c.assign(targets[0], Fragment{Source: element, Part: Whole})
	} else {
		c.assignRow(targets, element)
	}
	return next
}

// cursor is a declared cursor. It is not a value, so it cannot outlive the call.
type cursor struct {
	name   string
	number int
	query  int   // its fragment, or -1 for a refcursor
	args   []int // the variables of its parameters
}

func (c *compiler) cursorDeclaration(v Variable) {
	v.cursor, v.Constant = &cursor{name: v.Name, number: c.newCursor(), query: -1}, true
	if c.accept("refcursor") {
		c.emit(routine.Forget, v.cursor.number)
	} else {
		outer := c.scope
		c.scope = c.scope.with(v.Name, -1)
		c.accept("no")
		c.accept("scroll")
		c.expect("cursor")
		for ok := c.accept("("); ok; ok = c.take(c.is(",", ")")) == "," {
			arg := Variable{Name: c.name()}
			f, i := c.declaredType(&arg, ",", ")"), c.declare(arg)
			c.assign(target{variable: i}, f)
			v.cursor.args = append(v.cursor.args, i)
		}
		c.take(c.is("for", "is"))
		v.cursor.query, c.scope = c.expression(Statement, c.textUntil(";")), outer
	}
	c.declare(v)
}

// cursorAt consumes the name of a cursor, if that is the current token.
func (c *compiler) cursorAt() *cursor {
	v, next := c.lookup()
	if v < 0 || c.Variables[v].cursor == nil {
		return nil
	}
	c.pos = next
	return c.Variables[v].cursor
}

func (c *compiler) cursorName() *cursor {
	k := c.cursorAt()
	if k == nil {
		c.fail("42804", "variable %q must be of type cursor or refcursor", c.name())
	}
	return k
}

// boundQuery compiles the arguments of a bound cursor, and returns the fragment of its query.
func (c *compiler) boundQuery(k *cursor) int {
	if k.query < 0 {
		c.fail("42601", "cursor %q has no query", k.name)
	}
	given := make([]bool, len(k.args))
	for n, ok := 0, c.accept("("); ok; ok = c.take(c.is(",", ")")) == "," {
		i := n
		if n++; c.isAt(c.pos+1, ":=") || c.isAt(c.pos+1, "=>") {
			name := c.name()
			c.pos++
			c.meter.PaySearch(len(k.args))
			i = slices.IndexFunc(k.args, func(v int) bool { return c.Variables[v].Name == name })
		}
		if i < 0 || i >= len(given) || given[i] {
			c.fail("42601", "cursor %q has other arguments", k.name)
		}
		given[i] = true
		c.assign(target{variable: k.args[i]}, Fragment{SQL: c.textUntil(",", ")")})
	}
	if slices.Contains(given, false) {
		c.fail("42601", "not enough arguments for cursor %q", k.name)
	}
	return k.query
}

// cursorStatement compiles OPEN, FETCH, MOVE and CLOSE.
func (c *compiler) cursorStatement() {
	switch word := c.name(); word {
	case "open":
		k, start := c.cursorName(), len(c.Program.Code)
		defer func() { c.markLazy(c.Program.Code[start:]) }()
		if k.query >= 0 {
			c.emitText(routine.Open, []string{k.name}, k.number, c.boundQuery(k))
			return
		}
		c.accept("no")
		c.accept("scroll")
		if c.expect("for"); c.accept("execute") {
			if !c.refusesDynamic(";") {
				c.emitText(routine.Open, []string{k.name}, k.number, c.fragment(c.dynamicQuery(";")))
			}
			return
		}
		c.emitText(routine.Open, []string{k.name}, k.number, c.expression(Statement, c.textUntil(";")))
	case "close":
		k := c.cursorName()
		c.emitText(routine.Close, []string{k.name}, k.number)
	default:
		count, absolute := c.direction()
		c.accept("from", "in")
		k, row := c.cursorName(), c.temporary()
		c.emitText(routine.Fetch, []string{k.name}, k.number, row, c.expression(Integer, count), absolute)
		if word == "fetch" {
			c.expect("into")
			c.assignRow(c.targets(), row)
		}
	}
}

// direction parses the direction of FETCH or MOVE, as the operands of routine.Fetch.
func (c *compiler) direction() (count string, absolute int) {
	count = "1"
	switch {
	case c.accept("first"):
		absolute = 1
	case c.accept("last"):
		count, absolute = "-1", 1
	case c.accept("absolute"):
		count, absolute = c.textUntil("from", "in"), 1
	case c.accept("relative"):
		count = c.textUntil("from", "in")
	case c.accept("prior", "backward"):
		count = "-1"
	default:
		c.accept("next", "forward")
	}
	if v, _ := c.lookup(); !c.is("from", "in") && (v < 0 || c.Variables[v].cursor == nil) &&
		!c.isAt(c.pos+1, "into") && !c.isAt(c.pos+1, ";") {
		c.fail("0A000", "moving a cursor over several rows is not supported: use RELATIVE or ABSOLUTE")
	}
	return count, absolute
}
