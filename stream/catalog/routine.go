package catalog

import "weir/internal/canon"

// optionRoutine holds the encoding of a function's Routine.
const optionRoutine = "weir.routine"

// The ids of built-in routines, which are below FirstUserID.
const (
	DoRoutine           = 1 // takes the source of a DO block
	TriggerDepthRoutine = 2
	// KeyRoutine is current_key(). Its argument is true in the text of a routine's statement.
	KeyRoutine = 16
	// PolicyRoutine is a call by a policy. It takes the ids of the relation and of the function,
	// followed by the function's arguments.
	PolicyRoutine = 17
)

// Regclass is the Parameter.Of of a text that is declared as regclass. No relation has this id.
const Regclass = FirstUserID - 1

// Routine is the part of a function or procedure that only routines have. A routine's statements
// are bound when they are reached. One that only computes a value also has a Body, which is
// inlined.
type Routine struct {
	Language   string // PLpgSQL or "sql"
	Source     string
	Atomic     bool // Source was written as BEGIN ATOMIC or RETURN
	Parameters []Parameter
	Returns    Returns
	ResultOf   uint32 // like Parameter.Of, for Function.Result
	Volatility string // "volatile", "stable" or "immutable"
	Definer    bool
	// Settings are its SET clauses. A search path is a list of quoted names.
	Settings Options
	// Path is the search path under which it was created.
	Path []string
	// Writes is set if one of its own statements changes something. Names lists the identifiers in
	// them, sorted, which include the functions and relations that they use.
	Writes bool
	Names  []string
	// Dynamic is set if it can run EXECUTE. Names then lacks what those statements use.
	Dynamic bool
	// RefusesLongNames is set while it is defined before feature.CutNames. It is not stored.
	RefusesLongNames bool
}

// PLpgSQL is the name of the language PL/pgSQL.
const PLpgSQL = "plpgsql"

// Parameter is a parameter of a routine in any mode.
type Parameter struct {
	Argument
	Mode Mode
	Of   uint32 // the domain, composite type or relation that its type names, or 0
}

// Mode is the mode of a parameter, as in pg_proc.proargmodes.
type Mode byte

// The modes.
const (
	In       Mode = 'i'
	Out      Mode = 'o'
	InOut    Mode = 'b'
	Variadic Mode = 'v'
	TableOut Mode = 't'
)

// Input reports whether the routine receives a value for the parameter.
func (m Mode) Input() bool { return m == In || m == InOut || m == Variadic }

// Output reports whether the parameter is part of the result.
func (m Mode) Output() bool { return m == Out || m == InOut || m == TableOut }

// Returns says how to read Function.Result.
type Returns byte

// The kinds of results.
const (
	ReturnsValue   Returns = iota
	ReturnsOutputs         // the output parameters: a record, or the only one of a function
	ReturnsVoid            // an empty text
	ReturnsTrigger
	ReturnsRecord // each call declares the columns
)

// IsRoutine reports whether f has a Routine.
func (f *Function) IsRoutine() bool { return f.Options.Get(optionRoutine) != "" }

// Interpreted reports whether a call of f needs a transaction to run in.
func (f *Function) Interpreted() bool { return len(f.Body) == 0 && f.IsRoutine() }

// IsVariadic reports whether the last of f.Args is VARIADIC.
func (f *Function) IsVariadic() bool { return f.Options.Get(optionVariadic) != "" }

const optionVariadic = "weir.variadic"

// RoutineBytes returns the size of what Routine decodes.
func (f *Function) RoutineBytes() int { return len(f.Options.Get(optionRoutine)) }

// SetRoutine stores r in a function that is in no catalog yet.
func (f *Function) SetRoutine(r *Routine) {
	b := canon.AppendString(canon.AppendString(nil, r.Language), r.Source)
	b = canon.AppendUvarint(canon.AppendBool(b, r.Atomic), uint64(len(r.Parameters)))
	for _, p := range r.Parameters {
		b = appendArgumentType(canon.AppendString(b, p.Name), p.Type)
		if b = canon.AppendU32(append(b, byte(p.Mode)), p.Of); p.Mode == Variadic {
			f.Options = f.Options.With(optionVariadic, "true")
		}
	}
	b = canon.AppendString(canon.AppendU32(append(b, byte(r.Returns)), r.ResultOf), r.Volatility)
	b = appendTexts(appendOptions(canon.AppendBool(b, r.Definer), r.Settings), r.Path)
	if b = appendTexts(canon.AppendBool(b, r.Writes), r.Names); r.Dynamic {
		b = canon.AppendBool(b, true)
	}
	f.Options = f.Options.With(optionRoutine, string(b))
}

// Routine returns what SetRoutine has stored, or nil.
func (f *Function) Routine() *Routine {
	if !f.IsRoutine() {
		return nil
	}
	rd := canon.NewReader([]byte(f.Options.Get(optionRoutine)))
	r := &Routine{Language: rd.String(), Source: rd.String(), Atomic: rd.Bool()}
	for range rd.Count() {
		r.Parameters = append(r.Parameters,
			Parameter{Argument{rd.String(), readType(rd)}, Mode(rd.Byte()), rd.U32()})
	}
	r.Returns, r.ResultOf, r.Volatility = Returns(rd.Byte()), rd.U32(), rd.String()
	r.Definer, r.Settings, r.Path = rd.Bool(), readOptions(rd), readTexts(rd)
	r.Writes, r.Names = rd.Bool(), readTexts(rd)
	r.Dynamic = rd.Len() > 0 && rd.Bool()
	return r
}

// Passed returns the parameters for which a call of f has arguments, in the order of f.Args. CALL
// has some for the output parameters too.
func (r *Routine) Passed(f *Function) (indexes []int) {
	for i, p := range r.Parameters {
		if p.Mode.Input() || f.Kind() == Procedure {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// HasFunctions reports whether the catalog has any function or procedure.
func (c *Catalog) HasFunctions() bool { return len(c.functions) > 0 }

func appendTexts(b []byte, list []string) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, s := range list {
		b = canon.AppendString(b, s)
	}
	return b
}

func readTexts(rd *canon.Reader) (list []string) {
	for range rd.Count() {
		list = append(list, rd.String())
	}
	return list
}

// Extensions are reported as installed, with these versions, because Weir has their language, their
// functions or their constraints. Routines can read the list, so it is part of the protocol.
var Extensions = [][2]string{
	{PLpgSQL, "1.0"}, {"uuid-ossp", "1.1"}, {"pgcrypto", "1.3"}, {"btree_gist", "1.7"},
}
