package routine

import (
	"cmp"
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/stream/value"
)

// The levels of RAISE that need special treatment.
const (
	Exception = "exception"
	// Failure is like Exception, for an error that the language defines.
	Failure = "failure"
)

// Others is the condition that matches all errors but failed assertions and cancellations.
const Others = "others"

// RowCount is the item of GET DIAGNOSTICS that is a bigint. All others are text.
const RowCount = "row_count"

const (
	raiseHeader = 3 // the level, the SQLSTATE and the format in the Text of Raise
	errorSteps  = 8 // the price of building or catching an error
	// maxContextBytes is the length beyond which no further lines are added to a context.
	maxContextBytes = 4096
	// MaxMessageBytes limits the texts of one RAISE together; exceeding it is SQLSTATE 54000.
	MaxMessageBytes = 64 << 10
)

// catchable reports whether a handler may see an error. Limits, conflicts and faults of a node are
// not caught, since they need not recur wherever and whenever the routine runs again. Nor is what
// Weir lacks, or a handler would turn that into a result that PostgreSQL does not give.
func catchable(err *value.Error) bool {
	return err.GetFields().Raised ||
		!slices.Contains([]string{"0A", "40", "53", "54", "57", "58", "XX"}, err.SQLState[:2])
}

func matches(condition, state string) bool {
	if condition == Others {
		return state != "P0004" && state != "57014"
	}
	class, isClass := strings.CutSuffix(condition, "000")
	return condition == state || isClass && strings.HasPrefix(state, class)
}

// WithContext returns a copy of an error with another line of context.
func WithContext(err *value.Error, line string) *value.Error {
	f := err.GetFields()
	switch {
	case f.Context == "":
		f.Context = line
	case len(f.Context) < maxContextBytes:
		f.Context += "\n" + line
	}
	return &value.Error{SQLState: err.SQLState, Msg: err.Msg, Fields: &f}
}

func withHint(err *value.Error, hint string) *value.Error {
	err.Fields = &value.ErrorFields{Hint: hint}
	return err
}

// field returns the field with a name of an option of RAISE, or nil.
func field(e *value.Error, name string) *string {
	switch f := e.Fields; name {
	case "errcode":
		return &e.SQLState
	case "message":
		return &e.Msg
	case "detail":
		return &f.Detail
	case "hint":
		return &f.Hint
	case "column":
		return &f.Column
	case "constraint":
		return &f.Constraint
	case "datatype":
		return &f.DataType
	case "table":
		return &f.Table
	case "schema":
		return &f.Schema
	}
	return nil
}

// IsOption reports whether RAISE has an option with a lower-case name.
func IsOption(name string) bool {
	return field(&value.Error{Fields: &value.ErrorFields{}}, name) != nil
}

// raise implements Raise. A format is stored behind a marker, since it may be empty or absent.
func (m *machine) raise(in *Instruction) *value.Error {
	level, condition, format, options := in.Text[0], in.Text[1], in.Text[2], in.Text[raiseHeader:]
	texts, size := make([]value.Datum, len(in.Args)), len(format)
	for k := range in.Args { // the format's arguments come first
		i := (k + len(options)) % len(in.Args)
		var err *value.Error
		if texts[i], _, err = m.host.Eval(m.Frame, in.Args[i]); err != nil {
			return err
		}
		if size += len(texts[i].S); size > MaxMessageBytes {
			return value.Errorf(value.StateTooLarge,
				"a message exceeds the fixed limit of %d bytes", MaxMessageBytes)
		}
	}
	if err := m.host.Charge(errorSteps, 2*size); err != nil {
		return err
	}
	e := &value.Error{SQLState: condition, Fields: &value.ErrorFields{Raised: true}}
	hasMessage := format != "" || slices.Contains(options, "message")
	if format != "" {
		e.Msg = substitute(format[1:], texts[len(options):])
	}
	for i, name := range options {
		to := field(e, name)
		switch {
		case texts[i].IsNull() && level == Failure: // ASSERT keeps its default message
		case texts[i].IsNull():
			return value.Errorf("22004", "RAISE statement option cannot be null")
		case level != Failure && (*to != "" || slices.Contains(options[:i], name)):
			return value.Errorf("42601", "RAISE option already specified: %s", txt.ToUpper(name))
		default:
			*to = texts[i].S
		}
	}
	if condition = e.SQLState; condition != "" && !IsSQLState(condition) {
		if len(Condition(condition)) == 0 {
			return value.Errorf("42704", "unrecognized exception condition %q", condition)
		}
		e.SQLState = Condition(condition)[0]
	}
	switch {
	case e.SQLState != "" && e.SQLState != "00000":
	case level == Exception:
		e.SQLState = "P0001"
	case level == "warning":
		e.SQLState = "01000"
	default:
		e.SQLState = "00000"
	}
	if !hasMessage {
		e.Msg = cmp.Or(condition, e.SQLState)
	}
	if level == Failure && e.SQLState == value.StateUnsupported { // so that it is not caught
		e.Fields.Raised = false
	}
	if level == Exception || level == Failure {
		return e
	}
	m.host.Notify(level, e)
	return nil
}

// substitute replaces each % in a format by an argument, and %% by %.
func substitute(format string, args []value.Datum) string {
	var b strings.Builder
	for i := 0; i < len(format); i++ {
		switch {
		case strings.HasPrefix(format[i:], "%%"):
			b.WriteByte('%')
			i++
		case format[i] != '%' || len(args) == 0:
			b.WriteByte(format[i])
		case args[0].IsNull():
			b.WriteString("<NULL>")
			args = args[1:]
		default:
			b.WriteString(args[0].S)
			args = args[1:]
		}
	}
	return b.String()
}

// StackedItems maps the items of GET STACKED DIAGNOSTICS to the options of RAISE that set them.
var StackedItems = map[string]string{
	"returned_sqlstate": "errcode", "message_text": "message", "pg_exception_detail": "detail",
	"pg_exception_hint": "hint", "column_name": "column", "constraint_name": "constraint",
	"pg_datatype_name": "datatype", "table_name": "table", "schema_name": "schema",
	"pg_exception_context": "",
}

func (m *machine) diagnostic(in *Instruction) *value.Error {
	item, text := in.Text[0], m.place(in)
	option, stacked := StackedItems[item]
	switch {
	case item == RowCount:
		m.Set(in.Args[0], value.NewInt8(m.Count), value.Of(value.Int8))
		return nil
	case stacked && len(m.caught) == 0:
		return value.Errorf("0Z002",
			"GET STACKED DIAGNOSTICS cannot be used outside an exception handler")
	case stacked:
		e := m.caught[len(m.caught)-1]
		if text = e.Fields.Context; option != "" {
			text = *field(e, option)
		}
		if option == "hint" && !e.Fields.Raised { // Weir's own hints are no part of the protocol
			text = ""
		}
	}
	m.Set(in.Args[0], value.NewText(strings.ToValidUTF8(text, "?")), value.Of(value.Text))
	return m.host.Charge(0, len(text))
}
