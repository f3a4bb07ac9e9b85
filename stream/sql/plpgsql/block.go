package plpgsql

import (
	"weir/stream/routine"
	"weir/stream/sql/parse"
)

// label parses an optional <<label>>.
func (c *compiler) label() (name string) {
	if c.accept("<<") {
		name = c.name()
		c.expect(">>")
	}
	return name
}

// endLabel parses the label that may follow END.
func (c *compiler) endLabel(label string) {
	if !c.isName(c.pos) {
		return
	}
	if end := c.name(); label == "" {
		c.fail("42601", "end label %q specified for unlabeled block", end)
	} else if end != label {
		c.fail("42601", "end label %q differs from block's label %q", end, label)
	}
}

// enter opens a construct. The result closes it, and lands the jumps out of it.
func (c *compiler) enter(k construct) (closeIt func()) {
	c.open = append(c.open, k)
	return func() {
		c.land(c.open[len(c.open)-1].exits...)
		c.open = c.open[:len(c.open)-1]
	}
}

// block compiles [DECLARE ...] BEGIN ... [EXCEPTION ...] END.
func (c *compiler) block(label string) {
	defer func(s *Scope) { c.scope = s }(c.scope)
	c.scope = c.scope.with(label, -1)
	if c.is("declare") {
		declared := map[string]bool{}
		for !c.is("begin") {
			if !c.accept("declare") {
				c.declaration(declared)
			}
		}
	}
	c.at("during statement block entry")
	c.expect("begin")
	closeBlock := c.enter(construct{label: label})
	// Whether the block has handlers is known only at its end. Until then, this is a jump to the next
	// instruction, and so are those that leave the block.
	try := c.emit(routine.Jump, len(c.Program.Code)+1)
	leave := &routine.Instruction{Op: routine.EndTry, Args: []int{try}}
	closeBody := c.enter(construct{leave: leave})
	c.statements()
	closeBody()
	c.resolveLeaves(try, c.is("exception"))
	if c.accept("exception") {
		c.Program.Code[try].Op = routine.Try
		c.emit(routine.EndTry)
		c.exit(len(c.open) - 1)
		c.land(try)
		c.handlers()
	}
	closeBlock()
	c.expect("end")
	c.endLabel(label)
}

// resolveLeaves completes the EndTry instructions of the block that starts at try.
func (c *compiler) resolveLeaves(try int, hasHandlers bool) {
	code := c.Program.Code
	c.meter.PaySearch(len(code) - try)
	for i := try; i < len(code); i++ {
		if in := &code[i]; in.Op == routine.EndTry && len(in.Args) == 1 && in.Args[0] == try {
			if in.Args = nil; !hasHandlers {
				in.Op, in.Args = routine.Jump, []int{i + 1}
			}
		}
	}
}

// unwind emits what a jump must execute to leave the constructs inside c.open[level].
func (c *compiler) unwind(level int) {
	for i := len(c.open) - 1; i > level; i-- {
		if in := c.open[i].leave; in != nil {
			c.emit(in.Op, in.Args...)
		}
	}
}

// exit emits a jump to the end of c.open[level].
func (c *compiler) exit(level int) {
	c.unwind(level)
	c.open[level].exits = append(c.open[level].exits, c.emit(routine.Jump, 0))
}

// handlers compiles the WHEN clauses of the innermost block.
func (c *compiler) handlers() {
	block := len(c.open) - 1
	for _, v := range [][2]string{{"sqlstate", "returned_sqlstate"}, {"sqlerrm", "message_text"}} {
		c.emitText(routine.Diagnostic, v[1:], c.declare(Variable{Name: v[0], Constant: true}))
	}
	defer c.enter(construct{leave: &routine.Instruction{Op: routine.EndCatch}})()
	for c.expect("when"); ; {
		var states []string
		for ok := true; ok; ok = c.accept("or") {
			if c.accept("others") {
				states = append(states, routine.Others)
			} else {
				_, list := c.condition()
				states = append(states, list...)
			}
		}
		c.expect("then")
		other := c.emitText(routine.Catch, states, 0)
		c.statements()
		c.exit(block)
		if c.land(other); !c.accept("when") {
			break
		}
	}
	c.emit(routine.Rethrow)
}

// condition parses the name of an error condition, or SQLSTATE 'code'.
func (c *compiler) condition() (name string, states []string) {
	if c.accept("sqlstate") {
		if name = c.take(c.isKind(parse.String)); !routine.IsSQLState(name) {
			c.fail("42601", "invalid SQLSTATE code")
		}
		return name, []string{name}
	}
	name = c.name()
	if states = routine.Condition(name); states == nil {
		c.fail("42704", "unrecognized exception condition %q", name)
	}
	return name, states
}

// declaration compiles one declaration. declared has the names of the earlier ones in its block.
func (c *compiler) declaration(declared map[string]bool) {
	c.at("during statement block local variable initialization")
	v := Variable{Name: c.name()}
	if declared[v.Name] {
		c.pos--
		c.fail("42601", "duplicate declaration%s", c.near())
	}
	declared[v.Name] = true
	switch {
	case c.accept("alias"):
		c.expect("for")
		of, next := c.lookup()
		if of < 0 {
			c.fail("42704", "variable %q does not exist", c.name())
		}
		c.pos, c.scope = next, c.scope.with(v.Name, of)
	case c.is("no", "scroll", "cursor", "refcursor"):
		c.cursorDeclaration(v)
	default:
		v.Constant = c.accept("constant")
		f := c.declaredType(&v, "collate", "not", "default", ":=", "=", ";")
		if c.accept("collate") {
			if name := c.name(); name != "C" && name != "POSIX" && name != "default" {
				c.fail("0A000", "a variable with the collation %q is not supported", name)
			}
		}
		if v.notNull = c.accept("not"); v.notNull {
			c.expect("null")
		}
		if c.accept("default", ":=", "=") {
			f.SQL = c.textUntil(";")
		} else if v.notNull {
			c.fail("22004", "variable %q must have a default value, since it's declared NOT NULL", v.Name)
		}
		i := c.variable(v)
		c.assign(target{variable: i}, f) // its own name is not visible yet
		c.scope = c.scope.with(v.Name, i)
	}
	c.expect(";")
}

// declaredType parses the type of v, and returns the fragment that initializes v to NULL.
func (c *compiler) declaredType(v *Variable, ends ...string) Fragment {
	f, start := Fragment{Use: Declaration, Source: -1}, c.pos
	f.TypeName = c.textUntil(ends...)
	last := c.pos - 1
	switch percent := last-start >= 2 && c.isAt(last-1, "%"); {
	case percent && c.isAt(last, "rowtype"):
		f.TypeName = c.text(start, last-1)
	case percent && c.isAt(last, "type"):
		for i := start; i < last-1; i += 2 {
			f.TypeName, f.Like = "", append(f.Like, c.tokens[i].Text)
		}
	case last == start && c.isAt(start, "record"):
		f.Use, f.TypeName, v.Dynamic = Assignment, "", true
	}
	return f
}
