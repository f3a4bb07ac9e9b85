package plpgsql

import (
	"fmt"
	"strconv"
	"strings"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/routine"
	"weir/stream/sql/parse"
)

// MaxNesting limits the nesting of statements in a body; exceeding it is SQLSTATE 54001.
const MaxNesting = 128

// byteTicks is the price of compiling one byte of a body.
const byteTicks = 16

// compiler holds the state of compiling one body. Its methods report errors by panicking with a
// *parse.Error, which compile recovers.
type compiler struct {
	*Unit
	lexer
	f     *catalog.Function
	r     *catalog.Routine
	meter *cost.Meter

	scope      *Scope
	parameters *Scope      // the scope outside all blocks
	open       []construct // the enclosing blocks and loops, outermost first
	place      string      // of the instructions being emitted
	depth      int
	catches    bool // some block of the body may have handlers
}

// construct is something that EXIT, CONTINUE or RETURN can leave.
type construct struct {
	label string
	loop  bool
	top   int   // where CONTINUE goes
	exits []int // the jumps to its end
	// leave is the instruction that a jump out of it must execute first, if any.
	leave *routine.Instruction
}

// Compile compiles the body of a routine. A DO block has a function without a name.
func Compile(f *catalog.Function, r *catalog.Routine, m *cost.Meter) (*Unit, error) {
	c := &compiler{f: f, r: r, meter: m}
	name, body := "PL/pgSQL function "+f.Signature(), c.body
	if f.Name == "" {
		name = "PL/pgSQL function inline_code_block"
	} else if r.Language != catalog.PLpgSQL {
		name, body = "SQL function "+txt.Quote(f.Name), c.sqlBody
	}
	return c.compile(name, body)
}

// CompileWhen returns a unit whose only fragment is the condition of a trigger.
func CompileWhen(text string, m *cost.Meter) (*Unit, error) {
	c := &compiler{f: &catalog.Function{}, r: &catalog.Routine{Source: text}, meter: m}
	return c.compile("", func() {
		c.scope = nil
		c.declare(Variable{Name: "new"})
		c.declare(Variable{Name: "old"})
		c.expression(Condition, text)
	})
}

func (c *compiler) compile(name string, body func()) (_ *Unit, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *parse.Error:
			p.Context, err = fmt.Sprintf("compilation of %s near line %d", name, c.line()), p
		case cost.Exhausted:
			err = parse.TooMuchWork(p)
		default:
			panic(p)
		}
	}()
	c.meter.Pay(byteTicks * len(c.r.Source))
	c.source = c.r.Source
	if c.tokens, err = parse.Tokens(c.source); parse.IsLongName(err) && !c.r.RefusesLongNames {
		c.source, _ = parse.CutNames(c.source, c.meter)
		c.tokens, err = parse.Tokens(c.source)
	}
	if err != nil {
		return nil, err
	}
	c.Unit = &Unit{Function: c.f, Program: &routine.Program{Name: name}}
	c.declareParameters()
	c.open = []construct{{}}
	body()
	c.Program.Variables = len(c.Variables)
	return c.Unit, nil
}

func (c *compiler) declareParameters() {
	pl, number := c.r.Language == catalog.PLpgSQL, 0
	c.scope = c.scope.with(c.f.Name, -1)
	for _, p := range c.r.Parameters {
		v := c.variable(Variable{Name: p.Name})
		if !pl && !p.Mode.Input() {
			continue
		}
		number++
		if c.scope = c.scope.with("$"+strconv.Itoa(number), v); p.Name != "" {
			c.scope = c.scope.with(p.Name, v)
		}
	}
	c.Program.Found = c.variable(Variable{Name: "found"})
	if pl {
		c.scope = c.scope.with("found", c.Program.Found)
	}
	c.Result = c.variable(Variable{})
	if c.r.Returns == catalog.ReturnsTrigger {
		for _, name := range TriggerVariables {
			c.declare(Variable{Name: name})
		}
	}
	c.parameters = c.scope
}

// body compiles a body in PL/pgSQL.
func (c *compiler) body() {
	for c.accept("#") {
		switch option, to := c.name(), c.name(); {
		case option != "variable_conflict": // the others only affect messages
		case to == "use_variable":
			c.OnConflict = UseVariable
		case to == "use_column":
			c.OnConflict = UseColumn
		case to != "error":
			c.unexpected()
		}
	}
	for i := range c.tokens {
		c.catches = c.catches || c.isAt(i, "exception") && c.isAt(i+1, "when")
	}
	c.block(c.label())
	if c.accept(";"); !c.atEnd() {
		c.unexpected()
	}
	c.place = ""
	if what := "function"; c.needsReturnValue() {
		if c.r.Returns == catalog.ReturnsTrigger {
			what = "trigger procedure"
		}
		c.failure("2F005", "control reached end of "+what+" without RETURN")
	}
	c.land(c.open[0].exits...)
	if c.r.Returns == catalog.ReturnsOutputs && !c.returnsSet() {
		c.collectOutputs()
	}
}

// sqlBody compiles a list of SQL statements, of which the last gives the result.
func (c *compiler) sqlBody() {
	c.OnConflict = UseColumn
	var list []string
	for !c.atEnd() {
		if c.accept(";") {
			continue
		}
		prefix := ""
		if c.r.Atomic && c.accept("return") {
			prefix = "SELECT "
		}
		list = append(list, prefix+c.textUntil(";", endOfInput))
	}
	returns := c.r.Returns != catalog.ReturnsVoid
	if returns && len(list) == 0 {
		c.fail("42P13", "return type mismatch in function declared to return %s", c.f.Result)
	}
	for i, text := range list {
		c.place = "statement " + strconv.Itoa(i+1)
		if returns && i == len(list)-1 {
			c.returnRows(Fragment{SQL: text}, Returned)
		} else {
			c.emit(routine.Execute, c.expression(Statement, text), 1)
		}
	}
}

func (c *compiler) returnsSet() bool { return c.f.Kind() == catalog.SetFunction }

func (c *compiler) needsReturnValue() bool {
	return !c.returnsSet() && c.r.Returns != catalog.ReturnsVoid &&
		c.r.Returns != catalog.ReturnsOutputs
}

// returnRows makes the rows of a statement the result, or the first one if that is no set.
func (c *compiler) returnRows(statement Fragment, part Part) {
	rows, row := c.newCursor(), c.temporary()
	query := c.fragment(statement)
	c.Fragments[query].FirstRow = !c.returnsSet()
	c.emit(routine.Open, rows, query)
	next := c.emit(routine.Next, 0, rows, row)
	c.assign(target{variable: c.Result}, Fragment{Source: row, Part: part, Exact: true})
	if c.returnsSet() {
		c.emit(routine.Emit, c.Result)
		c.emit(routine.Jump, next)
	}
	c.land(next)
	c.emit(routine.Count, rows)
	c.emit(routine.Close, rows)
}

// collectOutputs assigns the output parameters to the result.
func (c *compiler) collectOutputs() {
	var list []string
	for i, p := range c.r.Parameters {
		if p.Mode.Output() {
			list = append(list, "$"+strconv.Itoa(i+1))
		}
	}
	text := strings.Join(list, ", ")
	if len(list) > 1 || c.f.Kind() == catalog.Procedure {
		text = "ROW(" + text + ")"
	}
	defer func(s *Scope) { c.scope = s }(c.scope)
	c.scope = c.parameters
	c.assign(target{variable: c.Result}, Fragment{SQL: text})
}

func (c *compiler) variable(v Variable) int {
	if len(c.Variables) == routine.MaxVariables {
		c.fail("54000", "a routine exceeds the fixed limit of %d variables", routine.MaxVariables)
	}
	c.Variables = append(c.Variables, v)
	return len(c.Variables) - 1
}

// declare adds a variable to the current scope.
func (c *compiler) declare(v Variable) int {
	i := c.variable(v)
	c.scope = c.scope.with(v.Name, i)
	return i
}

func (c *compiler) temporary() int { return c.variable(Variable{Dynamic: true}) }

func (c *compiler) newCursor() int {
	c.temporary() // so that MaxVariables also bounds the cursors
	c.Program.Cursors++
	return c.Program.Cursors - 1
}

func (c *compiler) fragment(f Fragment) int {
	c.meter.Pay(4 * cost.Unit)
	if !f.Dynamic {
		f.Scope = c.scope
	}
	c.Fragments = append(c.Fragments, f)
	return len(c.Fragments) - 1
}

func (c *compiler) expression(use Use, text string) int {
	return c.fragment(Fragment{Use: use, SQL: text})
}

// emit appends an instruction, and returns its index.
func (c *compiler) emit(op routine.Op, args ...int) int { return c.emitText(op, nil, args...) }

func (c *compiler) emitText(op routine.Op, text []string, args ...int) int {
	c.meter.Pay(2 * cost.Unit)
	p := c.Program
	p.Code = append(p.Code, routine.Instruction{Op: op, Args: args, Text: text, Place: c.place})
	return len(p.Code) - 1
}

// land makes the next instruction the target of some jumps.
func (c *compiler) land(jumps ...int) {
	for _, j := range jumps {
		c.Program.Code[j].Args[0] = len(c.Program.Code)
	}
}

// failure emits an instruction that raises an error.
func (c *compiler) failure(state, message string) {
	c.emitText(routine.Raise, []string{routine.Failure, state, formatMark + message})
}

// formatMark precedes the format of RAISE, to tell an empty one from none.
const formatMark = "'"

// at sets the place of the following instructions to the current line.
func (c *compiler) at(what string) { c.place = "line " + strconv.Itoa(c.line()) + " " + what }

// target is the left side of an assignment.
type target struct {
	variable int
	path     string
}

func (c *compiler) assign(to target, f Fragment) {
	if f.Use != Declaration {
		f.Use = Assignment
	}
	f.Target, f.Path = to.variable, to.path
	var text []string
	if v := c.Variables[to.variable]; v.notNull {
		text = []string{v.Name}
	}
	c.emitText(routine.Assign, text, to.variable, c.fragment(f))
}

// assignRow assigns the record in a variable to one row, or field by field to several targets.
func (c *compiler) assignRow(targets []target, row int) {
	for i, t := range targets {
		f := Fragment{Source: row, Part: Part(i)}
		if len(targets) == 1 {
			f.Part = Fitting
		}
		c.assign(t, f)
	}
}

// lookup resolves the dotted name at the current token, without consuming it. next is the index of
// the token after the variable's own name. variable is -1 if there is none.
func (c *compiler) lookup() (variable, next int) {
	var parts []string
	for i := c.pos; c.isName(i) && len(parts) < 2; i += 2 {
		if parts = append(parts, c.tokens[i].Text); !c.isAt(i+1, ".") {
			break
		}
	}
	if len(parts) == 0 {
		return -1, c.pos
	}
	c.meter.PaySearch(4 * c.scope.Depth)
	// Types are not known yet, so a label takes precedence over a variable with its name.
	variable, used := c.scope.Lookup(parts, func(int) bool { return false })
	if used == 0 {
		variable, used = c.scope.Lookup(parts, func(int) bool { return true })
	}
	return variable, c.pos + 2*used - 1
}

// lookupTarget is lookup for a name that may be assigned. It refuses a label that a variable with
// the same name would hide if that turned out to be a row.
func (c *compiler) lookupTarget() (variable, next int) {
	if variable, next = c.lookup(); next == c.pos+3 {
		parts := []string{c.tokens[c.pos].Text, c.tokens[c.pos+2].Text}
		if _, used := c.scope.Lookup(parts, func(int) bool { return true }); used == 1 {
			c.fail("0A000", "assigning to %s is not supported, because a variable is named like "+
				"its routine or block: rename that", c.text(c.pos, next))
		}
	}
	return variable, next
}

// target parses a variable with its fields and subscripts.
func (c *compiler) target() target {
	v, next := c.lookupTarget()
	switch {
	case v < 0 && c.isName(c.pos):
		c.fail("42601", "%q is not a known variable", c.tokens[c.pos].Text)
	case v < 0:
		c.unexpected()
	case c.Variables[v].Constant:
		c.fail("22005", "variable %q is declared CONSTANT", c.Variables[v].Name)
	}
	for c.pos = next; ; {
		if c.accept("[") {
			c.textUntil("]")
			c.pos++
		} else if c.accept(".") {
			c.name()
		} else {
			return target{v, c.text(next, c.pos)}
		}
	}
}

func (c *compiler) targets() (list []target) {
	for ok := true; ok; ok = c.accept(",") {
		list = append(list, c.target())
	}
	return list
}
