package gateway

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"weir/client"
	"weir/internal/sqlquote"
)

// Enrolled describes a source's key and the SQL that authorises it in one network.
type Enrolled struct {
	Network string   `json:"network"`
	Key     string   `json:"key"`
	Public  string   `json:"public"`
	New     bool     `json:"new"` // the key has just been created
	SQL     []string `json:"sql"`
}

// Enrol creates the keys that the sources lack, and returns the SQL that the owners of the
// relations must run to authorise them.
func (g *Gateway) Enrol(ctx context.Context) ([]Enrolled, error) {
	out, made := []Enrolled{}, map[string]bool{}
	for _, in := range g.inputs {
		o, err := in.openDryRun(ctx)
		if err != nil {
			return nil, fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		parts, err := findPartitions(ctx, o)
		in.closeSource(o)
		if err != nil {
			return nil, fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		producers := in.producers(parts)
		all := slices.DeleteFunc(append(slices.Clone(in.settings.To), in.settings.Gaps,
			in.settings.Record), func(s string) bool { return s == "" })
		relations := map[string][]string{}
		var networks []string
		for _, to := range all {
			network, relation := g.Settings.Relation(to)
			if relations[network] == nil {
				networks = append(networks, network)
			}
			if !slices.Contains(relations[network], relation) {
				relations[network] = append(relations[network], relation)
			}
		}
		for _, network := range networks {
			e, err := g.enrol(ctx, network, in, producers, relations[network], made)
			if err != nil {
				return nil, fmt.Errorf("source %q: %w", in.settings.Name, err)
			}
			out = append(out, *e)
		}
	}
	return out, nil
}

func (g *Gateway) enrol(
	ctx context.Context, network string, in *input, producers, relations []string,
	made map[string]bool,
) (*Enrolled, error) {
	n := g.Settings.Network[network]
	keys := client.HomeKeys(g.Home)
	if n.Keys != "" {
		keys = client.KeysIn(n.Keys)
	}
	names, err := keys.List()
	if err != nil {
		return nil, err
	}
	e := &Enrolled{Network: network, Key: in.settings.Key}
	var key *client.Key
	if slices.Contains(names, e.Key) {
		key, err = keys.Load(e.Key)
		e.New = made[n.Keys+"/"+e.Key]
	} else {
		key, err = keys.Create(e.Key)
		made[n.Keys+"/"+e.Key], e.New = true, true
	}
	if err != nil {
		return nil, err
	}
	e.Public = key.Public().String()
	e.SQL = append(e.SQL, addKeySQL(n.Role, key, producers))
	for _, s := range []struct{ to, create string }{
		{in.settings.Gaps, gapsStream}, {in.settings.Record, recordStream},
	} {
		if at, relation := g.Settings.Relation(s.to); s.to != "" && at == network {
			e.SQL = append(e.SQL, fmt.Sprintf(s.create, quoteRelation(relation)))
		}
	}
	if in.replicates {
		if !slices.Contains(relations, "*") { // with "*", the source creates and owns the tables
			e.SQL = append(e.SQL, grantTableSQL(n.Role, relations...))
		}
		return e, nil
	}
	for _, r := range relations {
		if g.isTable(ctx, network, r) {
			e.SQL = append(e.SQL, grantTableSQL(n.Role, r))
			continue
		}
		e.SQL = append(e.SQL, grantStreamSQL(n.Role, r, producers))
	}
	return e, nil
}

// addKeySQL returns the statement that allows a key to write as the given producers of a role.
func addKeySQL(role string, key *client.Key, producers []string) string {
	return fmt.Sprintf("CALL add_key(%s, '%s', %s);", sqlquote.Literal(role), key.Public(),
		sqlquote.Literal(strings.Join(producers, ",")))
}

// isTable asks the network whether a relation is a table. If the network does not respond or the
// relation does not exist yet, it is assumed to be a stream.
func (g *Gateway) isTable(ctx context.Context, network, relation string) bool {
	c, err := g.client(network)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	rel, err := c.Relation(ctx, relation)
	return err == nil && rel.Kind == "table"
}

// grantTableSQL returns the statement that allows a role to modify tables. It names no producers,
// because tables have no watermark that would wait for them.
func grantTableSQL(role string, tables ...string) string {
	names := make([]string, len(tables))
	for i, t := range tables {
		names[i] = quoteRelation(t)
	}
	return fmt.Sprintf("GRANT INSERT, UPDATE, DELETE ON %s TO %s;", strings.Join(names, ", "),
		quoteIdent(role))
}

// grantStreamSQL returns the statement that allows producers of a role to write to a stream.
func grantStreamSQL(role, relation string, producers []string) string {
	names := make([]string, len(producers))
	for i, p := range producers {
		names[i] = quoteIdent(p)
	}
	return fmt.Sprintf("GRANT INSERT ON %s TO %s WRITERS (%s);", quoteRelation(relation),
		quoteIdent(role),
		strings.Join(names, ", "))
}

// Definitions of the streams whose columns the gateway determines.
const (
	gapsStream = "CREATE STREAM IF NOT EXISTS %s (source text, since timestamptz, " +
		"until timestamptz, missing bigint, cause text);"
	recordStream = "CREATE STREAM IF NOT EXISTS %s (source text, received timestamptz, " +
		"clock_ok boolean, to_device boolean, client text, bytes bytea);"
)

var plainIdent = regexp.MustCompile(`^[a-z_][a-z0-9_]*$`)

// quoteIdent quotes an SQL identifier if necessary.
func quoteIdent(s string) string {
	if plainIdent.MatchString(s) {
		return s
	}
	return sqlquote.Ident(s)
}

// quoteRelation quotes a relation name, which may be qualified by a schema.
func quoteRelation(relation string) string {
	parts := strings.Split(relation, ".")
	for i := range parts {
		parts[i] = quoteIdent(parts[i])
	}
	return strings.Join(parts, ".")
}

var errNoRelation = errors.New("the source has no target relation, so there are no rows to show")
