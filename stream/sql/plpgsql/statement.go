package plpgsql

import (
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/routine"
	"weir/stream/sql/parse"
)

// statements compiles statements up to the word that ends their list.
func (c *compiler) statements() {
	if c.depth++; c.depth > MaxNesting {
		c.fail("54001", "statements exceed the fixed limit of %d levels of nesting", MaxNesting)
	}
	for c.isAssignment() || !c.is("end", "else", "elsif", "elseif", "when", "exception") {
		c.statement()
		c.expect(";")
	}
	c.depth--
}

// isAssignment reports whether the statement assigns to a variable, which may be named like a
// keyword.
func (c *compiler) isAssignment() bool {
	i := c.pos + 1
	return c.isName(c.pos) && (c.isAt(i, ":=") || c.isAt(i, "=") || c.isAt(i, "[") || c.isAt(i, "."))
}

func (c *compiler) statement() {
	if c.isAssignment() {
		c.at("at assignment")
		to := c.target()
		c.take(c.is(":=", "="))
		c.assign(to, Fragment{SQL: c.textUntil(";")})
		return
	}
	label := c.label()
	switch {
	case c.is("declare", "begin"):
		c.block(label)
	case c.is("loop", "while", "for", "foreach"):
		c.loop(label)
	case label != "" || c.atEnd():
		c.unexpected()
	default:
		c.simpleStatement()
	}
}

// simpleStatement compiles a statement that cannot have a label.
func (c *compiler) simpleStatement() {
	c.at("at " + txt.ToUpper(c.tokens[c.pos].Text))
	switch {
	case c.accept("null"):
	case c.accept("if"):
		c.ifStatement()
	case c.accept("case"):
		c.caseStatement()
	case c.is("exit", "continue"):
		c.exitStatement()
	case c.accept("return"):
		c.returnStatement()
	case c.accept("raise"):
		c.raise()
	case c.accept("assert"):
		c.assert()
	case c.accept("perform"):
		c.emit(routine.Execute, c.expression(Statement, "SELECT "+c.textUntil(";")), 1)
	case c.accept("get"):
		c.diagnostics()
	case c.accept("execute"):
		c.executeStatement()
	case c.is("commit", "rollback"):
		c.skipTo(";")
		c.failure("2D000", "invalid transaction termination: a routine cannot commit or roll back")
	case c.is("call"):
		c.call()
	case c.is("open", "fetch", "move", "close"):
		c.cursorStatement()
	default:
		c.at("at SQL statement")
		c.sqlStatement()
	}
}

// sqlStatement compiles an SQL statement, which may have an INTO clause.
func (c *compiler) sqlStatement() {
	start := c.pos
	for c.skipTo(";", "into"); c.is("into") &&
		(c.isAt(c.pos-1, "insert") || c.isAt(c.pos-1, "merge")); {
		c.pos++
		c.skipTo(";", "into")
	}
	if c.pos == start {
		c.unexpected()
	}
	text := c.text(start, c.pos)
	if !c.accept("into") {
		c.emit(routine.Execute, c.expression(Statement, text), 0)
		return
	}
	strict := 0
	if c.accept("strict") {
		strict = 1
	}
	targets, row, rest := c.targets(), c.temporary(), c.pos
	if c.skipTo(";", "into"); c.is("into") {
		c.fail("42601", "INTO specified more than once")
	}
	query := c.expression(Statement, text+" "+c.text(rest, c.pos))
	c.Fragments[query].FirstRow = strict == 0
	c.emit(routine.Into, row, query, strict)
	c.assignRow(targets, row)
}

// call compiles CALL, which assigns the output parameters to the variables that are their
// arguments.
func (c *compiler) call() {
	start, row := c.pos, c.temporary()
	c.skipTo("(")
	c.pos++
	outputs := map[int]target{}
	position := 0
	for ok := !c.is(")"); ok; ok = c.accept(",") {
		if c.isAt(c.pos+1, "=>") || c.isAt(c.pos+1, ":=") {
			c.pos += 2
		}
		v, next := c.lookupTarget()
		if c.skipTo(",", ")"); v >= 0 && !c.Variables[v].Constant &&
			(c.pos == next || c.pos == next+2 && c.isAt(next, ".")) {
			outputs[position] = target{v, c.text(next, c.pos)}
		}
		position++
	}
	c.expect(")")
	c.emit(routine.Into, row, c.expression(Statement, c.text(start, c.pos)), 0)
	for i := range position {
		if to, ok := outputs[i]; ok {
			c.assign(to, Fragment{Source: row, Part: ArgumentPart(i)})
		}
	}
}

// branch compiles THEN and its statements, which run if a condition holds, and returns the jump
// that follows them.
func (c *compiler) branch(condition string) int {
	other := c.emit(routine.JumpUnless, 0, c.expression(Condition, condition))
	c.expect("then")
	place := c.place
	c.statements()
	c.place = place
	done := c.emit(routine.Jump, 0)
	c.land(other)
	return done
}

func (c *compiler) ifStatement() {
	var done []int
	for ok := true; ok; ok = c.accept("elsif", "elseif") {
		done = append(done, c.branch(c.textUntil("then")))
	}
	if c.accept("else") {
		c.statements()
	}
	c.land(done...)
	c.expect("end", "if")
}

func (c *compiler) caseStatement() {
	defer func(s *Scope) { c.scope = s }(c.scope)
	before, after := "", ""
	if !c.is("when") {
		operand := c.temporary()
		c.assign(target{variable: operand}, Fragment{SQL: c.textUntil("when")})
		c.scope, before, after = c.scope.with("<case>", operand), `"<case>" IN (`, ")"
	}
	var done []int
	for c.expect("when"); ; {
		if done = append(done, c.branch(before+c.textUntil("then")+after)); !c.accept("when") {
			break
		}
	}
	if c.accept("else") {
		c.statements()
	} else {
		c.failure("20000", "case not found")
	}
	c.land(done...)
	c.expect("end", "case")
}

func (c *compiler) exitStatement() {
	word, label := txt.ToUpper(c.name()), ""
	if !c.is(";", "when") {
		label = c.name()
	}
	level := len(c.open) - 1
	for level > 0 && (c.open[level].label != label && label != "" || label == "" &&
		!c.open[level].loop) {
		level--
	}
	switch {
	case level == 0 && label != "" && label != c.f.Name:
		c.fail("42601", "there is no label %q attached to any block or loop enclosing this statement",
			label)
	case level == 0 && label == "" && word == "EXIT":
		c.fail("42601", "EXIT cannot be used outside a loop, unless it has a label")
	case level == 0 && label == "":
		c.fail("42601", "CONTINUE cannot be used outside a loop")
	case word == "CONTINUE" && !c.open[level].loop:
		c.fail("42601", "block label %q cannot be used in CONTINUE", label)
	}
	if c.accept("when") {
		defer c.land(c.emit(routine.JumpUnless, 0, c.expression(Condition, c.textUntil(";"))))
	}
	if word == "EXIT" {
		c.exit(max(level, 1)) // the label of the function stands for its outermost block
		return
	}
	c.unwind(level)
	c.emit(routine.Jump, c.open[level].top)
}

func (c *compiler) returnStatement() {
	if v, _ := c.lookup(); v < 0 && c.is("next", "query") {
		c.returnMore()
		return
	}
	switch {
	case c.needsReturnValue() && c.catches:
		// The value is converted to the result type after all blocks have ended, so that no handler
		// of the routine sees an error of that.
		v := c.temporary()
		c.assign(target{variable: v}, Fragment{SQL: c.textUntil(";"), Exact: true})
		c.unwind(0)
		c.assign(target{variable: c.Result}, Fragment{Source: v, Part: Whole, Exact: true})
		c.open[0].exits = append(c.open[0].exits, c.emit(routine.Jump, 0))
		return
	case c.needsReturnValue():
		c.assign(target{variable: c.Result}, Fragment{SQL: c.textUntil(";"), Exact: true})
	case c.is(";"):
	case c.returnsSet():
		c.fail("42804", "RETURN cannot have a parameter in function returning set")
	case c.f.Kind() == catalog.Procedure:
		c.fail("42601", "RETURN cannot have a parameter in a procedure")
	case c.r.Returns == catalog.ReturnsVoid:
		c.fail("42804", "RETURN cannot have a parameter in function returning void")
	default:
		c.fail("42804", "RETURN cannot have a parameter in function with OUT parameters")
	}
	c.exit(0)
}

// returnMore compiles RETURN NEXT and RETURN QUERY.
func (c *compiler) returnMore() {
	word := txt.ToUpper(c.name())
	c.place += " " + word
	outputs := c.r.Returns == catalog.ReturnsOutputs
	switch {
	case !c.returnsSet():
		c.fail("42804", "cannot use RETURN %s in a non-SETOF function", word)
	case word == "QUERY" && c.accept("execute"):
		if !c.refusesDynamic(";") {
			c.returnRows(c.dynamicQuery(";"), Fitting)
		}
		return
	case word == "QUERY":
		c.returnRows(Fragment{SQL: c.textUntil(";")}, Fitting)
		return
	case outputs && !c.is(";"):
		c.fail("42804", "RETURN NEXT cannot have a parameter in function with OUT parameters")
	case outputs:
		c.collectOutputs()
	default:
		c.assign(target{variable: c.Result}, Fragment{SQL: c.textUntil(";"), Exact: true})
	}
	c.emit(routine.Emit, c.Result)
}

var levels = []string{routine.Exception, "warning", "notice", "info", "log", "debug"}

func (c *compiler) raise() {
	if c.is(";") {
		c.emit(routine.Rethrow)
		return
	}
	text := []string{routine.Exception, "", ""}
	if c.is(levels...) {
		text[0] = c.name()
	}
	var options, args []int
	switch {
	case c.isKind(parse.String):
		format := c.take(true)
		for text[2] = formatMark + format; c.accept(","); {
			args = append(args, c.expression(Output, c.textUntil(",", ";", "using")))
		}
		if want := strings.Count(strings.ReplaceAll(format, "%%", ""), "%"); len(args) > want {
			c.fail("42601", "too many parameters specified for RAISE")
		} else if len(args) < want {
			c.fail("42601", "too few parameters specified for RAISE")
		}
	case !c.is("using"):
		text[1], _ = c.condition()
	}
	for ok := c.accept("using"); ok; ok = c.accept(",") {
		if text = append(text, c.name()); !routine.IsOption(text[len(text)-1]) {
			c.fail("42601", "unrecognized RAISE statement option %q", text[len(text)-1])
		}
		c.take(c.is("=", ":="))
		options = append(options, c.expression(Output, c.textUntil(",", ";")))
	}
	c.emitText(routine.Raise, text, slices.Concat(options, args)...)
}

func (c *compiler) assert() {
	failed := c.emit(routine.JumpUnless, 0, c.expression(Condition, c.textUntil(",", ";")))
	defer c.land(c.emit(routine.Jump, 0))
	c.land(failed)
	if !c.accept(",") {
		c.failure("P0004", "assertion failed")
		return
	}
	c.emitText(routine.Raise,
		[]string{routine.Failure, "P0004", formatMark + "assertion failed", "message"},
		c.expression(Output, c.textUntil(";")))
}

func (c *compiler) diagnostics() {
	which := "CURRENT"
	if c.is("current", "stacked") {
		which = txt.ToUpper(c.name())
	}
	c.expect("diagnostics")
	c.place += " DIAGNOSTICS"
	for ok := true; ok; ok = c.accept(",") {
		to := c.target()
		c.take(c.is("=", ":="))
		item := c.name()
		_, stacked := routine.StackedItems[item]
		switch {
		case item == "pg_context":
		case !stacked && item != routine.RowCount:
			c.fail("42601", "unrecognized GET DIAGNOSTICS item %q", item)
		case stacked != (which == "STACKED"):
			c.fail("42601", "diagnostics item %s is not allowed in GET %s DIAGNOSTICS",
				txt.ToUpper(item), which)
		}
		v := c.temporary()
		c.emitText(routine.Diagnostic, []string{item}, v)
		c.assign(to, Fragment{Source: v, Part: Whole})
	}
}
