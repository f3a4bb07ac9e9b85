package routine

import (
	_ "embed"
	"strings"

	"weir/internal/canon"
)

// Op is an operation. The numbers are stored in the definitions of functions and in plans.
type Op uint8

// The operations. Their operands are listed in operands.
const (
	// Assign evaluates a fragment into a variable. Text, if any, is the name of a NOT NULL variable.
	Assign Op = iota
	Jump
	// JumpUnless jumps unless a condition is true.
	JumpUnless
	// Execute runs a statement, which must not return rows unless the number is 1.
	Execute
	// Into runs a statement and stores its first row. The number is 1 for STRICT.
	Into
	// Open fills a cursor with the rows of a statement. Text, if any, is the name of a declared
	// cursor.
	Open
	// OpenArray fills a cursor with the elements of an array.
	OpenArray
	// OpenRange makes a cursor count from, to and by three integers. The number is 1 for REVERSE.
	OpenRange
	// IfEmpty stores a row of NULLs if a cursor has no rows, and otherwise jumps.
	IfEmpty
	// Next stores the next row of a cursor, or jumps if there is none.
	Next
	// Fetch moves a declared cursor by a count, or to it if the number is 1, and stores the row there.
	Fetch
	// Close closes a cursor. Without Text it ends a loop, and sets FOUND.
	Close
	// Try starts a block whose errors jump to a handler, and EndTry ends it.
	Try
	EndTry
	// Catch jumps unless the current error is one of the SQLSTATEs in Text. EndCatch ends a handler.
	Catch
	EndCatch
	// Rethrow raises the current error again.
	Rethrow
	// Raise reports a message. Text has the level, the SQLSTATE, the format, and the names of the
	// options. The fragments are the values of the options, followed by the format's arguments.
	Raise
	// Diagnostic stores the item of GET DIAGNOSTICS that Text names.
	Diagnostic
	// Emit adds the value of a variable to the set that the routine returns.
	Emit
	// Count makes the number of a cursor's rows the ROW_COUNT.
	Count
	// Forget resets a cursor variable whose block is entered, whether or not it is open.
	Forget
)

// operands lists what the Args of each operation are: a variable, cursor, fragment, jump target or
// number. Raise has any number of fragments.
var operands = [...]string{
	Assign: "vf", Jump: "t", JumpUnless: "tf", Execute: "fn", Into: "vfn", Open: "cf",
	OpenArray: "cf", OpenRange: "cfffn", IfEmpty: "tcv", Next: "tcv", Fetch: "cvfn", Close: "c",
	Try: "t", EndTry: "", Catch: "t", EndCatch: "", Rethrow: "", Raise: "", Diagnostic: "v", Emit: "v",
	Count: "c", Forget: "c",
}

// Instruction is one step of a program.
type Instruction struct {
	Op   Op
	Args []int
	Text []string
	// Place is where an error occurred, as in "line 3 at RAISE".
	Place string
}

// Program is the bytecode of a routine. It is immutable. It ends by running off its last
// instruction.
type Program struct {
	Name               string // as in "PL/pgSQL function f(integer)"
	Variables, Cursors int
	Found              int // the variable FOUND
	Code               []Instruction
}

// MaxVariables limits the variables of a routine, including those that hold intermediate results.
const MaxVariables = 8192

// MayReadUnassigned reports whether a path through the program reads a variable before storing in
// it. reads is true for the fragments that use it, and isNull for those that only reset it.
func (p *Program) MayReadUnassigned(variable int, reads, isNull func(fragment int) bool) bool {
	seen := make([]bool, len(p.Code))
	for next := []int{0}; len(next) > 0; {
		at := next[0]
		if next = next[1:]; at >= len(p.Code) || seen[at] {
			continue
		}
		in, stores := &p.Code[at], false
		seen[at] = true
		successors := []int{at + 1}
		for i, a := range in.Args {
			switch {
			case in.Op == Raise || operands[in.Op][i] == 'f':
				if reads(a) {
					return true
				}
			case operands[in.Op][i] == 't':
				if in.Op == IfEmpty {
					a++ // past a Next, which cannot jump the first time
				}
				successors = append(successors, a)
			case operands[in.Op][i] == 'v' && a == variable:
				stores = in.Op != Assign || !isNull(in.Args[1])
			}
		}
		if in.Op == Jump || in.Op == Next && stores { // Next jumps without storing
			next = append(next, successors[1:]...)
		} else if !stores {
			next = append(next, successors...)
		}
	}
	return false
}

// Encode returns the canonical bytes of a program.
func (p *Program) Encode() []byte {
	number := func(b []byte, n int) []byte { return canon.AppendUvarint(b, uint64(n)) }
	b := canon.AppendString(nil, p.Name)
	b = number(number(number(number(b, p.Variables), p.Cursors), p.Found), len(p.Code))
	for _, in := range p.Code {
		b = number(append(b, byte(in.Op)), len(in.Args))
		for _, a := range in.Args {
			b = number(b, a)
		}
		b = number(b, len(in.Text))
		for _, t := range in.Text {
			b = canon.AppendString(b, t)
		}
		b = canon.AppendString(b, in.Place)
	}
	return b
}

// Decode is the inverse of Encode for a program with so many fragments. It validates all operands.
func Decode(b []byte, fragments int) (*Program, error) {
	rd := canon.NewReader(b)
	p := &Program{Name: rd.String(), Variables: rd.Int(MaxVariables), Cursors: rd.Int(MaxVariables)}
	if p.Found = rd.Int(MaxVariables); p.Found >= p.Variables {
		rd.Fail(canon.ErrValue)
	}
	p.Code = make([]Instruction, rd.Count())
	bounds := map[byte]int{
		'v': p.Variables, 'c': p.Cursors, 'f': fragments, 't': len(p.Code) + 1, 'n': 2,
	}
	for i := range p.Code {
		in := &p.Code[i]
		in.Op, in.Args = Op(rd.Int(len(operands)-1)), make([]int, rd.Count())
		kinds := operands[in.Op]
		if in.Op == Raise {
			kinds = strings.Repeat("f", len(in.Args))
		}
		if len(kinds) != len(in.Args) {
			return nil, canon.ErrValue
		}
		for k := range in.Args {
			if in.Args[k] = rd.Int(1 << 30); in.Args[k] >= bounds[kinds[k]] {
				return nil, canon.ErrValue
			}
		}
		for range rd.Count() {
			in.Text = append(in.Text, rd.String())
		}
		in.Place = rd.String()
		if n := len(in.Text); in.Op == Raise && (n < raiseHeader || n-raiseHeader > len(in.Args)) ||
			(in.Op == Diagnostic || in.Op == Fetch) && n != 1 {
			return nil, canon.ErrValue
		}
	}
	return p, rd.Close()
}

//go:embed conditions.txt
var conditionList string

var conditions = func() map[string][]string {
	out := map[string][]string{}
	for line := range strings.Lines(conditionList) {
		if f := strings.Fields(line); f[0] != "#" {
			out[f[0]] = append(out[f[0]], f[1])
		}
	}
	return out
}()

// Condition returns the SQLSTATEs with a name such as unique_violation. A few names have two.
func Condition(name string) []string { return conditions[name] }

// IsSQLState reports whether s consists of five digits or capital letters.
func IsSQLState(s string) bool {
	return len(s) == 5 && strings.Trim(s, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}
