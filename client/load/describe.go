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

// Column describes a column that has been inferred from a file.
type Column struct {
	Name  string
	Type  value.Type
	Nulls bool
	// Disorder is the most by which a timestamp is earlier than the maximum of the preceding rows, in
	// microseconds.
	Disorder int64
	// Outlier is the field that forced the column to be text although earlier values had a narrower
	// type.
	Outlier     string
	OutlierLine int
	// Key is set if the values are unique, so that the column could be a primary key. It is determined
	// only for the first column and for a column named id.
	Key bool
}

// column accumulates the properties of a Column while the file is read.
type column struct {
	Column
	kinds  detect.Kinds
	nested bool
}

// observe narrows the column's candidate types by one field.
func (c *column) observe(text string, kinds detect.Kinds, line int) {
	if kinds &= c.kinds; kinds == 0 && c.kinds != 0 && c.kinds != detect.AnyKind {
		c.Outlier, c.OutlierLine = text, line
	}
	c.kinds = kinds
}

// Describe reads an entire file for which no relation exists yet, and infers types that can hold
// all of its values. It never chooses a floating-point type, because floating-point sums depend on
// the order of the rows.
func Describe(in io.ReaderAt, config FileConfig) ([]Column, error) {
	cols, err := describe(in, config)
	return cols, config.collectRefusals(err, func(config FileConfig) error {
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
		limit: math.MaxInt64, config: config, parser: detect.NewParser(config.Options),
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
	// bad rows are reported when the file is loaded
	config.OnBadRow = func(BadRow) error { return nil }
	src, err := openOnce(in, schema, config)
	if err != nil {
		return nil, err
	}
	out := make([]Column, len(cols))
	for i, c := range cols {
		out[i] = c.Column
	}
	return out, measure(src, schema, out)
}

// kinds reads all fields and computes the candidate types of each column.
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
	layout, names, err := detect.InferLayout(head, opt)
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
			(r.Line() <= layout.Line || layout.CheckWidth(record) != "") {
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
			cols[i].observe(record[at].Text, kinds, r.Line())
		}
	}
}

// jsonKinds is kinds for NDJSON. A JSON string is either text or a date or timestamp.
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
			if detect.IsIgnored(ignore, name.(string)) {
				continue
			}
			at, known := index[name.(string)]
			if !known {
				at, index[name.(string)] = len(cols), len(cols)
				cols = append(cols, column{Column: Column{Name: name.(string)}, kinds: detect.AnyKind})
			}
			cols[at].observeJSON(raw, lines.Line())
		}
	}
}

func (c *column) observeJSON(raw json.RawMessage, line int) {
	text := string(raw)
	switch raw[0] {
	case 'n':
		return
	case '{', '[':
		c.nested, c.kinds = true, 0
	case '"':
		if json.Unmarshal(raw, &text) == nil {
			c.observe(text, detect.KindsOf(text)&(detect.IsDate|detect.IsTimestamp|detect.IsTimestampTZ),
				line)
		}
	default:
		c.observe(text, detect.KindsOf(text), line)
	}
}

// measure determines the precision and scale of numbers, the disorder of timestamps, and which
// columns are unique or have NULLs.
func measure(src *File, schema *rows.Schema, out []Column) error {
	type sizes struct{ whole, fraction int }
	numbers, latest := make([]sizes, len(out)), make([]int64, len(out))
	for i := range latest {
		latest[i] = math.MinInt64
	}
	cols, keys := schema.NewColumns(checkRows), newKeyCandidates(schema)
	for {
		for _, c := range cols {
			c.Reset()
		}
		n, err := src.Fill(cols, checkRows)
		if err != nil {
			return err
		}
		if n == 0 {
			keys.report(out)
			break
		}
		keys.observe(cols)
		for i, c := range cols {
			out[i].Nulls = out[i].Nulls || c.HasNulls()
			switch c.Type.Kind {
			case value.Numeric:
				var digits []byte
				for row, d := range c.Decs {
					if !c.IsNull(row) {
						digits = d.Abs().AppendText(digits[:0])
						integer, _, _ := bytes.Cut(digits, []byte("."))
						numbers[i].whole = max(numbers[i].whole, len(integer))
						numbers[i].fraction = max(numbers[i].fraction, int(d.Scale))
					}
				}
			case value.Timestamp, value.TimestampTZ:
				for row, at := range c.Ints {
					if !c.IsNull(row) {
						latest[i] = max(latest[i], at)
						out[i].Disorder = max(out[i].Disorder, latest[i]-at)
					}
				}
			}
		}
	}
	for i := range out {
		if out[i].Type = schema.Types[i]; out[i].Type.Kind != value.Numeric {
			continue
		}
		const headroom, least = 3, 7 // digits before the decimal point
		scale := numbers[i].fraction
		precision := min(value.MaxPrecision, scale+max(numbers[i].whole+headroom, least))
		out[i].Type.Precision, out[i].Type.Scale = uint8(precision), uint8(scale)
	}
	return nil
}
