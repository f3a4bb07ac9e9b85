package sqlshell

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/client/load"
	"weir/client/sealed"
	"weir/cmd/internal/cli"
	"weir/stream/value"
)

// Unseal selects the sealed columns to decrypt, and the reader's key.
type Unseal struct {
	Columns  []string // relation.column or relation.column=type
	Identity string   // a file
}

// unsealer decrypts the result columns that have the name of a sealed column.
type unsealer struct {
	columns []sealedColumn
}

// sealedColumn is a sealed column of a relation.
type sealedColumn struct {
	name     string
	location sealed.Location
	as       *value.Type // nil for the type with which it was sealed
	opener   *sealed.Opener
}

// newUnsealer resolves the columns named by --open, of which there may be none.
func (f *Unseal) newUnsealer(ctx context.Context, c *client.Client) (*unsealer, error) {
	switch {
	case len(f.Columns) == 0 && f.Identity == "":
		return &unsealer{}, nil
	case len(f.Columns) == 0:
		return nil, cli.Usagef("--identity requires --open, such as --open bills.price")
	case f.Identity == "":
		return nil, cli.Usagef("--open needs the file of an identity: use --identity FILE")
	case c == nil:
		return nil, cli.Usagef("--open needs the HTTP API of the node: use --node http://host:port")
	}
	identities, err := sealed.ReadIdentities(f.Identity)
	if err != nil {
		return nil, err
	}
	st, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	r := &unsealer{}
	openers := map[string]*sealed.Opener{} // by key table
	for _, text := range f.Columns {
		var col sealedColumn
		relation, err := col.resolve(ctx, c, text)
		if err != nil {
			return nil, err
		}
		copy(col.location.Genesis[:], st.Origin())
		table := sealed.TableOf(relation)
		if openers[table] == nil {
			openers[table] = sealed.NewOpener(envelopeLookup(c, table), identities...)
		}
		col.opener = openers[table]
		r.columns = append(r.columns, col)
	}
	return r, nil
}

// SplitColumn parses relation.column or relation.column=type.
func SplitColumn(text string) (relation, name string, as *value.Type, err error) {
	text, typeName, typed := strings.Cut(text, "=")
	if typed {
		t, err := load.ParseType(typeName)
		if err != nil {
			return "", "", nil, cli.Usagef("--open %s: %v", text, err)
		}
		as = &t
	}
	dot := strings.LastIndexByte(text, '.')
	if dot < 1 {
		return "", "", nil, cli.Usagef("--open %s: name the relation too, as in bills.price", text)
	}
	return text[:dot], text[dot+1:], as, nil
}

// resolve looks up the column that a value of --open names, and returns the name of its relation.
func (col *sealedColumn) resolve(
	ctx context.Context, c *client.Client, text string,
) (string, error) {
	relation, name, as, err := SplitColumn(text)
	if err != nil {
		return "", err
	}
	col.as = as
	rel, err := c.Relation(ctx, relation)
	if err != nil {
		return "", err
	}
	schema, err := client.NewSchema(rel)
	if err != nil {
		return "", err
	}
	at := schema.Column(name)
	switch {
	case at < 0:
		return "", fmt.Errorf("%s has no column %s", relation, name)
	case schema.Types[at].Kind != value.Bytea:
		return "", fmt.Errorf("column %s of %s is %s: sealed values are bytea", name, relation,
			schema.Types[at])
	case rel.Kind == "view":
		return "", fmt.Errorf("%s is a view: name the stream from which it reads %s, as in --open "+
			"STREAM.%s", relation, name, name)
	}
	hidden := rel.Columns[at].HiddenBefore
	col.name, col.location.Relation = name, rel.ID
	col.location.Column, col.location.HiddenBefore = uint16(at)+hidden, hidden
	return relation, nil
}

// envelopeLookup returns a function that queries a node for the envelopes in a key table.
func envelopeLookup(c *client.Client, table string) sealed.Envelopes {
	return func(ctx context.Context, ids []sealed.KeyID) (map[sealed.KeyID][]byte, error) {
		out := map[sealed.KeyID][]byte{}
		for some := range slices.Chunk(ids, 100) {
			list := make([]string, len(some))
			for i, id := range some {
				list[i] = `'\x` + id.String() + `'`
			}
			res, err := c.Query(ctx, fmt.Sprintf("SELECT key_id, envelope FROM %s WHERE key_id IN (%s)",
				table, strings.Join(list, ", ")))
			if apiErr := (*api.Error)(nil); errors.As(err, &apiErr) && apiErr.SQLState == "42P01" {
				return out, nil // no key table, so nothing has been sealed
			}
			if err != nil {
				return nil, err
			}
			for _, row := range res.Rows {
				id, envelope := decodeBytea(row[0]), decodeBytea(row[1])
				if len(id) == len(sealed.KeyID{}) {
					out[sealed.KeyID(id)] = envelope
				}
			}
		}
		return out, nil
	}
}

// decodeBytea decodes the text form of a bytea value. It returns nil for NULL or invalid input.
func decodeBytea(text *string) []byte {
	if text == nil {
		return nil
	}
	digits, _ := strings.CutPrefix(*text, `\x`)
	b, err := hex.DecodeString(digits)
	if err != nil {
		return nil
	}
	return b
}

// Open replaces the sealed columns of a result with their decrypted values, and returns notices
// about cells that could not be opened.
func (r *unsealer) Open(ctx context.Context, columns []api.Column, rows [][]*string) (
	notices []string, err error,
) {
	for at := range columns {
		if len(r.columns) == 0 || columns[at].Type != "bytea" {
			continue
		}
		cells := value.NewVec(value.Of(value.Bytea), len(rows))
		for _, row := range rows {
			if row[at] == nil {
				cells.AppendNull()
			} else {
				cells.AppendBytes(decodeBytea(row[at]))
			}
		}
		col, as, err := r.match(ctx, columns[at].Name, cells)
		if err != nil {
			return nil, err
		}
		if col == nil {
			continue
		}
		values, closed, err := col.opener.Open(ctx, col.location, as, cells)
		if err != nil {
			return nil, err
		}
		if notice := closed.Notice(col.name); notice != "" {
			notices = append(notices, notice)
		}
		columns[at].Type = as.String()
		for i, row := range rows {
			row[at] = nil
			if !values.IsNull(i) {
				row[at] = new(value.Format(values.Datum(i)))
			}
		}
	}
	return notices, nil
}

// match returns the sealed column with the given name, or nil, and the type of its values. If
// several have the name, it picks the first for which a cell can be opened.
func (r *unsealer) match(ctx context.Context, name string, cells *value.Vec) (
	of *sealedColumn, as value.Type, err error,
) {
	for i := range r.columns {
		col := &r.columns[i]
		if col.name != name {
			continue
		}
		sealedAs, ok, err := col.opener.TypeOf(ctx, col.location, cells)
		if err != nil {
			return nil, as, err
		}
		if of != nil && !ok {
			continue
		}
		of, as = col, value.Of(value.Text)
		if ok {
			as = sealedAs
		}
		if col.as != nil {
			as = *col.as
		}
		if ok {
			break
		}
	}
	return of, as, nil
}
