package load

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Statement returns a CREATE STREAM or CREATE TABLE statement that fits the rows of a file, and
// notes for the user. The statement is empty if the relation exists. Statement fails if the load
// would refuse the file, so that no relation is left behind.
func (j Job) Statement(ctx context.Context, name string) (sql string, notes []string, err error) {
	relation := j.Writer.Relation
	_, err = j.Client.Relation(ctx, relation)
	if apiErr := (*api.Error)(nil); !errors.As(err, &apiErr) || apiErr.Status != http.StatusNotFound {
		return "", nil, err
	}
	in, err := open(ctx, name, j.In)
	if err != nil {
		return "", nil, err
	}
	defer in.Close()
	config := j.File
	if config.JSON, err = isJSON(in, j.Format, name); err != nil {
		return "", nil, err
	}
	if j.SkipBad { // the load sets them aside
		config.OnBadRow = func(BadRow) error { return nil }
	}
	if !j.SkipBad && !j.Writer.Replace {
		config.trackedKeys = math.MaxInt
	}
	cols, err := Describe(in, config, j.Key...)
	if growing, _ := in.growing(); growing && !j.Complete && errors.As(err, new(*BadRows)) {
		config.Growing = true // the bad row may be a last line that is still being written
		cols, err = Describe(in, config, j.Key...)
	}
	if err != nil {
		return "", nil, err
	}
	if len(j.Key) > 0 {
		return tableStatement(relation, cols, j.Key)
	}
	return streamStatement(relation, cols, j.Watermark)
}

// tableStatement returns a CREATE TABLE statement.
func tableStatement(relation string, cols []Column, key []string) (
	sql string, notes []string, err error,
) {
	schema, err := schemaFor(cols, key)
	if err != nil {
		return "", nil, err
	}
	lines, notes := columnDefinitions(cols)
	parts := make([]string, len(key))
	for i, at := range schema.Relation.Key {
		if cols[at].Nulls {
			return "", nil, fmt.Errorf("--primary-key: column %s has no value in some rows", cols[at].Name)
		}
		parts[i] = identifier(cols[at].Name)
	}
	lines = append(lines, "PRIMARY KEY ("+strings.Join(parts, ", ")+")")
	return create("TABLE", relation, lines), notes, nil
}

// create assembles a CREATE statement from the lines of its definition.
func create(kind, relation string, lines []string) string {
	return "CREATE " + kind + " " + quoteRelation(relation) + " (\n  " +
		strings.Join(lines, ",\n  ") + "\n)"
}

// quoteRelation quotes a name that may have a schema.
func quoteRelation(relation string) string {
	parts := strings.Split(relation, ".")
	for i, part := range parts {
		parts[i] = parse.QuoteIdent(part)
	}
	return strings.Join(parts, ".")
}

// columnDefinitions returns the definitions of a file's columns, and notes about them.
func columnDefinitions(cols []Column) (lines, notes []string) {
	for _, c := range cols {
		lines = append(lines, identifier(c.Name)+" "+typeName(c.Type))
		if c.Note != "" {
			notes = append(notes, identifier(c.Name)+" "+c.Note)
		}
	}
	return lines, notes
}

func isTimestamp(c Column) bool {
	return c.Type.Kind == value.Timestamp || c.Type.Kind == value.TimestampTZ
}

// watermarkDefinition converts the argument of --watermark, such as at=5 minutes.
func watermarkDefinition(cols []Column, watermark string) (string, error) {
	name, delay, _ := strings.CutLast(watermark, "=")
	if _, err := value.Parse(delay, value.Of(value.Interval)); err != nil {
		return "", fmt.Errorf("--watermark: %q does not name a column and a delay, as in "+
			"'at=5 minutes'", watermark)
	}
	at := slices.IndexFunc(cols, func(c Column) bool { return namesColumn(name, c.Name) })
	switch {
	case at < 0 || !isTimestamp(cols[at]):
		return "", fmt.Errorf("--watermark: the file has no column %q of timestamps", name)
	case cols[at].Nulls:
		return "", fmt.Errorf("--watermark: column %s has no value in some rows", cols[at].Name)
	}
	return fmt.Sprintf("WATERMARK FOR %s AS %[1]s - INTERVAL %s", identifier(cols[at].Name),
		sqlquote.Literal(strings.TrimSpace(delay))), nil
}

// streamStatement returns a CREATE STREAM statement. It never guesses a watermark, because one file
// does not show how far the next ones reach back.
func streamStatement(relation string, cols []Column, watermark string) (string, []string, error) {
	lines, notes := columnDefinitions(cols)
	if watermark != "" {
		line, err := watermarkDefinition(cols, watermark)
		if err != nil {
			return "", nil, err
		}
		lines = append(lines, line)
	} else if at := slices.IndexFunc(cols, isTimestamp); at >= 0 {
		notes = append(notes, fmt.Sprintf("no watermark: to close windows, use --watermark %q; rows of "+
			"later files that reach back further are then late", cols[at].Name+"=5 minutes"))
	}
	if at := slices.IndexFunc(cols, func(c Column) bool { return c.Key }); at >= 0 {
		notes = append(notes, fmt.Sprintf("%[1]s is unique: for a table with this key, add "+
			"--primary-key %[1]s", identifier(cols[at].Name)))
	}
	return create("STREAM", relation, lines), notes, nil
}

// identifier quotes a name if necessary. Most keywords need no quotes.
func identifier(name string) string {
	bare := strings.IndexFunc(name, func(r rune) bool {
		return r != '_' && !unicode.In(r, unicode.Ll, unicode.Lo, unicode.Mark, unicode.Digit)
	}) < 0
	if bare {
		list, err := parse.Parse("SELECT " + name + " - 1 FROM t; CREATE TABLE t (" + name + " int)")
		if err == nil && len(list) == 2 {
			return name
		}
	}
	return parse.QuoteIdent(name)
}

// typeName returns the short name of a type.
func typeName(t value.Type) string {
	return strings.NewReplacer(" without time zone", "", "timestamp with time zone", "timestamptz").
		Replace(t.String())
}
