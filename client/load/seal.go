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

// Seal specifies a bytea column whose values are encrypted for named readers. The file contains the
// values in clear text.
type Seal struct {
	Column string
	Type   value.Type // the type as which the values are parsed and sealed
	To     []age.Recipient
}

// ParseSeals parses the arguments of --seal. Each is a column definition followed by its readers:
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
			"another type", text, column, column)
	}
	s.Column = column
	if s.Type, err = ParseType(typeName); err != nil {
		return s, err
	}
	s.To, err = sealed.ReadRecipients(to)
	return s, err
}

// ParseType parses an SQL type name, including aliases such as int for integer.
func ParseType(text string) (value.Type, error) {
	return client.ParseType(canonicalType(strings.ToLower(strings.TrimSpace(text))))
}

// canonicalType returns the canonical name of a type, as a node prints it.
func canonicalType(text string) string {
	if elem, ok := strings.CutSuffix(text, "[]"); ok {
		return canonicalType(elem) + "[]"
	}
	name, modifier, modified := strings.Cut(text, "(")
	switch name = strings.TrimSpace(name); name {
	case "int":
		name = "integer"
	case "decimal":
		name = "numeric"
	case "varchar":
		if name = "text"; modified {
			return "character varying(" + modifier
		}
	case "double", "float":
		name = "double precision"
	}
	if kind, ok := value.KindByName(name); ok {
		name = value.Of(kind).String()
	}
	if !modified {
		return name
	}
	if stem, zone, ok := strings.Cut(name, " with"); ok { // timestamp(3) with time zone
		if strings.HasSuffix(modifier, ")") {
			modifier += " with" + zone
		}
		name = stem
	}
	return name + "(" + modifier
}

// sealer encrypts the sealed columns of a load.
type sealer struct {
	job     *Job
	columns []sealedColumn
	place   sealed.Location
	ready   bool // the keys have been published
}

type sealedColumn struct {
	Seal
	at  int // column index in the relation
	key *sealed.Key
}

// newSealer resolves the columns to seal. It also returns the schema of the file, in which those
// columns have their clear-text types.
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
			return nil, nil, fmt.Errorf("column %s is to be sealed twice: list all its readers in one "+
				"--seal, separated by commas", c.Column)
		}
		rel.Columns[at].Type = c.Type.String()
		s.columns = append(s.columns, sealedColumn{Seal: c, at: at})
	}
	if err := s.checkColumns(rel.Columns); err != nil {
		return nil, nil, err
	}
	clear, err := client.NewSchema(&rel)
	return s, clear, err
}

// keyMarks sets the secret for the file fingerprints that the network stores. It refuses a
// producer's first file under a different signing key, because it cannot tell whether that file is
// already loaded. It also refuses clear text from a producer that has sealed values before, because
// publishing it cannot be undone.
func (s *sealer) keyMarks(ctx context.Context, resume *Resume) error {
	if len(s.columns) > 0 {
		secret, err := s.job.Writer.Key.Secret(ctx)
		if err != nil {
			return err
		}
		resume.Secret, resume.Label = sealed.MarkSecret(secret)
	}
	before := false
	for _, p := range resume.Positions {
		if resume.Label != "" && strings.HasSuffix(p.Source, resume.Label) {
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
	case resume.New || resume.Again || resume.FromLine > 0:
		return nil
	}
	return fmt.Errorf("producer %s has loaded sealed files with another signing key, so it is "+
		"unknown whether this file is already loaded: use --new to load all of it, or --from-line N to "+
		"start at line N", writer)
}

// seal returns the file's columns with the sealed ones encrypted.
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
		s.place.Column = uint16(c.at) + rel.Columns[c.at].HiddenBefore
		if cols[c.at], err = c.key.SealColumn(s.place, cols[c.at]); err != nil {
			return nil, fmt.Errorf("column %s: %w", c.Column, err)
		}
	}
	return cols, nil
}

// publish obtains the current month's keys, and stores the envelopes of new keys in the key table
// before any value is sealed with them.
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
	copy(s.place.Genesis[:], st.Origin())
	t := keyTable{s.job.Client, signer, w.Role, sealed.TableOf(w.Relation)}
	for i := range s.columns {
		c := &s.columns[i]
		key, err := sealed.HomeKeyring(s.job.Home).Key(sealed.Use{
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

// keyTable is the table of key envelopes.
type keyTable struct {
	client *client.Client
	signer *client.Signer
	role   string
	name   string // quoted for SQL
}

// maxPublishAttempts limits how often a key is looked up in the table. The node that is queried may
// lag behind the one that accepted the insert.
const maxPublishAttempts = 5

// publish inserts a key's envelope unless it exists, and checks that the stored envelope is the
// right one. With a different envelope under its ID, values sealed with the key could never be
// opened.
func (t keyTable) publish(ctx context.Context, key sealed.Published) error {
	id, envelope := key.ID(), fmt.Sprintf(`\x%x`, key.Envelope)
	for range maxPublishAttempts {
		stored, err := t.client.Query(ctx, fmt.Sprintf(`SELECT envelope FROM %s WHERE key_id = '\x%s'`,
			t.name, id))
		var apiErr *api.Error
		switch {
		case errors.As(err, &apiErr) && apiErr.SQLState == "42P01":
			err = t.run(ctx, "CREATE TABLE IF NOT EXISTS "+t.name+" ("+sealed.Columns+")")
		case err == nil && len(stored.Rows) > 0:
			if found := stored.Rows[0][0]; found != nil && *found == envelope {
				return nil
			}
			return fmt.Errorf("%s has a different envelope for this key: remove %s, and run "+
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
	return fmt.Errorf("the key is not visible in %s yet: run this command again", t.name)
}

// run executes a statement. If the role lacks a privilege, the error explains how to obtain it.
func (t keyTable) run(ctx context.Context, statement string) error {
	_, err := t.signer.Exec(ctx, statement)
	if apiErr := (*api.Error)(nil); errors.As(err, &apiErr) && apiErr.SQLState == "42501" {
		return fmt.Errorf("role %s may not write to the table of keys: ask a role that can create "+
			"tables to run CREATE TABLE IF NOT EXISTS %s (%s), then GRANT INSERT ON %s TO %s (%w)",
			t.role, t.name, sealed.Columns, t.name, t.role, err)
	}
	return err
}
