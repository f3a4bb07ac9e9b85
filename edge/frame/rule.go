package frame

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// MaxFrame is the maximum size of a frame in bytes.
const MaxFrame = 64 << 10

// Framing specifies how a byte stream is split into frames.
type Framing string

// The framings. Queue messages and datagrams are already separate records and need none.
const (
	Line   Framing = "line"   // ends at LF, CR or CRLF; empty lines are skipped
	Delim  Framing = "delim"  // ends at Rule.Delim
	Fixed  Framing = "fixed"  // is Rule.Size bytes long
	Length Framing = "length" // contains a length field; see Rule.Length
	Idle   Framing = "idle"   // ends after a silence
	None   Framing = "none"   // each chunk of input is a frame
)

// Format specifies how the fields of a record are encoded.
type Format string

// The formats. The default is text, which settings.Source.Match may split into fields.
const (
	Text Format = "text" // the entire record goes into one column
	JSON Format = "json" // an object with one member per column
	CSV  Format = "csv"
	OCMF Format = "ocmf" // a signed record from a charging point
	// Avro and Protobuf need a source that looks up their schemas in a registry.
	Avro     Format = "avro"
	Protobuf Format = "protobuf"
)

// HasSchemas reports whether records of the format can come with a schema.
func (f Format) HasSchemas() bool { return f == JSON || f == Avro || f == Protobuf }

// LengthField describes the field of a frame that holds its length.
type LengthField struct {
	At, Size int    // offset and width (1, 2 or 4) of the field in bytes
	Order    string // byte order: big or little
	Add      int    // added to the field's value to get the frame size
}

// Rule is a parsed frame setting, such as "line", "fixed=24" or "json ignore=note". The zero Rule
// splits lines.
type Rule struct {
	Framing Framing
	Delim   string
	Size    int
	Length  LengthField
	// Chars and Quiet specify the silence between frames, in character times or as a duration.
	Chars float64
	Quiet time.Duration

	Format    Format
	Separator byte     // CSV field separator
	Columns   []string // CSV column names, in field order
	Ignore    []string // fields to ignore; * ignores all without a matching column
	Null      []string // strings that represent NULL
	Decimal   string   // decimal mark: . or ,
	Dates     string   // date order: dmy, mdy or ymd
	Zone      string   // time zone of timestamps that specify none
	Epoch     string   // s, ms or us: timestamps are Unix times in this unit
	Keys      string   // OCMF: file of meter public keys; empty disables verification
	// Key, Partition and Offset name the columns that receive the metadata of a queue message.
	Key, Partition, Offset string
	Headers                []string // headers to store, each as NAME or NAME:COLUMN

	Debezium    bool   // records are change events
	Flattened   bool   // each change event is only the new row; implies Debezium
	Unavailable string // Debezium's placeholder for an unchanged value, if not the default
	Binary      string // base64 or hex: the encoding of bytes in strings
	Round       bool   // values may be rounded to fit their columns
	// Verified lists the columns whose values in change events are right although they look damaged.
	Verified []string

	text string
}

// Parse parses a rule, which consists of space-separated words. Values may contain the escapes \n,
// \r, \t and \\, and hexadecimal escapes such as \x03.
func Parse(text string) (r Rule, err error) {
	r.text = text
	for _, word := range strings.Split(text, " ") {
		if word == "" {
			continue
		}
		name, v, hasValue := strings.Cut(word, "=")
		if strings.ContainsRune(v, '\\') {
			if v, err = strconv.Unquote(`"` + strings.ReplaceAll(v, `"`, `\"`) + `"`); err != nil {
				return r, fmt.Errorf("frame %q: %s has an unknown escape: use \\n, \\r, \\t, \\\\ or "+
					"\\x03", text, name)
			}
		}
		if err := r.set(name, v, hasValue); err != nil {
			return r, fmt.Errorf("frame %q: %w", text, err)
		}
	}
	if err := r.check(); err != nil {
		return r, fmt.Errorf("frame %q: %w", text, err)
	}
	return r, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Rule) UnmarshalText(text []byte) (err error) {
	*r, err = Parse(string(text))
	return err
}

// MarshalText implements encoding.TextMarshaler.
func (r Rule) MarshalText() ([]byte, error) { return []byte(r.text), nil }

// String returns the text from which the rule was parsed.
func (r Rule) String() string { return r.text }

// set applies one word of a rule. hasValue is true if the word contains "=".
func (r *Rule) set(name, v string, hasValue bool) (err error) {
	if plain := Format(name); !hasValue {
		switch plain {
		case "debezium", "flattened":
			r.Debezium, r.Flattened = true, r.Flattened || name == "flattened"
			return nil
		case "round":
			r.Round = true
			return nil
		case "exact":
			return fmt.Errorf("remove exact: values are rounded only with round")
		case Text, JSON, CSV, OCMF, Avro, Protobuf:
			if r.Format != "" {
				return fmt.Errorf("%s and %s exclude each other", r.Format, name)
			}
			r.Format = plain
			return nil
		}
	}
	switch cut := Framing(name); cut {
	case Line, None, Length:
		if hasValue {
			return fmt.Errorf("%s takes no value", name)
		}
		return r.setFraming(cut)
	case Delim, Fixed:
		if v == "" {
			return fmt.Errorf("%s needs a value, such as delim=\\x03 or fixed=24", name)
		}
		if r.Delim = v; cut == Fixed {
			r.Delim = ""
			r.Size, err = number(name, v, 1, MaxFrame)
		}
		if err != nil {
			return err
		}
		return r.setFraming(cut)
	case Idle:
		return r.parseIdle(v)
	}
	return r.option(name, v)
}

func (r *Rule) setFraming(c Framing) error {
	if r.Framing != "" && r.Framing != c {
		return fmt.Errorf("%s and %s exclude each other", r.Framing, c)
	}
	r.Framing = c
	return nil
}

// parseIdle parses a silence such as 3.5c or 50ms.
func (r *Rule) parseIdle(v string) (err error) {
	if chars, ok := strings.CutSuffix(v, "c"); ok {
		r.Chars, err = strconv.ParseFloat(chars, 64)
		if err == nil && r.Chars >= 1 && r.Chars <= 1000 {
			return nil
		}
	} else if r.Quiet, err = time.ParseDuration(v); err == nil && r.Quiet >= time.Millisecond &&
		r.Quiet <= time.Hour {
		return nil
	}
	return fmt.Errorf("idle must be a number of characters from 1 to 1000 such as 3.5c, or a time "+
		"from 1ms to 1h such as 50ms, not %q", v)
}

// option applies a word of the form name=value.
func (r *Rule) option(name, v string) (err error) {
	texts := map[string]*string{
		"order": &r.Length.Order, "decimal": &r.Decimal, "dates": &r.Dates, "zone": &r.Zone,
		"epoch": &r.Epoch, "keys": &r.Keys, "binary": &r.Binary, "unavailable": &r.Unavailable,
		"key": &r.Key, "partition": &r.Partition, "offset": &r.Offset,
	}
	lists := map[string]*[]string{
		"columns": &r.Columns, "ignore": &r.Ignore, "null": &r.Null, "headers": &r.Headers,
		"verified": &r.Verified,
	}
	switch {
	case texts[name] != nil:
		*texts[name] = v
	case lists[name] != nil:
		*lists[name] = strings.Split(v, ",")
	case name == "at":
		r.Length.At, err = number(name, v, 0, 1024)
	case name == "size":
		r.Length.Size, err = number(name, v, 1, 4)
	case name == "add":
		r.Length.Add, err = number(name, v, -MaxFrame, MaxFrame)
	case name == "separator" && v == "tab":
		r.Separator = '\t'
	case name == "separator" && len(v) == 1 && v != `"`:
		r.Separator = v[0]
	case name == "separator":
		err = fmt.Errorf("separator must be one character or tab, not %q", v)
	default:
		err = fmt.Errorf("%q is unknown: use one of line, delim=, fixed=, length, idle=, none, and "+
			"one of text, json, csv, ocmf, avro, protobuf", name)
	}
	if err == nil && v == "" {
		err = fmt.Errorf("%s needs a value", name)
	}
	return err
}

func number(name, v string, least, most int) (int, error) {
	n, err := strconv.Atoi(v)
	if err != nil || n < least || n > most {
		return 0, fmt.Errorf("%s must be a number from %d to %d, not %q", name, least, most, v)
	}
	return n, nil
}

// check fills in defaults and rejects incompatible options.
func (r *Rule) check() error {
	l := &r.Length
	switch {
	case r.Framing == "" && (r.Chars > 0 || r.Quiet > 0):
		r.Framing = Idle
	case r.Framing == "":
		r.Framing = Line
	}
	if r.Debezium && r.Format == "" {
		r.Format = JSON
	}
	if r.Framing == Length {
		l.Size = cmp.Or(l.Size, 2)
		l.Order = cmp.Or(l.Order, "big")
	}
	switch {
	case (r.Chars > 0 || r.Quiet > 0) && r.Framing != Idle && r.Framing != Fixed &&
		r.Framing != Length:
		return fmt.Errorf("idle can be used alone or with fixed or length, not with %s", r.Framing)
	case r.Framing != Length && *l != LengthField{}:
		return fmt.Errorf("at, size, order and add belong to length")
	case r.Framing == Length && l.Size == 3:
		return fmt.Errorf("size must be 1, 2 or 4")
	case r.Framing == Length && l.Order != "big" && l.Order != "little":
		return fmt.Errorf("order must be big or little, not %q", l.Order)
	case r.Epoch != "" && r.Epoch != "s" && r.Epoch != "ms" && r.Epoch != "us":
		return fmt.Errorf("epoch must be s, ms or us, not %q", r.Epoch)
	case r.Binary != "" && r.Binary != "base64" && r.Binary != "hex":
		return fmt.Errorf("binary must be base64 or hex, not %q", r.Binary)
	case !r.Format.HasSchemas() && (r.Debezium || r.Binary+r.Unavailable != ""):
		return fmt.Errorf("debezium, binary and unavailable belong to json, avro and protobuf")
	case r.Verified != nil && !r.Debezium:
		return fmt.Errorf("verified belongs to debezium and flattened")
	case r.Format != OCMF && r.Keys != "":
		return fmt.Errorf("keys belongs to ocmf")
	case r.Format != CSV && (r.Separator != 0 || r.Columns != nil):
		return fmt.Errorf("separator and columns belong to csv")
	}
	return nil
}
