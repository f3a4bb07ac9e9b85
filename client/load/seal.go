package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"weir/client"
	"weir/client/api"
	"weir/client/sealed"
	"weir/stream/value"
)

// Seal is a bytea column whose values only some readers can open. The file has them in clear text.
type Seal struct {
	Column string
	Type   value.Type // as which the values are read from the file, and sealed
	To     []age.Recipient
}

// ParseSeals reads columns as a stream declares them, with their readers behind them:
//
//	price numeric(12,2)=age1...,readers.txt
func ParseSeals(texts []string) (list []Seal, err error) {
	for _, text := range texts {
		s, err := parseSeal(text)
		if err != nil {
			return nil, fmt.Errorf("--seal: %w", err)
		}
		list = append(list, s)
	}
	return list, nil
}

func parseSeal(text string) (s Seal, err error) {
	left, to, ok := strings.Cut(text, "=")
	column, typeName, typed := strings.Cut(strings.TrimSpace(left), " ")
	switch {
	case !ok || column == "" || to == "":
		return s, fmt.Errorf("%q does not name a column and its readers, as in "+
			"'price numeric(12,2)=age1...'", text)
	case !typed:
		return s, fmt.Errorf("%q does not say what type the values of %s are: use '%s text=...' or "+
			"another type in its place", text, column, column)
	}
	s.Column = column
	if s.Type, err = ParseType(typeName); err != nil {
		return s, err
	}
	s.To, err = sealed.ReadRecipients(to)
	return s, err
}

// ParseType reads the name of a type as people write it in SQL: int as well as integer.
func ParseType(text string) (value.Type, error) {
	return client.ParseType(printedType(strings.ToLower(strings.TrimSpace(text))))
}

// printedType is the name that a network prints for a type.
func printedType(text string) string {
	if elem, ok := strings.CutSuffix(text, "[]"); ok {
		return printedType(elem) + "[]"
	}
	name, modifier, modified := strings.Cut(text, "(")
	switch name = strings.TrimSpace(name); name {
	case "int":
		name = "integer"
	case "decimal":
		name = "numeric"
	case "varchar":
		name = "text"
	}
	if kind, ok := value.KindByName(name); ok {
		name = value.Of(kind).String()
	}
	if modified {
		name += "(" + modifier
	}
	return name
}

// sealer seals columns of a load.
type sealer struct {
	job     *Job
	columns []sealedColumn
	place   sealed.Place
	ready   bool // readers can find the keys
}

type sealedColumn struct {
	Seal
	at  int // in the relation
	key *sealed.Key
}

// newSealer finds the columns, and returns the schema that the file has.
func (j *Job) newSealer(schema *client.Schema) (*sealer, *client.Schema, error) {
	rel := *schema.Relation
	rel.Columns = slices.Clone(rel.Columns)
	s := &sealer{job: j}
	for _, c := range j.Seal {
		at := schema.Column(c.Column)
		switch {
		case at < 0:
			return nil, nil, fmt.Errorf("%s has no column %s to seal", rel.Name, c.Column)
		case schema.Types[at].Kind != value.Bytea:
			return nil, nil, fmt.Errorf("sealed values need a column of type bytea, and %s of %s is %s",
				c.Column, rel.Name, schema.Types[at])
		case slices.ContainsFunc(s.columns, func(o sealedColumn) bool { return o.at == at }):
			return nil, nil, fmt.Errorf("column %s is to be sealed twice: name all its readers at once, "+
				"with commas between them", c.Column)
		}
		rel.Columns[at].Type = c.Type.String()
		s.columns = append(s.columns, sealedColumn{Seal: c, at: at})
	}
	clear, err := client.NewSchema(&rel)
	return s, clear, err
}

// marks keys what the network keeps of the file's text. It refuses the first file under another
// signing key, because it cannot be told whether that one is in already, and clear text from a
// producer who has sealed before, because nobody can take it back.
func (s *sealer) marks(of *Resume) error {
	if len(s.columns) > 0 {
		of.Secret, of.Label = sealed.MarkSecret(s.job.Writer.Key.Private.Seed())
	}
	before := false
	for _, p := range of.Places {
		if of.Label != "" && strings.HasSuffix(p.Source, of.Label) {
			return nil
		}
		before = before || strings.HasPrefix(p.Source, "file:") && strings.Contains(p.Source, "/")
	}
	writer := s.job.Writer.Writer
	switch {
	case !before:
		return nil
	case len(s.columns) == 0:
		return fmt.Errorf("producer %s has sealed values of this stream before: use --seal again, or "+
			"another --writer to send all in clear text", writer)
	case of.New || of.Again || of.FromLine > 0:
		return nil
	}
	return fmt.Errorf("producer %s has loaded sealed files with another signing key, so it is "+
		"unknown whether this file is in already: use --new to load all of it, or --from-line N to "+
		"start at line N", writer)
}

// seal makes the relation's columns of those of the file.
func (s *sealer) seal(ctx context.Context, rel *api.Relation, cols []*value.Vec) (
	[]*value.Vec, error,
) {
	if len(s.columns) == 0 {
		return cols, nil
	}
	if !s.ready {
		s.place.Relation = rel.ID
		if err := s.publish(ctx); err != nil {
			return nil, err
		}
		s.ready = true
	}
	cols = slices.Clone(cols)
	for _, c := range s.columns {
		var err error
		s.place.Column = uint16(c.at)
		if cols[c.at], err = c.key.SealColumn(s.place, cols[c.at]); err != nil {
			return nil, fmt.Errorf("column %s: %w", c.Column, err)
		}
	}
	return cols, nil
}

// publish takes the keys of the month, and puts the envelopes of new ones into the table before any
// cell needs them.
func (s *sealer) publish(ctx context.Context) error {
	w := s.job.Writer
	signer, err := s.job.Client.NewSigner(ctx, w.Key, w.Role)
	if err != nil {
		return err
	}
	st, err := s.job.Client.Status(ctx)
	if err != nil {
		return err
	}
	copy(s.place.Genesis[:], st.GenesisHash)
	t := keyTable{s.job.Client, signer, w.Role, sealed.TableOf(w.Relation)}
	for i := range s.columns {
		c := &s.columns[i]
		key, err := sealed.HomeKeep(s.job.Home).Key(sealed.Use{
			Genesis: s.place.Genesis, Role: w.Role, Writer: w.Writer, To: c.To,
		}, time.Now())
		if err != nil {
			return err
		}
		if err := t.publish(ctx, key); err != nil {
			return fmt.Errorf("publish the key of %s: %w", c.Column, err)
		}
		c.key = key.Key
	}
	return nil
}

// keyTable is the table of envelopes.
type keyTable struct {
	client *client.Client
	signer *client.Signer
	role   string
	name   string // as SQL has it
}

// maxPublished is how often a key is looked for in the table: a node may be behind the one that has
// taken it.
const maxPublished = 5

// publish puts a key into the table, if it is not there, and sees to it that readers find the right
// envelope: with another one under its name nobody could ever open what the key seals.
func (t keyTable) publish(ctx context.Context, key sealed.Published) error {
	id, envelope := key.ID(), fmt.Sprintf(`\x%x`, key.Envelope)
	for range maxPublished {
		there, err := t.client.Query(ctx, fmt.Sprintf(`SELECT envelope FROM %s WHERE key_id = '\x%s'`,
			t.name, id))
		var no *api.Error
		switch {
		case errors.As(err, &no) && no.SQLState == "42P01":
			err = t.run(ctx, "CREATE TABLE IF NOT EXISTS "+t.name+" ("+sealed.Columns+")")
		case err == nil && len(there.Rows) > 0:
			if found := there.Rows[0][0]; found != nil && *found == envelope {
				return nil
			}
			return fmt.Errorf("somebody has put something else in its place into %s: remove %s, and run "+
				"this command again with a new key", t.name, key.File)
		}
		if err != nil {
			return err
		}
		err = t.run(ctx, fmt.Sprintf(`INSERT INTO %s (key_id, envelope) VALUES ('\x%s', '%s') `+
			"ON CONFLICT DO NOTHING", t.name, id, envelope))
		if err != nil {
			return err
		}
	}
	return fmt.Errorf("%s does not show it: run this command again", t.name)
}

// run runs a statement, and says who can help if the role may not.
func (t keyTable) run(ctx context.Context, statement string) error {
	_, err := t.signer.Exec(ctx, statement)
	if no := (*api.Error)(nil); errors.As(err, &no) && no.SQLState == "42501" {
		return fmt.Errorf("role %s may not write to the table of keys: let somebody who may create "+
			"tables run CREATE TABLE IF NOT EXISTS %s (%s), and its owner GRANT INSERT ON %s TO %s (%w)",
			t.role, t.name, sealed.Columns, t.name, t.role, err)
	}
	return err
}
