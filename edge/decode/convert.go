package decode

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"weir/edge/record"
	"weir/stream/value"
)

// convert returns v as a value of type t. It fails if that would change the value, or if the value
// depends on an encoding that neither its schema nor the frame states.
func (s *Decoder) convert(v record.Value, t value.Type) (value.Datum, error) {
	s.reading.Rounded() // forgets the fields of plain records
	original, untyped := v, v.Kind == record.JSON
	if v = expand(v); v.Kind == record.Null {
		return value.NullDatum, nil
	}
	if holdsJSON(t) {
		if untyped && s.rule.Debezium && v.Kind == record.String { // Debezium sends documents as strings
			return s.literal(v.Text, t)
		}
		text, err := appendJSON(nil, original)
		if err != nil {
			return value.NullDatum, err
		}
		return s.literal(string(text), t)
	}
	if untyped && s.rule.Debezium && t.Kind.IsNumber() && len(v.Names) == 2 &&
		v.Field("scale").Kind != record.Null && v.Field("value").Kind != record.Null {
		v = variableDecimalSchema.apply(original)
	}
	if t.Kind == value.Array && v.Kind == record.List {
		return s.convertList(v.Items, t)
	}
	if d, ok := s.distantTime(v, t); ok {
		return d, nil
	}
	from, err := resolve(v)
	if err != nil {
		return value.NullDatum, err
	}
	return s.convertScalar(from, t, untyped)
}

// convertList converts items to an array of type t. Nested lists are further dimensions.
func (s *Decoder) convertList(items []record.Value, t value.Type) (_ value.Datum, err error) {
	elem, itemType := t.ElemType(), t.ElemType()
	if len(items) > 0 && !holdsJSON(elem) && expand(items[0]).Kind == record.List {
		itemType = t
	}
	elems := make([]value.Datum, len(items))
	for i, item := range items {
		if elems[i], err = s.convert(item, itemType); err != nil {
			return value.NullDatum, err
		}
	}
	if itemType.Kind != value.Array {
		return value.NewArray(elem, elems), nil
	}
	d, wrong := stackArrays(elem, elems)
	if wrong != nil {
		return d, errors.New(wrong.Msg)
	}
	return d, nil
}

func isTemporal(k value.Kind) bool { return k >= value.Date && k <= value.Interval }

// convertScalar implements convert for a scalar. untyped is true for JSON without a schema.
func (s *Decoder) convertScalar(from scalar, t value.Type, untyped bool) (value.Datum, error) {
	switch {
	case from.kind == value.Array || from.kind == value.Record:
		return value.NullDatum, fmt.Errorf("a nested value does not fit type %s: use jsonb", t)
	case from.kind == value.Bytea && t.Kind == value.Bytea:
		return value.Datum{Kind: value.Bytea, S: from.text}, nil
	case from.kind == value.Bytea || t.Kind == value.Array:
	case from.kind == value.Text:
		return s.convertString(from.text, t, untyped)
	case from.kind.IsNumber() && t.Kind.IsNumber():
		return s.convertLiteral(from.text, t)
	case from.kind.IsNumber() && isTemporal(t.Kind):
		counted, err := s.countedTime(from.text, t)
		if err != nil {
			return value.NullDatum, err
		}
		return s.convertScalar(counted, t, false)
	case t.Kind == value.TimestampTZ && (from.kind == value.Timestamp || from.kind == value.Date):
		return s.convertString(from.text, t, false) // which asks for the time zone
	case from.kind == t.Kind, t.Kind == value.Text,
		t.Kind == value.Timestamp && (from.kind == value.TimestampTZ || from.kind == value.Date):
		return s.convertLiteral(from.text, t)
	}
	return value.NullDatum, fmt.Errorf("a value of type %s does not fit type %s", value.Of(from.kind),
		t)
}

// literal parses an SQL literal.
func (s *Decoder) literal(text string, t value.Type) (value.Datum, error) {
	d, err := value.ParseLossless(text, t)
	if err != nil {
		return d, errors.New(err.Msg)
	}
	return d, nil
}

// convertString parses a string by the rules of the frame, as for a field of plain JSON.
func (s *Decoder) convertString(text string, t value.Type, untyped bool) (value.Datum, error) {
	if s.isNullText(text) {
		return value.NullDatum, nil
	}
	if t.Kind == value.Bytea && !strings.HasPrefix(text, `\x`) {
		return s.convertBinary(text)
	}
	if t.Kind.IsNumber() && untyped && s.rule.Debezium && s.rule.Decimal == "" && text != "Infinity" {
		if _, err := base64.StdEncoding.DecodeString(text); err == nil { // even 1234 is base64
			return value.NullDatum, fmt.Errorf("%.40q may be a decimal in base64, whose scale is only in "+
				"the schema: enable schemas in the converter, or set decimal.handling.mode=string in "+
				"Debezium and add decimal=. to the frame", text)
		}
	}
	switch _, ok := parseNumber(text); {
	case ok && t.Kind.IsNumber() && (s.rule.Decimal == "." || s.rule.Debezium):
		return s.convertLiteral(text, t)
	case ok && isTimestamp(t) && s.rule.Epoch != "":
		return s.convertScalar(scalar{value.Numeric, text}, t, untyped)
	}
	s.validText = false // makes parseField check the text
	d, reason := s.parseField(text, t)
	return d, s.checkParsed(text, t, reason)
}

// convertLiteral parses the text of a scalar.
func (s *Decoder) convertLiteral(text string, t value.Type) (value.Datum, error) {
	if d, ok := parseFast(text, t); ok {
		return d, nil
	}
	d, reason := s.reading.Typed(text, t)
	return d, s.checkParsed(text, t, reason)
}

// checkParsed returns an error if s.reading has just refused or rounded a value.
func (s *Decoder) checkParsed(text string, t value.Type, reason string) error {
	switch rounded := s.reading.Rounded(); {
	case reason != "":
		return errors.New(reason)
	case rounded && !s.rule.Round:
		return roundingError(text, t)
	}
	return nil
}

func (s *Decoder) convertBinary(text string) (value.Datum, error) {
	decode := hex.DecodeString
	switch s.rule.Binary {
	case "":
		return value.NullDatum, errors.New("the encoding of these bytes is not known: add " +
			"binary=base64 or binary=hex to the frame")
	case "base64":
		decode = base64.StdEncoding.DecodeString
	}
	b, err := decode(text)
	if err != nil {
		return value.NullDatum, fmt.Errorf("%.40q is not %s", text, s.rule.Binary)
	}
	return value.NewBytea(b), nil
}

// number is the decimal number digits × 10^exponent. digits has no leading or trailing zeros, so
// equal numbers have equal representations.
type number struct {
	sign, digits string
	exponent     int
}

func parseNumber(text string) (n number, ok bool) {
	if rest, negative := strings.CutPrefix(text, "-"); negative {
		n.sign, text = "-", rest
	}
	text = strings.TrimPrefix(text, "+")
	if at := strings.IndexAny(text, "eE"); at >= 0 {
		exponent, err := strconv.ParseInt(text[at+1:], 10, 24)
		if err != nil {
			return n, false
		}
		n.exponent, text = int(exponent), text[:at]
	}
	whole, places, _ := strings.Cut(text, ".")
	all := whole + places
	if all == "" || digitsEnd(all, 0) < len(all) {
		return n, false
	}
	significant := strings.TrimRight(all, "0")
	n.exponent += len(all) - len(significant) - len(places)
	if n.digits = strings.TrimLeft(significant, "0"); n.digits == "" {
		return number{}, true
	}
	return n, true
}

func roundingError(text string, t value.Type) error {
	return fmt.Errorf("type %s would round %.60s: change the column's type, or add round to the frame",
		t, text)
}

// countedTime interprets a number for a temporal column, if its unit is known.
func (s *Decoder) countedTime(text string, t value.Type) (scalar, error) {
	switch {
	case t.Kind == value.Interval:
		return scalar{}, errors.New("a number does not determine an interval: in Debezium, set " +
			"interval.handling.mode=string")
	case t.Kind == value.Date && s.rule.Debezium: // days in every mode that sends numbers
		return temporals["date"].scalar(text)
	case t.Kind == value.Date:
		return scalar{}, fmt.Errorf("the number %.40s is not a date", text)
	case s.rule.Epoch == "":
		return scalar{}, fmt.Errorf("the record does not state the unit of %.40s: use a schema with "+
			"logical types, or add epoch=s, epoch=ms or epoch=us to the frame", text)
	}
	n, ok := parseNumber(text)
	n.exponent += epochShift[s.rule.Epoch]
	if extra := -n.exponent; extra > 0 && n.digits != "" {
		if !s.rule.Round {
			return scalar{}, roundingError(text, t)
		}
		n.digits = n.digits[:max(0, len(n.digits)-extra)]
	}
	if !ok || n.exponent > 20 {
		return scalar{}, fmt.Errorf("%.40s is not a valid %s", text, t)
	}
	micros := temporals["time-micros"]
	if micros.kind = t.Kind; s.rule.Debezium && t.Kind == value.TimestampTZ {
		micros.kind = value.Timestamp // Debezium sends only local times as numbers
	}
	return micros.scalar(n.sign + "0" + n.digits + strings.Repeat("0", max(0, n.exponent)))
}

// appendJSON appends a value as JSON, with its scalars in the forms of PostgreSQL's to_jsonb.
func appendJSON(out []byte, v record.Value) ([]byte, error) {
	if v.Kind == record.Null {
		return append(out, "null"...), nil
	}
	from, err := resolve(v)
	if err != nil {
		return nil, err
	}
	switch from.kind {
	case value.Array, value.Record:
		return appendNested(out, v)
	case value.Bytea:
		return appendString(out, `\x`+hex.EncodeToString([]byte(from.text)))
	case value.JSONB:
		if !json.Valid([]byte(from.text)) {
			return nil, fmt.Errorf("%.40q is not JSON", from.text)
		}
		return append(out, from.text...), nil
	}
	if from.kind == value.Bool || from.kind.IsNumber() && scanNumber(from.text, 0) == len(from.text) {
		return append(out, from.text...), nil
	}
	return appendString(out, from.text)
}

func appendNested(out []byte, v record.Value) (_ []byte, err error) {
	brackets := "[]"
	if v.Kind == record.Struct {
		brackets = "{}"
	}
	out = append(out, brackets[0])
	for i, item := range v.Items {
		if i > 0 {
			out = append(out, ',')
		}
		if v.Kind == record.Struct {
			if out, err = appendString(out, v.Names[i]); err != nil {
				return nil, err
			}
			out = append(out, ':')
		}
		if out, err = appendJSON(out, item); err != nil {
			return nil, err
		}
	}
	return append(out, brackets[1]), nil
}

func appendString(out []byte, text string) ([]byte, error) {
	if err := value.CheckText(text); err != nil { // encoding/json would replace invalid bytes
		return nil, errors.New(err.Msg)
	}
	quoted, err := json.Marshal(text)
	return append(out, quoted...), err
}
