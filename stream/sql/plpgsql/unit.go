package plpgsql

import (
	"weir/stream/catalog"
	"weir/stream/routine"
)

// Unit is a compiled body. It is immutable. Its first variables are the routine's parameters.
type Unit struct {
	Function  *catalog.Function // has no name for a DO block or a condition
	Program   *routine.Program
	Variables []Variable
	Fragments []Fragment
	// Result is the variable that receives the result. Those of TriggerVariables follow it.
	Result int
	// OnConflict resolves a name that is both a variable and a column.
	OnConflict Conflict
}

// Conflict is a value of #variable_conflict.
type Conflict uint8

// The resolutions.
const (
	RaiseError Conflict = iota
	UseVariable
	UseColumn
)

// TriggerVariables lists the variables that the caller of a trigger function sets.
var TriggerVariables = []string{
	"new", "old", "tg_name", "tg_when", "tg_level", "tg_op", "tg_relid", "tg_relname",
	"tg_table_name", "tg_table_schema", "tg_nargs", "tg_argv",
}

// Variable is a variable of a routine. Those without a name hold intermediate results.
type Variable struct {
	Name string
	// Dynamic is set if it takes the type of each value that is assigned to it, as a record does.
	Dynamic  bool
	Constant bool
	notNull  bool
	cursor   *cursor
}

// Use says what a fragment is for, and so how its value is converted.
type Use uint8

// The uses.
const (
	Statement   Use = iota
	Assignment      // to the type of Target
	Declaration     // to the type that TypeName or Like names
	Condition       // to boolean
	Integer
	Output // to text, as a client would see it
	Array  // it must be an array
)

// Fragment is an SQL statement, or an expression with a conversion.
type Fragment struct {
	Use   Use
	Scope *Scope
	// SQL is the text. If it is empty, the value is a part of the variable Source, or NULL if Source
	// is negative.
	SQL    string
	Source int
	Part   Part
	// Target is the variable that is assigned, and Path its fields and subscripts, as in ".a[1]". The
	// fragment yields the new value of the whole variable.
	Target int
	Path   string
	// Exact is set if a row must have as many fields as its target.
	Exact bool
	// FirstRow is set for a statement that PostgreSQL stops after its first row.
	FirstRow bool
	// Lazy is set for the query of a cursor, or of a loop that can be left early. PostgreSQL computes
	// its rows as they are fetched.
	Lazy bool
	// Dynamic is set for the statement of EXECUTE. The variable Source then has its text, and Scope
	// has only the values of USING.
	Dynamic bool
	// TypeName is a type as SQL names it. Like has the parts of the name before %TYPE.
	TypeName string
	Like     []string
}

// Part selects a part of a variable. Unless it is one of the constants, it is the index of a field,
// which is NULL if the record has fewer.
type Part int

// The special parts.
const (
	Whole Part = -1 - iota
	// Fitting is the whole record if the target is a row, and otherwise its first field.
	Fitting
	// Returned is like Fitting, but also takes a row from the only column of the record.
	Returned
	// argument0 is ArgumentPart(0).
	argument0
)

// ArgumentPart selects what CALL has returned for the argument at a position. If that is no output
// parameter, the target keeps its value.
func ArgumentPart(position int) Part { return argument0 - Part(position) }

// Argument is the inverse of ArgumentPart. It is negative for other parts.
func (p Part) Argument() int { return int(argument0 - p) }

// Scope is the list of the names that are visible at some point, innermost first. It is immutable.
type Scope struct {
	outer *Scope
	name  string
	// variable is -1 at the start of a block, whose label is then name.
	variable int
	// Depth is the length of the list, which bounds the work of a lookup.
	Depth int
}

func (s *Scope) with(name string, variable int) *Scope {
	out := &Scope{outer: s, name: name, variable: variable, Depth: 1}
	if s != nil {
		out.Depth += s.Depth
	}
	return out
}

// Lookup resolves the start of a dotted name: a variable, or a label and a variable of its block.
// used is the number of those parts, or 0. A variable with a further part must satisfy isRow.
func (s *Scope) Lookup(parts []string, isRow func(variable int) bool) (variable, used int) {
	labeled := -1 // the variable of the current block that parts[1] names
	for ; s != nil; s = s.outer {
		switch {
		case s.variable < 0:
			if s.name == parts[0] && labeled >= 0 {
				return labeled, 2
			}
			labeled = -1
		case s.name == parts[0] && (len(parts) == 1 || isRow(s.variable)):
			return s.variable, 1
		case len(parts) > 1 && s.name == parts[1] && labeled < 0:
			labeled = s.variable
		}
	}
	return -1, 0
}
