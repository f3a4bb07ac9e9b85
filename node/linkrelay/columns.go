package linkrelay

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/app"
	"weir/app/link"
	"weir/app/units"
	"weir/client/networks"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

const describeTimeout = 10 * time.Second

// AddColumns inserts the source's columns into each CREATE ... FROM NETWORK that lists none.
// Validators cannot ask the source, but they compare the columns with its proven definition.
func (r *Relay) AddColumns(ctx context.Context, role, text string) (string, error) {
	statements, err := parse.Classify(text)
	if err != nil {
		return text, nil // the session reports it
	}
	for _, st := range slices.Backward(statements) {
		l := st.Clauses.Link
		if l == nil || !l.NoColumns || l.At > len(text) ||
			!strings.HasPrefix(strings.ToLower(text[l.At:]), "from") { // Flink's syntax shifts offsets
			continue
		}
		def, err := r.describe(ctx, role, l)
		if err != nil {
			return "", &pgwire.Error{
				SQLState: "HV00N", Hint: "Correct the name or config/links.toml, or list the columns.",
				Message: fmt.Sprintf("cannot read the columns of %q: %v", l.Source.Name, err),
			}
		}
		if def != nil {
			text = text[:l.At] + columnList(def, st.Clauses.Stream) + text[l.At:]
		}
	}
	return text, nil
}

// describe fetches the unverified definition of a source from the first of its servers that is a
// database, or else that the file has. It returns nil if there is none.
func (r *Relay) describe(ctx context.Context, role string, l *parse.Link) (
	_ *catalog.Relation, err error,
) {
	defer app.Recover(&err)
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	q := &link.Request{Schema: l.Source.Schema, Name: l.Source.Name}
	for _, name := range l.Servers {
		s := link.LoadServer(r.App.Snapshot().Reader(units.KindLinks), name.Name)
		if s == nil || s.Database == "" {
			continue
		}
		from, _, err := r.openDatabase(ctx, s, role) // not as the owner, whom anybody could name
		if err != nil {
			return nil, err
		}
		return definitionFrom(ctx, from, q)
	}
	file, err := networks.Read(r.File)
	at := slices.IndexFunc(l.Servers, func(n parse.Name) bool {
		return len(file[r.section(n.Name)].Nodes) > 0
	})
	if at < 0 {
		return nil, err
	}
	c, err := file[r.section(l.Servers[at].Name)].Connect()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	root, err := networks.NewestHeader(ctx, c)
	if err != nil {
		return nil, err
	}
	q.Trust, q.Hash, q.After = root.Height, root.Hash[:], root.Height
	return definitionFrom(ctx, remote{c}, q)
}

func definitionFrom(ctx context.Context, from Source, q *link.Request) (*catalog.Relation, error) {
	body, err := from.Ask(ctx, q)
	if err != nil {
		return nil, err
	}
	m, err := link.Decode(body)
	if err != nil {
		return nil, err
	}
	leaf, err := proof.DecodeKey(m.Definition)
	if err != nil {
		return nil, err
	}
	return catalog.DecodeDefinition(leaf.Value)
}

// columnList returns the columns of a linked relation, with the source's watermark for a stream.
func columnList(def *catalog.Relation, stream bool) string {
	list, watermark := []string{catalog.NetworkColumn + " text"}, ""
	for at, c := range def.Columns {
		if c.Hidden {
			continue
		}
		c.Type.Fields = "" // the source must not inject text, so a composite column must be listed
		name := parse.QuoteIdent(c.Name)
		list = append(list, name+" "+link.ImportedType(c.Type).String())
		if stream && strings.HasPrefix(c.Type.String(), "timestamp") && (link.Windowed(def) &&
			def.Key[0] == at || len(def.Watermarks) > 0 && def.Watermarks[0].Column == at) {
			watermark = fmt.Sprintf(", WATERMARK FOR %s AS %[1]s", name)
		}
	}
	return "(" + strings.Join(list, ", ") + watermark + ") "
}
