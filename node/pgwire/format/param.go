package format

import (
	"fmt"
	"strconv"

	"weir/stream/value"
)

// The format codes of parameters and results.
const (
	Text   int16 = 0
	Binary int16 = 1
)

// Input reads the values that a client sends.
type Input struct {
	Settings value.Settings
	// Narrow reports whether the network's numerics have at most 38 digits. It is called only for a
	// value where that matters. nil means that they do not.
	Narrow func() bool
}

// Text parses the text form of a value, as PostgreSQL's input function for its type does.
func (in Input) Text(t value.Type, text string) (value.Datum, error) {
	d, err := in.Settings.ParseLossless(text, t)
	if (err != nil || d.HasWideNumeric()) && in.Narrow != nil && in.Narrow() {
		d, err = in.Settings.Parse(text, t)
	}
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// fit limits the numerics in a value that has arrived in binary form, as Text would.
func (in Input) fit(t value.Type, d value.Datum) (value.Datum, error) {
	if !d.HasWideNumeric() || in.Narrow == nil || !in.Narrow() {
		return d, nil
	}
	return Input{Narrow: in.Narrow}.Text(t, value.Format(d))
}

// Codes expands the format codes of a Bind message to n values. No code means text for all of them,
// and a single code applies to all.
func Codes(codes []int16, n int, what string) ([]int16, error) {
	for _, c := range codes {
		if c != Text && c != Binary {
			return nil, Errorf(stateBadParameter, "unsupported format code: %d", c)
		}
	}
	out := make([]int16, n)
	switch len(codes) {
	case 0:
	case 1:
		for i := range out {
			out[i] = codes[0]
		}
	case n:
		copy(out, codes)
	default:
		has := fmt.Sprintf("%d parameters", n)
		if what == "result" {
			has = fmt.Sprintf("query has %d columns", n)
		}
		return nil, Errorf(stateProtocol, "bind message has %d %s formats but %s", len(codes), what, has)
	}
	return out, nil
}

// ParseParams decodes the parameters of a Bind message, in which nil means NULL. oids lists the
// types in which the client sends them. The result does not alias raw.
func ParseParams(
	types []value.Type, oids []uint32, codes []int16, raw [][]byte, in Input,
) ([]value.Datum, error) {
	fs, err := Codes(codes, len(types), "parameter")
	if err != nil {
		return nil, err
	}
	args := make([]value.Datum, len(types))
	for i, b := range raw {
		if b == nil {
			continue
		}
		t, what := types[i], ""
		if fs[i] == Binary {
			what = "bind parameter " + strconv.Itoa(i+1)
		}
		if t.HasUnboundedChar() { // read as text, which keeps its trailing spaces
			t = value.Type{Kind: t.Kind, Elem: t.Elem}
		}
		switch {
		case fs[i] == Binary && oids[i] == OIDOid:
			args[i], err = parseElem(t.Kind, OIDOid, b, what)
		case fs[i] == Binary && oids[i] == oidJSON:
			args[i], err = parseElem(t.Kind, oidJSON, b, what)
		case fs[i] == Binary:
			args[i], err = Parse(t, b, what)
		default:
			args[i], err = parseParamText(t, string(b), in)
		}
		if err == nil && fs[i] == Binary {
			args[i], err = in.fit(t, args[i])
		}
		if err != nil {
			return nil, err
		}
	}
	return args, nil
}

func parseParamText(t value.Type, s string, in Input) (value.Datum, error) {
	if err := value.CheckText(s); err != nil {
		return value.Datum{}, err
	}
	if t == value.TimeTZ() {
		return in.Text(t, s)
	}
	if t.Kind == value.Text && t.Read() {
		d, err := t.Fit(value.NewText(s), false)
		if err != nil {
			return value.Datum{}, err
		}
		return d, nil
	}
	if t.Kind == value.Text || t.Kind == value.Null {
		return value.NewText(s), nil
	}
	return in.Text(t, s)
}
