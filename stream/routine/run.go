package routine

import (
	"slices"

	"weir/stream/value"
)

// Type is the type of a variable. Its Kind is Null for a record that has not been assigned.
type Type struct {
	value.Type
	Of uint32 // the domain, composite type or relation that it was declared as, or 0
}

// Frame holds the variables of one call.
type Frame struct {
	Values []value.Datum
	Types  []Type
	// Emitted has the rows of RETURN NEXT and RETURN QUERY.
	Emitted []value.Datum
	Count   int64 // ROW_COUNT
}

// NewFrame returns a frame for p in which all variables but FOUND are NULL.
func NewFrame(p *Program) *Frame {
	f := &Frame{Values: make([]value.Datum, p.Variables), Types: make([]Type, p.Variables)}
	f.Set(p.Found, value.NewBool(false), value.Of(value.Bool))
	return f
}

// Set stores a value of a type that has no name.
func (f *Frame) Set(variable int, d value.Datum, t value.Type) {
	f.Values[variable], f.Types[variable] = d, Type{Type: t}
}

// ResultKind classifies a statement.
type ResultKind uint8

// The kinds of statements.
const (
	Utility ResultKind = iota // leaves FOUND as it is
	Query
	Change  // INSERT, UPDATE, DELETE or MERGE
	Dynamic // any statement of EXECUTE, which also leaves FOUND as it is
)

// Result is the result of a statement.
type Result struct {
	Kind  ResultKind
	Type  value.Type    // of the rows; its Kind is Null if the statement returns none
	Rows  []value.Datum // records
	Count int64
	// Check, if set, returns an error once a row must no longer be fetched.
	Check func(row int) *value.Error
}

// CursorHost is a Host that treats the queries of declared cursors specially.
type CursorHost interface {
	// Open is Execute for such a query.
	Open(f *Frame, fragment int) (Result, *value.Error)
}

// Host evaluates the fragments of a program.
type Host interface {
	// Eval evaluates an expression, and converts it as its use requires.
	Eval(f *Frame, fragment int) (value.Datum, Type, *value.Error)
	// Execute runs a statement. After an error, the interpreter rolls back to a savepoint or fails.
	Execute(f *Frame, fragment int) (Result, *value.Error)
	// Savepoint starts a subtransaction. Unless the routine fails, end is called once.
	Savepoint() (end func(rollback bool) *value.Error, err *value.Error)
	// Notify reports the message of RAISE at a level below EXCEPTION.
	Notify(level string, message *value.Error)
	// Charge charges for instructions and for memory.
	Charge(steps, bytes int) *value.Error
	// Failed reports whether the last error must not be caught, whatever its SQLSTATE.
	Failed() bool
}

// QuickHost is a Host that evaluates some expressions at a small part of the usual price.
type QuickHost interface {
	// EvalQuickly is Eval, and also returns the number of operations. ok is false if Eval must
	// decide.
	EvalQuickly(f *Frame, fragment int) (d value.Datum, t *Type, operations int, ok bool)
	// Appends reports whether a fragment is known to use a variable only to append an element to it.
	Appends(f *Frame, fragment, variable int) bool
	// Reads reports whether a fragment may use a variable.
	Reads(f *Frame, fragment, variable int) bool
	// CheckArray returns an error if an array may not have that size.
	CheckArray(length, bytes int) *value.Error
}

// A jump, the next integer of a FOR loop, and an assignment or a condition that is evaluated
// quickly cost instructionTicks, and one for each operation. Ticks are charged as steps, once there
// are chargedTicks.
const instructionTicks, ticksPerStep, chargedTicks = 2, 16, 1024

// datumBytes is charged for each value that is held.
const datumBytes = 96

// machine is the state of one call.
type machine struct {
	*Frame
	p       *Program
	host    Host
	next    int // index of the next instruction
	ticks   int // that have not been charged
	cursors []cursor
	tries   []try          // the blocks with handlers that have been entered, innermost last
	caught  []*value.Error // the errors whose handlers are running, innermost last
	opened  []int          // the declared cursors that were opened inside the outermost try
	growing []growing
}

type try struct {
	handler, caught, opened int
	end                     func(rollback bool) *value.Error
}

// Run executes a program. The caller has stored the arguments in f, and finds the result there.
func Run(p *Program, f *Frame, h Host) *value.Error {
	if err := h.Charge(4, 2*datumBytes*(p.Variables+p.Cursors)); err != nil {
		return err
	}
	m := &machine{Frame: f, p: p, host: h, cursors: make([]cursor, p.Cursors)}
	quick, _ := h.(QuickHost)
	for m.next < len(p.Code) {
		in := &p.Code[m.next]
		if m.next++; quick != nil && m.ticks < chargedTicks && m.stepQuickly(quick, in) {
			continue
		}
		err := h.Charge(1+m.ticks/ticksPerStep, 0)
		if m.ticks %= ticksPerStep; err == nil && quick != nil {
			err = m.stepWithAppends(quick, in)
		} else if err == nil {
			err = m.step(in)
		}
		if err == nil {
			continue
		}
		if in.Op != Rethrow {
			err = WithContext(err, m.place(in))
		}
		if err = m.unwind(err); err != nil {
			return err
		}
	}
	err := m.join(func(int) bool { return true })
	if err == nil && m.ticks >= ticksPerStep {
		err = h.Charge(m.ticks/ticksPerStep, 0)
	}
	return err
}

// stepQuickly is step for the instructions of which arithmetic loops consist. If it returns false,
// it has done nothing.
func (m *machine) stepQuickly(h QuickHost, in *Instruction) bool {
	switch in.Op {
	case Jump:
		m.next = in.Args[0]
	case Next:
		c := &m.cursors[in.Args[1]]
		if c.rows != nil || c.at >= c.count {
			return false
		}
		c.at++
		m.Values[in.Args[2]], m.Types[in.Args[2]] = c.row(), Type{Type: c.t}
	case Assign, JumpUnless:
		d, t, operations, ok := h.EvalQuickly(m.Frame, in.Args[1])
		if !ok {
			return false
		}
		if m.ticks += operations; in.Op == Assign {
			m.Values[in.Args[0]], m.Types[in.Args[0]] = d, *t
		} else if d.I == 0 {
			m.next = in.Args[0]
		}
	default:
		return false
	}
	m.ticks += instructionTicks
	return true
}

func (m *machine) place(in *Instruction) string {
	if in.Place == "" {
		return m.p.Name
	}
	return m.p.Name + " " + in.Place
}

// unwind passes an error to the innermost handler, or returns it if there is none.
func (m *machine) unwind(err *value.Error) *value.Error {
	if len(m.tries) == 0 || !catchable(err) || m.host.Failed() {
		return err
	}
	t := m.tries[len(m.tries)-1]
	m.tries, m.caught, m.next = m.tries[:len(m.tries)-1], append(m.caught[:t.caught], err), t.handler
	for _, i := range m.opened[t.opened:] {
		m.cursors[i].open = false
	}
	m.opened = m.opened[:t.opened]
	if failed := t.end(true); failed != nil {
		return failed
	}
	return m.host.Charge(errorSteps, len(err.Msg)+len(err.Fields.Context))
}

func (m *machine) step(in *Instruction) *value.Error {
	a := in.Args
	switch in.Op {
	case Assign:
		d, t, err := m.host.Eval(m.Frame, a[1])
		if err != nil {
			return err
		}
		if d.IsNull() && len(in.Text) > 0 {
			return value.Errorf("22004",
				"null value cannot be assigned to variable %q declared NOT NULL", in.Text[0])
		}
		m.Values[a[0]], m.Types[a[0]] = d, t
	case Jump:
		m.next = a[0]
	case JumpUnless:
		d, _, err := m.host.Eval(m.Frame, a[1])
		if !d.Bool() {
			m.next = a[0]
		}
		return err
	case Execute, Into:
		return m.execute(in)
	case Try:
		end, err := m.host.Savepoint()
		if err != nil {
			return err
		}
		m.tries = append(m.tries, try{a[0], len(m.caught), len(m.opened), end})
	case EndTry:
		t := m.tries[len(m.tries)-1]
		if m.tries = m.tries[:len(m.tries)-1]; len(m.tries) == 0 {
			m.opened = m.opened[:0]
		}
		return t.end(false)
	case Catch:
		state := m.caught[len(m.caught)-1].SQLState
		if !slices.ContainsFunc(in.Text, func(c string) bool { return matches(c, state) }) {
			m.next = a[0]
		}
		return m.host.Charge(len(in.Text)/8, 0)
	case EndCatch:
		m.caught = m.caught[:len(m.caught)-1]
	case Rethrow:
		if len(m.caught) == 0 {
			return WithContext(value.Errorf("0Z002",
				"RAISE without parameters cannot be used outside an exception handler"), m.place(in))
		}
		return m.caught[len(m.caught)-1]
	case Raise:
		return m.raise(in)
	case Diagnostic:
		return m.diagnostic(in)
	case Emit:
		if t := m.Types[a[0]].Type; t.Kind == value.Record && m.Values[a[0]].IsNull() {
			m.Values[a[0]] = nullRow(t)
		}
		m.Emitted = append(m.Emitted, m.Values[a[0]])
		return m.host.Charge(0, 2*datumBytes+len(m.Values[a[0]].S))
	default:
		return m.cursorStep(in)
	}
	return nil
}

func (m *machine) setFound(found bool) { m.Values[m.p.Found] = value.NewBool(found) }

// execute implements Execute and Into.
func (m *machine) execute(in *Instruction) *value.Error {
	n := len(in.Args)
	res, err := m.host.Execute(m.Frame, in.Args[n-2])
	if err != nil {
		return err
	}
	if m.Count = res.Count; res.Kind == Query || res.Kind == Change {
		m.setFound(res.Count > 0)
	}
	if in.Op == Into && res.Kind == Query { // PostgreSQL stops at the first row, or the second
		m.Count = min(m.Count, 1+int64(in.Args[2]))
	}
	returns, flag := res.Type.Kind != value.Null, in.Args[n-1] == 1
	switch {
	case in.Op == Execute && returns && !flag:
		return withHint(value.Errorf("42601", "query has no destination for result data"),
			"If you want to discard the results of a SELECT, use PERFORM instead.")
	case in.Op == Execute:
	case !returns && flag, !returns && res.Kind != Utility:
		return value.Errorf("42601", "INTO used with a command that cannot return data")
	case len(res.Rows) == 0 && flag:
		return value.Errorf("P0002", "query returned no rows")
	case len(res.Rows) == 0:
		m.Set(in.Args[0], nullRow(res.Type), res.Type)
	case len(res.Rows) > 1 && (flag || res.Kind == Change):
		return withHint(value.Errorf("P0003", "query returned more than one row"),
			"Make sure the query returns a single row, or use LIMIT 1.")
	default:
		m.Set(in.Args[0], res.Rows[0], res.Type)
	}
	return nil
}

// nullRow returns a record whose fields are all NULL.
func nullRow(t value.Type) value.Datum {
	return value.NewRecord(make([]value.Datum, len(t.RecordFields())))
}
