package load

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"weir/client/api"
	"weir/client/detect"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// mostBehind is how far times may be out of order for a watermark to be worth its wait.
const mostBehind = 24 * time.Hour

// Statement returns the statement that makes a stream or a table for the rows of a file, and what
// there is to say about it. It is empty if the relation exists.
func (j Job) Statement(ctx context.Context, name string) (sql string, notes []string, err error) {
	relation := j.Writer.Relation
	_, err = j.Client.Relation(ctx, relation)
	if no := (*api.Error)(nil); !errors.As(err, &no) || no.Status != http.StatusNotFound {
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
	cols, err := Describe(in, config)
	if err != nil {
		return "", nil, err
	}
	if len(j.Key) > 0 {
		return tableFor(relation, cols, j.Key)
	}
	sql, notes = statement(relation, cols)
	return sql, notes, nil
}

// tableFor makes the statement for a table. Columns of the key are named as in the file or as in
// the statement.
func tableFor(relation string, cols []Column, key []string) (
	sql string, notes []string, err error,
) {
	lines, notes, _ := columns(cols)
	names := make([]detect.Column, len(cols))
	for i, c := range cols {
		names[i] = detect.Column{Name: c.Name, Type: c.Type}
	}
	parts := make([]string, len(key))
	for i, k := range key {
		at := detect.Named(names, k)
		if at < 0 {
			return "", nil, fmt.Errorf("--primary-key: the file has no column %q", k)
		}
		if cols[at].Nulls {
			return "", nil, fmt.Errorf("--primary-key: column %s has no value in some rows", cols[at].Name)
		}
		parts[i] = identifier(cols[at].Name)
	}
	lines = append(lines, "PRIMARY KEY ("+strings.Join(parts, ", ")+")")
	return create("TABLE", relation, lines), notes, nil
}

// create makes a statement of the lines of a definition.
func create(kind, relation string, lines []string) string {
	var name []string
	for _, part := range strings.Split(relation, ".") {
		name = append(name, parse.QuoteIdent(part))
	}
	return "CREATE " + kind + " " + strings.Join(name, ".") + " (\n  " +
		strings.Join(lines, ",\n  ") + "\n)"
}

// columns are the lines of a definition for the columns of a file, and those that are times.
func columns(cols []Column) (lines, notes []string, times []Column) {
	for _, c := range cols {
		lines = append(lines, identifier(c.Name)+" "+typeName(c.Type))
		if c.Type.Kind == value.Timestamp || c.Type.Kind == value.TimestampTZ {
			times = append(times, c)
		}
		if c.Odd != "" {
			notes = append(notes, fmt.Sprintf("%s is text because of %q in line %d: if that means no "+
				"value, use --null %q", identifier(c.Name), c.Odd, c.OddLine, c.Odd))
		}
	}
	return lines, notes, times
}

func statement(relation string, cols []Column) (sql string, notes []string) {
	lines, notes, times := columns(cols)
	how := func(name string) string {
		return fmt.Sprintf("to close windows by %s, add WATERMARK FOR %[1]s AS %[1]s - INTERVAL "+
			"'5 minutes'", name)
	}
	switch {
	case len(times) > 1:
		notes = append(notes, fmt.Sprintf("no watermark, because %d columns are times: %s", len(times),
			how(identifier(times[0].Name))))
	case len(times) == 1 && times[0].Nulls:
		notes = append(notes, fmt.Sprintf("no watermark, because %s is NULL in some rows",
			identifier(times[0].Name)))
	case len(times) == 1 && times[0].Behind > mostBehind.Microseconds():
		notes = append(notes, fmt.Sprintf("no watermark, because the rows are not in the order of %s: %s",
			identifier(times[0].Name), how(identifier(times[0].Name))))
	case len(times) == 1:
		at := identifier(times[0].Name)
		minutes := max(5, (times[0].Behind+60_000_000-1)/60_000_000)
		lines = append(lines, fmt.Sprintf("WATERMARK FOR %s AS %[1]s - INTERVAL '%d minutes'", at,
			minutes))
	}
	if at := slices.IndexFunc(cols, func(c Column) bool { return c.Key }); at >= 0 {
		notes = append(notes, fmt.Sprintf("each row has its own %[1]s: for a table with this key, add "+
			"--primary-key %[1]s", identifier(cols[at].Name)))
	}
	return create("STREAM", relation, lines), notes
}

// identifier writes a name with quotes if it needs them. Most keywords need none.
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

// typeName is the short name of a type.
func typeName(t value.Type) string {
	return strings.NewReplacer(" without time zone", "", "timestamp with time zone", "timestamptz").
		Replace(t.String())
}
