package load

import (
	"cmp"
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
	// Note explains a type that the user may not expect. It is a sentence that lacks its subject, the
	// name of the column.
	Note string
	// Key is set if the values are unique, so that the column could be a primary key. It is determined
	// only for the first column and for a column named id.
	Key bool
}

// ColumnType is a type that the user has chosen for a new column.
type ColumnType struct {
	Column string
	Type   value.Type
}

// ParseColumnTypes parses the arguments of --type, such as price=numeric(12,2).
func ParseColumnTypes(texts []string) (list []ColumnType, err error) {
	for _, text := range texts {
		at := strings.LastIndexByte(text, '=')
		if at <= 0 {
			return nil, fmt.Errorf("--type: %q does not name a column and its type, as in "+
				"'price=numeric(12,2)'", text)
		}
		t, err := ParseType(text[at+1:])
		if err != nil {
			return nil, fmt.Errorf("--type: %w", err)
		}
		list = append(list, ColumnType{strings.TrimSpace(text[:at]), t})
	}
	return list, nil
}

// Describe reads an entire file for which no relation exists yet. It takes the types from the
// file's schema if it has one, and otherwise infers types that hold all values. It then reads the
// file as a load would, into a table if there is a primary key, and fails where the load would.
func Describe(in io.ReaderAt, config FileConfig, key ...string) ([]Column, error) {
	cols, err := describe(in, config, key)
	return cols, config.collectRefusals(err, func(config FileConfig) error {
		_, err := describe(in, config, key)
		return err
	})
}

func describe(in io.ReaderAt, config FileConfig, key []string) ([]Column, error) {
	if err := config.Check(); err != nil {
		return nil, err
	}
	config.Checked, config.Resume = maxChecked, Resume{}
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
	read := f.profileTable
	if f.json {
		read = f.profileJSON
	}
	profiles, err := read()
	if err != nil {
		return nil, err
	}
	cols, err := f.columnsOf(profiles)
	if err != nil {
		return nil, err
	}
	schema, err := schemaFor(cols, key)
	if err != nil {
		return nil, err
	}
	src, err := openOnce(in, schema, config)
	if err == nil {
		err = measure(src, schema, cols)
	}
	at := slices.IndexFunc(profiles, func(p *profile) bool { return p.narrowed })
	if at >= 0 && (errors.As(err, new(*BadRows)) || errors.As(err, new(*rows.InputError))) {
		return nil, fmt.Errorf("%w\nif the first and last lines are rows, use --type %q", err,
			cols[at].Name+"=text")
	}
	return cols, err
}

// columnsOf chooses the names and types of the columns.
func (f *File) columnsOf(profiles []*profile) ([]Column, error) {
	if len(profiles) == 0 {
		return nil, errors.New("the file has no columns with names")
	}
	names := make([]string, len(profiles))
	for i, p := range profiles {
		names[i] = p.name
	}
	cols, named := make([]Column, len(names)), make([]detect.Column, len(names))
	for i, name := range detect.ColumnNames(names) {
		cols[i].Name, named[i].Name = name, name
		cols[i].Type, cols[i].Note = profiles[i].infer(name, f.lineWord())
	}
	for _, chosen := range f.config.Types {
		at := detect.FindColumn(named, chosen.Column)
		if at < 0 {
			return nil, fmt.Errorf("--type: the file has no column %q", chosen.Column)
		}
		cols[at].Type, cols[at].Note = chosen.Type, ""
	}
	return cols, nil
}

// schemaFor returns the schema that a relation with these columns will have. Key columns may be
// named as in the file or as in the relation.
func schemaFor(cols []Column, key []string) (*rows.Schema, error) {
	rel := &api.Relation{Name: "the new relation"}
	for _, c := range cols {
		rel.Columns = append(rel.Columns, api.RelationColumn{Name: c.Name, Type: c.Type.String()})
	}
	schema, err := rows.NewSchema(rel)
	if err != nil {
		return nil, err
	}
	for _, name := range key {
		at := detect.FindColumn(schema.Columns(), name)
		if at < 0 {
			return nil, fmt.Errorf("--primary-key: the file has no column %q", name)
		}
		rel.Kind, rel.Key = "table", append(rel.Key, at)
	}
	return schema, nil
}

// newProfiles finds the header of any file but JSON, and returns an empty profile for each column.
func (f *File) newProfiles() (profiles []*profile, err error) {
	if f.declared == nil {
		head, err := f.head()
		if err != nil {
			return nil, err
		}
		var names []string
		if f.layout, names, err = detect.InferLayout(head, f.config.Options); err == nil {
			f.detectNA(head)
		}
		for _, name := range names {
			profiles = append(profiles, newProfile(name, f.parser))
		}
		return profiles, err
	}
	var cols []detect.Column
	for i, name := range detect.FieldNames(f.declared.names()) {
		c := f.declared.columns[i]
		if detect.IsIgnored(f.config.Ignore, name) || detect.IsIgnored(f.config.Ignore, c.name) {
			continue
		}
		if c.append == nil {
			return nil, fmt.Errorf("column %s is a map, a list of lists or structures, or of another "+
				"type that cannot be loaded: leave it out with --ignore %[1]q", name)
		}
		p := newProfile(name, f.parser)
		if p.declared = c.sqlType(); p.declared.Kind == value.Timestamp && f.config.Zone != "" {
			p.declared = value.Of(value.TimestampTZ)
		}
		profiles, cols = append(profiles, p), append(cols, detect.Column{Name: name})
	}
	if len(cols) > 0 {
		f.layout, err = detect.DeclaredLayout(f.declared.names(), "", "", cols, f.config.Options)
	}
	return profiles, err
}

// profileTable reads all fields of any file but JSON.
func (f *File) profileTable() ([]*profile, error) {
	profiles, ends, err := f.profileBetween(0, math.MaxInt)
	if err != nil || f.declared != nil {
		return profiles, err
	}
	return profiles, f.dropForeignLines(profiles, ends)
}

// profileBetween reads the fields of the records between two lines.
func (f *File) profileBetween(after, before int) (_ []*profile, ends tableEnds, _ error) {
	profiles, err := f.newProfiles()
	if err != nil || len(profiles) == 0 {
		return nil, ends, err
	}
	table, err := f.table()
	if err != nil {
		return nil, ends, err
	}
	for {
		record, err := table.Record()
		switch {
		case errors.Is(err, io.EOF):
			return profiles, ends, nil
		case errors.As(err, new(*rows.InputError)): // reported when the rows are parsed
		case err != nil:
			return nil, ends, err
		case after < table.Line() && table.Line() < before:
			f.observe(profiles, record, table.Line())
			ends.add(record, table.Line())
		}
	}
}

// valueOf returns the field of a record for column i, and whether it has a value.
func (f *File) valueOf(record []detect.Field, i int) (field detect.Field, ok bool) {
	if at := f.layout.Fields[i]; at >= 0 && at < len(record) {
		field = record[at]
	}
	text := strings.TrimSpace(field.Text)
	isNull := slices.Contains(f.config.Null, field.Text) || slices.Contains(f.config.Null, text)
	return field, text != "" && (!isNull || f.bareNA && field.Quoted) &&
		(f.typed == nil || field.Quoted || field.Text[0] != '#')
}

// observe adds the values of a record to the profiles.
func (f *File) observe(profiles []*profile, record []detect.Field, line int) {
	for i, p := range profiles {
		switch field, ok := f.valueOf(record, i); {
		case !ok || f.declared != nil && p.declared.Kind != value.Text:
		case f.typed == nil:
			p.observeField(field, line)
		case field.Quoted:
			p.observeText(field.Text, 0, line)
		default:
			p.observeTyped(field.Text, field.Kind, line)
		}
	}
}

// profileJSON reads all members of a JSON file.
func (f *File) profileJSON() (profiles []*profile, err error) {
	text, err := f.characters()
	if err != nil {
		return nil, err
	}
	byName := map[string]*profile{}
	var invalid error // the first line that is no object
	for lines := detect.NewLines(text); ; {
		line, err := lines.Next()
		switch {
		case errors.Is(err, io.EOF) && len(profiles) == 0:
			return nil, invalid
		case errors.Is(err, io.EOF):
			return profiles, nil
		case err != nil:
			return nil, err
		}
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if line[0] != '{' || !json.Valid([]byte(line)) { // reported when the rows are parsed
			if invalid == nil {
				invalid = &rows.InputError{
					Line: lines.Line(), Row: f.array,
					Reason: "not a JSON object; a file must have one array of objects, or one on each line",
				}
			}
			continue
		}
		for name, member := range value.JSONParts(line) {
			name = value.UnquoteJSON(name)
			if detect.IsIgnored(f.config.Ignore, name) {
				continue
			}
			if byName[name] == nil {
				byName[name] = newProfile(cmp.Or(name, detect.UnnamedMember), f.parser)
				profiles = append(profiles, byName[name])
			}
			byName[name].observeJSON(member, f.config.Null, lines.Line())
		}
	}
}

// measure determines which columns are unique or have NULLs.
func measure(src *File, schema *rows.Schema, out []Column) error {
	rows, keys := chunk{cols: schema.NewColumns(checkRows)}, newKeyCandidates(schema)
	for {
		rows.reset()
		if err := src.next(&rows, checkRows); err != nil {
			return err
		}
		if len(rows.ends) == 0 {
			keys.report(out)
			return nil
		}
		keys.observe(rows.cols)
		for i, c := range rows.cols {
			out[i].Nulls = out[i].Nulls || c.HasNulls()
		}
	}
}
