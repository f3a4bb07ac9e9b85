package apptest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/cmd/internal/project"
	"weir/internal/sqlquote"
	"weir/node"
	"weir/stream/sql/parse"
)

// epoch is the time at which the definitions are installed. The clock cannot go back, so it
// precedes the times that tests are likely to use.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// installer runs the definitions of an application, whatever their order.
type installer struct {
	*layout
	net     *network
	pending []*definition
	owners  map[object]string // the collectives to which objects have been handed over
}

// install returns a network with the definitions, and the role that runs tests by default.
func install(ctx context.Context, dir string, databases []*database) (
	_ *network, role string, _ error,
) {
	files, err := project.Read(dir)
	if err != nil {
		return nil, "", err
	}
	var orgs []string
	for _, d := range databases {
		files, orgs = slices.DeleteFunc(files, d.has), append(orgs, d.orgs()...)
	}
	in, err := newInstaller(dir, files, slices.Compact(slices.Sorted(slices.Values(orgs))), nil)
	if err != nil {
		return nil, "", err
	}
	sandbox, err := node.NewSandbox(in.orgs, epoch)
	if err != nil {
		return nil, "", err
	}
	in.net = newNetwork(sandbox)
	if err = in.net.createDatabases(ctx, databases); err == nil {
		err = in.runAll(ctx)
	}
	for i := 0; i < len(databases) && err == nil; i++ {
		err = in.net.installDatabase(ctx, dir, databases[i])
	}
	if err != nil {
		in.net.close()
		return nil, "", err
	}
	if databases != nil {
		return in.net, databases[0].Members[0], nil
	}
	return in.net, in.orgs[0], nil
}

// newInstaller reads the files of a folder. members is nil for the shared database.
func newInstaller(dir string, files []project.File, orgs, members []string) (*installer, error) {
	in := &installer{owners: map[object]string{}}
	for _, f := range files {
		if f.Path == project.RenamesFile {
			continue
		}
		text, line := project.WithMembers(f.Text, members)
		if f = (project.File{Path: filepath.Join(dir, f.Path), Text: text}); line > 0 && members == nil {
			fail := place{f.Path, line}.errorf("%s needs a private database", project.MembersVariable)
			fail.Hint = "Write CREATE DATABASE pair MEMBERS 'a, b' into " + databasesFile + "."
			return nil, fail
		}
		items, fail := scan(f)
		for i := 0; i < len(items) && fail == nil; i++ {
			if !items[i].comment {
				var d *definition
				d, fail = parseDefinition(items[i])
				in.pending = append(in.pending, d)
			}
		}
		if fail != nil {
			return nil, fail
		}
	}
	in.layout = newLayout(in.pending, orgs, members != nil)
	in.pending = slices.DeleteFunc(in.pending, func(d *definition) bool {
		_, created := in.schemas[d.about.schema]
		return d.words(0, "create", "schema") && !created // the network has it already
	})
	return in, nil
}

// runAll repeats the statements that fail until none of them succeeds. Scripts come last, because
// an organisation can no longer change an object once a joint one depends on it.
func (in *installer) runAll(ctx context.Context) error {
	for _, role := range in.implied {
		if org, _ := in.net.Role(role); org != "" { // a private database has the network's roles
			continue
		}
		err := in.net.admin(ctx, in.parent[role], "CREATE ROLE "+sqlquote.Ident(role))
		if err == nil && slices.Contains(slices.Collect(maps.Values(in.schemas)), role) {
			err = in.net.admin(ctx, in.parent[role],
				"ALTER ROLE "+sqlquote.Ident(role)+" SET may_create = on")
		}
		if err != nil {
			return fmt.Errorf("create role %q, which the definitions name: %w", role, err)
		}
	}
	for len(in.pending) > 0 {
		if !in.pass(ctx, false) && !in.pass(ctx, true) {
			return cmp.Or(context.Cause(ctx), in.firstCause())
		}
	}
	*in.net.warnings, in.net.settings = nil, nil
	return nil
}

// pass tries either the statements of collectives or the others, and reports whether any succeeded.
func (in *installer) pass(ctx context.Context, scripts bool) (progress bool) {
	for _, d := range slices.Clone(in.pending) {
		role := in.actor(d)
		if in.isCollective(role) != scripts || in.mustWait(d) {
			continue
		}
		if org, _ := in.net.Role(role); org == "" { // its CREATE ROLE has failed
			continue
		}
		if d.err = in.run(ctx, role, d); d.err != nil {
			continue
		}
		if in.isParty(d.newOwner) {
			in.owners[d.about] = d.newOwner
		}
		in.pending = slices.DeleteFunc(in.pending, func(p *definition) bool { return p == d })
		progress = true
	}
	return progress
}

// run runs a definition. Its own schema comes first in the search path, as it does in a script.
func (in *installer) run(ctx context.Context, role string, d *definition) error {
	if !in.isCollective(role) && d.about.name != "" {
		set := "SET search_path = " + sqlquote.Ident(d.about.schema) + `, "$user", public`
		if _, err := in.net.query(ctx, role, set); err != nil {
			return err
		}
	}
	_, err := in.net.run(ctx, role, &d.item)
	return err
}

func (in *installer) isCollective(role string) bool {
	return role == networkRole || slices.Contains(in.joint, role)
}

// actor returns the role that runs a statement.
func (in *installer) actor(d *definition) string {
	if d.words(0, "create", "server") { // only the owner of a server can link to it
		for _, link := range in.pending {
			if at := link.find("from", "network"); at >= 0 && slices.ContainsFunc(link.tokens[at+2:],
				func(t parse.Token) bool { return t.Text == d.tokens[2].Text }) {
				return in.actor(link)
			}
		}
	}
	switch {
	case slices.Contains(in.joint, d.newOwner):
		return d.newOwner
	case d.creates() && slices.Contains(in.implied, in.schemas[d.about.schema]):
		return in.schemas[d.about.schema] // a sub-role owns the schema, and so the object
	case d.about != object{}:
		return cmp.Or(in.owners[d.about], in.owner(d.about.schema))
	case d.words(0, "alter", "role") && d.words(3, "joint"):
		return d.tokens[2].Text
	}
	for _, t := range d.tokens[1:] { // the first role that it names
		if org := in.parent[t.Text]; org != "" {
			return org
		}
	}
	return in.orgs[0]
}

// mustWait reports whether d is a GRANT or REVOKE that would have another effect later: after an
// earlier one, after a handover, which revokes privileges, or once its schema has all its objects.
func (in *installer) mustWait(d *definition) bool {
	onPrivileges := func(d *definition) bool { return d.words(0, "grant") || d.words(0, "revoke") }
	if !onPrivileges(d) {
		return false
	}
	all, earlier := d.find("in", "schema") >= 0, true
	for _, p := range in.pending {
		earlier = earlier && p != d
		covered := p.about == d.about || all && p.about.schema == d.about.schema
		if covered && (earlier && onPrivileges(p) || in.isCollective(p.newOwner) || p.creates()) {
			return true
		}
	}
	return false
}

// missingObject has the SQLSTATEs of a statement that may only suffer from the failure of another.
var missingObject = []string{"42P01", "42704", "42883", "3F000", "42703"}

// firstCause returns the error of the failed statement that most likely causes the others: one that
// lacks no object, or else one that names nothing which another failed statement creates.
func (in *installer) firstCause() error {
	failed := slices.DeleteFunc(slices.Clone(in.pending), func(d *definition) bool {
		return d.err == nil
	})
	rank := func(d *definition) int {
		e, ok := errors.AsType[*parse.Error](d.err)
		if !ok || !slices.Contains(missingObject, e.SQLState) {
			return 0
		}
		for _, other := range failed {
			if other != d && other.creates() && strings.Contains(d.err.Error(), other.about.name+`"`) {
				return 2
			}
		}
		return 1
	}
	if len(failed) == 0 {
		return in.pending[0].errorf("role %q does not exist", in.actor(in.pending[0]))
	}
	d := slices.MinFunc(failed, func(a, b *definition) int { return rank(a) - rank(b) })
	return d.failed(d.err)
}
