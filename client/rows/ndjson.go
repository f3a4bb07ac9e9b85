package rows

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"weir/client/detect"
	"weir/stream/value"
)

// JSON reads one JSON object per line.
type JSON struct {
	Round    bool     // accept values that their columns round
	Null     []string // strings that mean NULL
	Defaults Defaults

	lines  *detect.Lines
	schema *Schema
	object string         // the last object, verbatim
	fields []detect.Field // scratch space of the fast path, in column order

	parser     *detect.Parser
	names      []detect.Column // set together with parser, to match names loosely
	ignore     []string
	transcoded bool // converted from another encoding, so U+FFFD marks invalid bytes

	ignoresColumn bool // an ignored name is that of a column, which the fast path would fill
}

// NewNDJSON returns a Source for newline-delimited JSON objects whose member names match the
// columns. A missing or null member is NULL, and numbers keep every digit. Strings are parsed like
// SQL literals, except that a string stays a JSON string in a jsonb column. Arrays fill array
// columns; objects and arrays are stored unchanged in jsonb columns. Empty lines are skipped.
func NewNDJSON(in io.Reader, schema *Schema, options ...Option) Source {
	return source{&JSON{
		lines: detect.NewLines(detect.SkipBOM(in)), schema: schema,
		Round: slices.Contains(options, Round),
	}}
}

// NewJSON returns a lenient NDJSON reader, which matches member names loosely and parses strings
// with parser. transcoded specifies that U+FFFD marks invalid bytes.
func NewJSON(
	in io.Reader, schema *Schema, parser *detect.Parser, ignore []string, transcoded bool,
) *JSON {
	ignoresColumn := slices.ContainsFunc(schema.Columns(), func(c detect.Column) bool {
		return detect.IsIgnored(ignore, c.Name)
	})
	return &JSON{
		lines: detect.NewLines(in), schema: schema, parser: parser, names: schema.Columns(),
		ignore: ignore, transcoded: transcoded, ignoresColumn: ignoresColumn,
	}
}

// Raw implements Reader.
func (s *JSON) Raw() string { return s.object }

// Position implements Reader.
func (s *JSON) Position() (line int, end int64) { return s.lines.Line(), s.lines.End() }

// More implements Reader.
func (s *JSON) More(live bool) { s.lines.More(live) }

// text returns the next non-empty line, or io.EOF at the end.
func (s *JSON) text() (string, error) {
	for {
		line, err := s.lines.Next()
		if bad := (*detect.RecordError)(nil); errors.As(err, &bad) {
			return "", s.inputError("", bad.Reason)
		}
		if err != nil {
			return "", err
		}
		if line = strings.TrimSpace(line); line != "" {
			return line, nil
		}
	}
}

// SkipRow implements Reader.
func (s *JSON) SkipRow() error {
	_, err := s.text()
	return err
}

func (s *JSON) inputError(column, reason string) *InputError {
	return &InputError{
		Line: s.lines.Line(), Column: column, Reason: reason, Row: s.parser != nil && s.parser.Rows,
	}
}

// Next implements Reader.
func (s *JSON) Next(cols []*value.Vec) error {
	text, err := s.text()
	if err != nil {
		return err
	}
	s.object = text
	if !s.transcoded && s.Null == nil && !s.ignoresColumn && s.plainObject(cols, text) {
		return nil
	}
	before := cols[0].Len()
	if err := s.members(cols, []byte(text)); err != nil {
		truncate(cols, before)
		return err
	}
	return nil
}

// members is the general path, which parses any object with encoding/json.
func (s *JSON) members(cols []*value.Vec, line []byte) error {
	if s.transcoded && bytes.Contains(line, []byte("\ufffd")) {
		return s.inputError("", "the line has bytes that its encoding does not allow")
	}
	if reason := invalidUnicode(line); reason != "" {
		return s.inputError("", reason)
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(line, &members); err != nil || members == nil {
		if line[0] == '[' {
			return s.inputError("", "the line is an array, not a JSON object: write each object on a line")
		}
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && s.parser != nil {
			return s.inputError("", "the line is not a JSON object: "+syntax.Error())
		}
		return s.inputError("", "the line is not a JSON object")
	}
	if s.parser != nil {
		if name, ok := repeatedMember(string(line), len(members)); ok {
			return s.inputError(name, "the object has two members with this name")
		}
	}
	s.rename(members)
	for i, t := range s.schema.Types {
		def := s.schema.Relation.Columns[i]
		if members[def.Name] == nil && s.Defaults.has(i) {
			return s.inputError(def.Name, missingDefault)
		}
		d, err := s.datum(members[def.Name], t)
		delete(members, def.Name)
		if err != nil {
			return s.inputError(def.Name, err.Msg)
		}
		if d.IsNull() && def.NotNull {
			return s.inputError(def.Name, "null, but the column is NOT NULL")
		}
		cols[i].AppendDatum(d)
	}
	if len(members) > 0 {
		name := slices.Min(slices.Collect(maps.Keys(members)))
		reason := fmt.Sprintf("%s has no such column", s.schema.Relation.Name)
		if s.parser != nil {
			reason += fmt.Sprintf("; to skip the column, use --ignore %q", name)
		}
		return s.inputError(name, reason)
	}
	return nil
}

// repeatedMember returns a name that occurs twice in an object with the given number of distinct
// names. encoding/json would silently keep the last value.
func repeatedMember(object string, distinct int) (name string, found bool) {
	names := make([]string, 0, distinct)
	for name := range value.JSONParts(object) {
		names = append(names, name)
	}
	if len(names) == distinct {
		return "", false
	}
	seen := map[string]bool{}
	for _, quoted := range names {
		if name = value.UnquoteJSON(quoted); seen[name] {
			break
		}
		seen[name] = true
	}
	return name, true
}

// rename renames members to the columns that they match, and removes the ignored ones.
func (s *JSON) rename(members map[string]json.RawMessage) {
	if s.parser == nil {
		return
	}
	if len(s.ignore) > 0 {
		maps.DeleteFunc(members, func(name string, _ json.RawMessage) bool {
			return detect.IsIgnored(s.ignore, name)
		})
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		c := detect.FindColumn(s.names, name)
		if c < 0 || s.names[c].Name == name {
			continue
		}
		if _, given := members[s.names[c].Name]; !given {
			members[s.names[c].Name] = members[name]
			delete(members, name)
		}
	}
}

// datum parses the value of a member, or an element of it, as type t.
func (s *JSON) datum(raw json.RawMessage, t value.Type) (value.Datum, *value.Error) {
	text, read := string(raw), s.parser.Typed
	switch {
	case text == "" || text == "null":
		return value.NullDatum, nil
	case t.Kind == value.JSONB:
		return value.ParseLossless(text, t)
	case t.Kind == value.Array && raw[0] == '[':
		return s.array(raw, t.ElemType())
	case raw[0] == '"':
		if err := json.Unmarshal(raw, &text); err != nil {
			return value.NullDatum, value.Errorf(value.StateBadText, "%v", err)
		}
		if isNullText(s.Null, text, t) || s.parser != nil && isBlank(text, t) {
			return value.NullDatum, nil
		}
		read = s.parser.Datum
	}
	if s.parser == nil {
		return parseLiteral(text, t, s.Round)
	}
	s.parser.Line = s.lines.Line()
	d, reason := read(text, t)
	if reason = checkValue(s.parser, s.Round, text, d, reason); reason != "" {
		return d, &value.Error{SQLState: value.StateBadText, Msg: reason}
	}
	return d, nil
}

// array parses a JSON array.
func (s *JSON) array(raw json.RawMessage, elem value.Type) (value.Datum, *value.Error) {
	var members []json.RawMessage
	if err := json.Unmarshal(raw, &members); err != nil {
		return value.NullDatum, value.Errorf(value.StateBadText, "%v", err)
	}
	if len(members) > 0 && members[0][0] == '[' && elem.Kind != value.JSONB && !elem.IsJSON() &&
		s.schema.Relation.Storage != 0 {
		return s.nestedArray(members, elem)
	}
	elems := make([]value.Datum, len(members))
	for i, m := range members {
		var err *value.Error
		if elems[i], err = s.datum(m, elem); err != nil {
			return value.NullDatum, err
		}
	}
	return value.NewArray(elem, elems), nil
}

// nestedArray parses JSON arrays of equal shape as the rows of an array with one more dimension.
func (s *JSON) nestedArray(members []json.RawMessage, elem value.Type) (value.Datum, *value.Error) {
	inner := depth(members[0])
	if inner >= value.MaxDims {
		return value.NullDatum, value.Errorf(value.StateBadText,
			"an array can have at most %d dimensions", value.MaxDims)
	}
	var dims []value.Dim
	var elems []value.Datum
	for i, m := range members {
		var row value.Datum
		if depth(m) == inner {
			var err *value.Error
			if row, err = s.array(m, elem); err != nil {
				return row, err
			}
		}
		if row.IsNull() || i > 0 && !slices.Equal(dims, value.ArrayDims(row)) {
			return value.NullDatum, value.Errorf(value.StateBadText,
				"the nested arrays differ in shape: load them into a jsonb column")
		}
		dims, elems = value.ArrayDims(row), append(elems, value.ArrayElems(row)...)
	}
	dims = slices.Insert(dims, 0, value.Dim{Len: len(members), Lower: 1})
	return value.NewShapedArray(elem, dims, elems), nil
}

// depth returns the number of arrays that open at the start of a JSON value.
func depth(raw []byte) int {
	rest := bytes.TrimLeft(raw, "[ \t\r\n")
	return bytes.Count(raw[:len(raw)-len(rest)], []byte("["))
}

// invalidUnicode describes the first invalid UTF-8 sequence or unpaired surrogate in a line, or
// returns "". encoding/json would silently replace those with U+FFFD.
func invalidUnicode(line []byte) string {
	if !utf8.Valid(line) {
		for at := 0; ; {
			r, n := utf8.DecodeRune(line[at:])
			if r == utf8.RuneError && n == 1 {
				return fmt.Sprintf("byte 0x%02x after %q is not UTF-8", line[at],
					line[max(0, at-20):at])
			}
			at += n
		}
	}
	for at := bytes.Index(line, []byte(`\`)); at >= 0 && at+6 <= len(line); at++ {
		if line[at] != '\\' {
			continue
		}
		high := escaped(line[at:])
		if !utf16.IsSurrogate(high) {
			at++ // skip the escaped character, which may be a backslash
			continue
		}
		if utf16.DecodeRune(high, escaped(line[at+6:])) == utf8.RuneError {
			return fmt.Sprintf("%s is half of a surrogate pair, not a character",
				line[at:at+6])
		}
		at += 11
	}
	return ""
}

// escaped returns the UTF-16 code unit of a leading escape such as \u00fc, or 0 if there is none.
func escaped(text []byte) rune {
	if len(text) < 6 || text[0] != '\\' || text[1] != 'u' {
		return 0
	}
	r, err := strconv.ParseUint(string(text[2:6]), 16, 16)
	if err != nil {
		return 0
	}
	return rune(r)
}
