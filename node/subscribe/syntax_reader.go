package subscribe

import (
	"strconv"
	"strings"

	"weir/node/dispatch"
	"weir/stream/sql/parse"
)

// reader parses one statement.
type reader struct{ *dispatch.Reader }

// height parses a height.
func (r *reader) height() (int64, error) {
	text, ok := r.Value(parse.Number)
	if !ok {
		return 0, r.Syntax()
	}
	h, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, r.Refuse(r.At-1, "22023", "invalid height: "+text, "")
	}
	return h, nil
}

// boolean parses the value of a boolean option. An option without a value is true.
func (r *reader) boolean() (bool, error) {
	if !r.Sign("=") && (r.Done() || r.Tokens[r.At].Text == "," || r.Tokens[r.At].Text == ")") {
		return true, nil
	}
	if r.Done() {
		return false, r.Syntax()
	}
	switch strings.ToLower(r.Tokens[r.At].Text) {
	case "true", "on", "1":
		r.At++
		return true, nil
	case "false", "off", "0":
		r.At++
		return false, nil
	}
	return false, r.Syntax()
}

// options parses an optional WITH (...), and calls read after each name.
func (r *reader) options(read func(name string) error) error {
	if !r.Word("with") {
		return nil
	}
	if !r.Sign("(") {
		return r.Syntax()
	}
	for {
		name, ok := r.Value(parse.Word)
		if !ok {
			return r.Syntax()
		}
		if err := read(name); err != nil {
			return err
		}
		if r.Sign(")") {
			return nil
		}
		if !r.Sign(",") {
			return r.Syntax()
		}
	}
}

// unknown returns the error for an unrecognised option, whose name was just consumed.
func (r *reader) unknown(name, known string) error {
	return r.Refuse(r.At-1, "42601", "unrecognized option "+strconv.Quote(name), known)
}
