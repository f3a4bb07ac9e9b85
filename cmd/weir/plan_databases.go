package main

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/project"
	"weir/internal/sqlquote"
	"weir/internal/term"
)

// This file takes one folder to many private databases.

// patternAnnotation marks a command whose --database can be a pattern.
const patternAnnotation = "database pattern"

func acceptPattern(cmd *cobra.Command) {
	cmd.Annotations = map[string]string{patternAnnotation: "yes"}
	cmd.Flags().Lookup("database").Usage = "`name` of a private database, or a pattern such as " +
		"'roaming_*' (default: $" + cli.DatabaseVariable + ", else the shared one)"
}

// takePattern moves a pattern out of --database. The command then begins in the shared database,
// which lists the others.
func (sh *shell) takePattern(cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup("database")
	if cmd.Annotations[patternAnnotation] == "" || !strings.ContainsAny(flag.Value.String(), "*?[") {
		return nil
	}
	sh.databasePattern = flag.Value.String()
	if _, err := path.Match(sh.databasePattern, ""); err != nil {
		return usagef("--database %s: %v", sh.databasePattern, err)
	}
	return flag.Value.Set(client.SharedDatabase)
}

// databaseReport is the output for a pattern, and the file of weir plan --out.
type databaseReport struct {
	Databases []*databaseOutcome `json:"databases"`
	Failed    int                `json:"failed"`
}

// databaseOutcome has one of Plan, Applied and Error, or after a partial success the last two.
type databaseOutcome struct {
	Database string     `json:"database"`
	Plan     *api.Plan  `json:"plan,omitempty"`
	Applied  *applied   `json:"applied,omitempty"`
	Error    *api.Error `json:"error,omitempty"`
}

func (r *databaseReport) planOf(database string) *api.Plan {
	for _, o := range r.Databases {
		if o != nil && o.Database == database {
			return o.Plan
		}
	}
	return nil
}

func (o *databaseOutcome) summary() string {
	switch {
	case o.Error != nil:
		return "FAILED: " + o.Error.Message
	case o.Plan != nil && !settled(o.Plan):
		return "differs: " + cli.Count(len(o.Plan.Statements), "statement")
	case o.Applied != nil && o.Applied.Proposal != 0:
		return fmt.Sprintf("waits for proposal %d", o.Applied.Proposal)
	case o.Applied != nil && len(o.Applied.Statements) > 0:
		return "applied " + cli.Count(len(o.Applied.Statements), "statement")
	}
	return "no difference"
}

// matchingDatabases leaves out offers, with which any organisation could make a command fail, and
// the databases that the caller only observes.
func (sh *shell) matchingDatabases(ctx context.Context, nodes []string) (names []string, _ error) {
	c, err := sh.connect(nodes...)
	if err != nil {
		return nil, cli.Usage(err)
	}
	defer c.Close()
	res, err := c.Query(ctx,
		"SELECT database FROM weir_databases WHERE own AND NOT observer AND epoch > 0 ORDER BY 1")
	if err != nil {
		return nil, err
	}
	for _, row := range res.Rows {
		if matches, _ := path.Match(sh.databasePattern, *row[0]); matches {
			names = append(names, *row[0])
		}
	}
	if names == nil {
		return nil, fmt.Errorf("your organisation is a member of no database that matches %q, or "+
			"this node is not one of its own: see weir_databases", sh.databasePattern)
	}
	return names, nil
}

// eachDatabase calls do with the URLs of each database that matches the pattern, also after one
// has failed.
func (sh *shell) eachDatabase(
	ctx context.Context, nodes []string, do func(o *databaseOutcome, urls []string) error,
) (*databaseReport, error) {
	names, err := sh.matchingDatabases(ctx, nodes)
	if err != nil {
		return nil, err
	}
	r := &databaseReport{}
	for _, name := range names {
		o, urls := &databaseOutcome{Database: name}, make([]string, len(nodes))
		for i, node := range nodes {
			if urls[i], err = client.DatabaseURL(node, name); err != nil {
				return nil, err
			}
		}
		if !sh.json() {
			fmt.Fprintf(sh.out, "-- database %s\n", name)
		}
		if err := do(o, urls); err != nil {
			if o.Error, _ = errors.AsType[*api.Error](err); o.Error == nil {
				o.Error = &api.Error{Message: err.Error()}
			}
			r.Failed++
		}
		if r.Databases = append(r.Databases, o); !sh.json() {
			if o.Error != nil {
				printLines(sh.out, "-- ", strings.TrimSpace("ERROR: "+o.Error.Message+"\n"+o.Error.Hint))
			}
			fmt.Fprintln(sh.out)
		}
	}
	return r, nil
}

// printReport ends a command for a pattern. A failure takes precedence over a difference.
func (sh *shell) printReport(r *databaseReport) error {
	err := sh.print(r, func() {
		for _, o := range r.Databases {
			fmt.Fprintf(sh.out, "-- %s: %s\n", o.Database, term.Printable(o.summary()))
		}
		fmt.Fprintf(sh.out, "-- %s, %d failed\n", cli.Count(len(r.Databases), "database"), r.Failed)
	})
	differ := func(o *databaseOutcome) bool { return o.Plan != nil && !settled(o.Plan) }
	switch {
	case err == nil && r.Failed > 0:
		return cli.Silent(errors.New("some databases have failed"))
	case err == nil && slices.ContainsFunc(r.Databases, differ):
		return cli.Silent(differs{errors.New("some databases differ from the folder")})
	}
	return err
}

// withMembers returns an application with the members of the client's database in its files.
func withMembers(ctx context.Context, c *client.Client, a api.Application) (
	api.Application, error,
) {
	var members []string
	a.Files = slices.Clone(a.Files)
	for i, f := range a.Files {
		if _, line := project.WithMembers(f.Text, nil); line == 0 {
			continue
		} else if c.Database() == "" {
			return a, usagef("%s:%d: %s needs a private database: add --database", f.Path, line,
				project.MembersVariable)
		}
		if members == nil {
			res, err := c.Query(ctx, "SELECT org FROM weir_databases WHERE NOT observer AND database = "+
				sqlquote.Literal(c.Database())+" ORDER BY 1")
			if err != nil {
				return a, err
			}
			for _, row := range res.Rows {
				members = append(members, *row[0])
			}
		}
		a.Files[i].Text, _ = project.WithMembers(f.Text, members)
	}
	return a, nil
}
