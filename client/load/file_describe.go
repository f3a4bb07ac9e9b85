package load

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"weir/client/api"
	"weir/client/detect"
	"weir/client/rows"
	"weir/stream/value"
)

// Column is a column that a file could have in a stream.
type Column struct {
	Name  string
	Type  value.Type
	Nulls bool
	// Behind is how far a time stands behind the greatest one above it, at most, in microseconds.
	Behind int64
	// Odd is the field for which the column is text, though most could have a narrower type.
	Odd     string
	OddLine int
	// Key says that each row has a value of its own: the column could be the key of a table. It is
	// only found out of the first column, and of one named id.
	Key bool
}

// column is what is known of a Column while the file is read.
type column struct {
	Column
	kinds  detect.Kinds
	nested bool
}

// see takes in a field.
func (c *column) see(text string, kinds detect.Kinds, line int) {
	if kinds &= c.kinds; kinds == 0 && c.kinds != 0 && c.kinds != detect.AnyKind {
		c.Odd, c.OddLine = text, line
	}
	c.kinds = kinds
}

// Describe reads all of a file for which there is no stream yet, and returns the types that hold
// all its values: never a float, since sums of those depend on their order.
func Describe(in io.ReaderAt, config FileConfig) ([]Column, error) {
	cols, err := describe(in, config)
	return cols, config.all(err, func(config FileConfig) error {
		_, err := describe(in, config)
		return err
	})
}

func describe(in io.ReaderAt, config FileConfig) ([]Column, error) {
	if err := config.Check(); err != nil {
		return nil, err
	}
	config.Checked = maxChecked
	f := &File{
		limit: math.MaxInt64, config: config, reading: detect.NewReading(config.Options),
		schema: &rows.Schema{Relation: &api.Relation{}},
	}
	var err error
	if f.content, err = f.contentOf(in); err != nil {
		return nil, err
	}
	if f.config.SkipLast > 0 {
		if f.limit, err = f.endWithout(f.config.SkipLast); err != nil {
			return nil, err
		}
	}
	cols, err := f.kinds()
	if err != nil {
		return nil, err
	}
	names := make([]string, len(cols))
	for i, c := range cols {
		names[i] = c.Name
	}
	rel := &api.Relation{Name: "the new stream"}
	for i, name := range detect.ColumnNames(names) {
		c := &cols[i]
		c.Name = name
		t := c.kinds.Type()
		if c.nested {
			t = value.Of(value.JSONB)
		}
		rel.Columns = append(rel.Columns, api.RelationColumn{Name: c.Name, Type: t.String()})
	}
	schema, err := rows.NewSchema(rel)
	if err != nil {
		return nil, errors.New("the file has no columns with names")
	}
	config.Resume = Resume{}
	config.Aside = func(BadRow) error { return nil } // they are refused when the file is loaded
	src, err := fileOpen(in, schema, config)
	if err != nil {
		return nil, err
	}
	out := make([]Column, len(cols))
	for i, c := range cols {
		out[i] = c.Column
	}
	return out, measure(src, schema, out)
}

// kinds reads all fields, and finds out what those of a column have in common.
func (f *File) kinds() ([]column, error) {
	text, err := f.characters()
	if err != nil {
		return nil, err
	}
	if f.json {
		return jsonKinds(text, f.config.Ignore)
	}
	head, err := io.ReadAll(io.LimitReader(text, headBytes))
	if err != nil {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	opt := f.config.Options
	if f.typed {
		opt.Separator = ","
	}
	layout, names, err := detect.FreeLayout(head, opt)
	if err != nil {
		return nil, err
	}
	cols := make([]column, len(names))
	for i, name := range names {
		cols[i] = column{Column: Column{Name: name}, kinds: detect.AnyKind}
	}
	r := detect.NewRecords(io.MultiReader(bytes.NewReader(head), text), layout.Separator)
	r.SkipSpace, r.Counted = layout.SkipSpace, f.typed
	for {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			return cols, nil
		}
		if errors.As(err, new(*detect.RecordError)) || err == nil &&
			(r.Line() <= layout.Line || layout.Fits(record) != "") {
			continue
		}
		if err != nil {
			return nil, err
		}
		for i, at := range layout.Fields {
			if at >= len(record) || record[at].Text == "" ||
				slices.Contains(f.config.Null, record[at].Text) ||
				f.typed && !record[at].Quoted && record[at].Text[0] == '#' {
				continue
			}
			kinds := detect.Kinds(0)
			if !f.typed || !record[at].Quoted {
				kinds = detect.KindsOf(record[at].Text)
			}
			cols[i].see(record[at].Text, kinds, r.Line())
		}
	}
}

// jsonKinds is kinds for lines of JSON. Strings are text, or times.
func jsonKinds(text io.Reader, ignore []string) (cols []column, err error) {
	index := map[string]int{}
	lines := detect.NewLines(text)
	for {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return cols, nil
		}
		if err != nil {
			return nil, err
		}
		if strings.TrimSpace(line) == "" {
			continue
		}
		d := json.NewDecoder(strings.NewReader(line))
		if open, err := d.Token(); err != nil || open != json.Delim('{') {
			return nil, &rows.InputError{Line: lines.Line(), Reason: "the line is not a JSON object"}
		}
		for d.More() {
			name, err := d.Token()
			var raw json.RawMessage
			if err = errors.Join(err, d.Decode(&raw)); err != nil {
				return nil, &rows.InputError{Line: lines.Line(), Reason: "the line is not a JSON object"}
			}
			if detect.Passed(ignore, name.(string)) {
				continue
			}
			at, known := index[name.(string)]
			if !known {
				at, index[name.(string)] = len(cols), len(cols)
				cols = append(cols, column{Column: Column{Name: name.(string)}, kinds: detect.AnyKind})
			}
			cols[at].seeJSON(raw, lines.Line())
		}
	}
}

func (c *column) seeJSON(raw json.RawMessage, line int) {
	text := string(raw)
	switch raw[0] {
	case 'n':
		return
	case '{', '[':
		c.nested, c.kinds = true, 0
	case '"':
		if json.Unmarshal(raw, &text) == nil {
			c.see(text, detect.KindsOf(text)&(detect.IsDate|detect.IsTimestamp|detect.IsTimestampTZ), line)
		}
	default:
		c.see(text, detect.KindsOf(text), line)
	}
}

// measure finds out how long numbers are, and how far times are out of order.
func measure(src *File, schema *rows.Schema, out []Column) error {
	type sizes struct{ whole, fraction int }
	numbers, latest := make([]sizes, len(out)), make([]int64, len(out))
	for i := range latest {
		latest[i] = math.MinInt64
	}
	cols, keys := schema.NewColumns(checkRows), newKeys(schema)
	for {
		for _, c := range cols {
			c.Reset()
		}
		n, err := src.Fill(cols, checkRows)
		if err != nil {
			return err
		}
		if n == 0 {
			keys.tell(out)
			break
		}
		keys.see(cols)
		for i, c := range cols {
			out[i].Nulls = out[i].Nulls || c.HasNulls()
			switch c.Type.Kind {
			case value.Numeric:
				var digits []byte
				for row, d := range c.Decs {
					if !c.IsNull(row) {
						digits = d.Abs().AppendText(digits[:0])
						whole, _, _ := bytes.Cut(digits, []byte("."))
						numbers[i].whole = max(numbers[i].whole, len(whole))
						numbers[i].fraction = max(numbers[i].fraction, int(d.Scale))
					}
				}
			case value.Timestamp, value.TimestampTZ:
				for row, at := range c.Ints {
					if !c.IsNull(row) {
						latest[i] = max(latest[i], at)
						out[i].Behind = max(out[i].Behind, latest[i]-at)
					}
				}
			}
		}
	}
	for i := range out {
		if out[i].Type = schema.Types[i]; out[i].Type.Kind != value.Numeric {
			continue
		}
		const room, least = 3, 7 // digits in front of the point
		scale := numbers[i].fraction
		precision := min(value.MaxPrecision, scale+max(numbers[i].whole+room, least))
		out[i].Type.Precision, out[i].Type.Scale = uint8(precision), uint8(scale)
	}
	return nil
}
