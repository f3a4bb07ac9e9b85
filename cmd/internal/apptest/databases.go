package apptest

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"weir/cmd/internal/project"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// databasesFile lists the private databases in which the tests find the application.
const databasesFile = project.TestsFolder + "/databases.sql"

var installDirective = regexp.MustCompile(`^(?i)install\s*:\s*(.*)$`)

// database is a statement of databasesFile.
type database struct {
	item
	*sql.CreateDatabase
	folder string // with its definitions, relative to the application's
}

func (d *database) orgs() []string { return slices.Concat(d.Members, d.Observers) }

// has reports whether a file of the application belongs to the database.
func (d *database) has(f project.File) bool {
	return d.folder == "." || strings.HasPrefix(f.Path, d.folder+"/")
}

// listsDatabases reports whether a file is databasesFile, and not tests that have its name.
func listsDatabases(f project.File) bool {
	items, _ := scan(f)
	return f.Path == databasesFile && !slices.ContainsFunc(items, func(it item) bool {
		m := matchDirective(it.text)
		return it.comment && m != nil && strings.EqualFold(m[1], "test")
	})
}

func parseDatabases(f project.File) (list []*database, _ *Failure) {
	items, fail := scan(f)
	folder := "."
	for _, it := range items {
		if m := installDirective.FindStringSubmatch(it.text); it.comment && m != nil {
			if folder = path.Clean(m[1]); !filepath.IsLocal(m[1]) {
				return nil, it.errorf("-- install: needs a folder within the application's")
			}
		}
		if it.comment {
			continue
		}
		raws, err := sql.Parse(it.text)
		if err != nil {
			return nil, it.failed(err)
		}
		const only = "this file can have only CREATE DATABASE name MEMBERS 'a, b', and -- install: FOLDER"
		if !it.words(0, "create", "database") {
			return nil, it.errorf(only)
		}
		stmt, err := sql.Bind(raws[0], catalog.New(), sql.Options{})
		if err != nil {
			return nil, it.failed(err)
		}
		d := &database{it, stmt.(*sql.CreateDatabase), folder}
		if list = append(list, d); d.Members == nil {
			return nil, it.errorf(only)
		}
	}
	return list, fail
}

// createDatabases has all organisations accept their databases, so that any folder can link to any.
func (n *network) createDatabases(ctx context.Context, list []*database) error {
	for _, d := range list {
		for _, org := range d.orgs() {
			if err := n.admin(ctx, org, d.text); err != nil {
				return d.failed(err)
			}
		}
	}
	return n.Relay(ctx)
}

// installDatabase installs the folder of a database.
func (n *network) installDatabase(ctx context.Context, dir string, d *database) error {
	dir = filepath.Join(dir, d.folder)
	files, err := project.Read(dir)
	if err != nil {
		return d.failed(err)
	}
	in, err := newInstaller(dir, files, d.orgs(), d.Members)
	if err == nil {
		in.net, err = n.in(ctx, d.Name, d.Members[0])
	}
	if err == nil {
		err = in.runAll(ctx)
	}
	if f, ok := errors.AsType[*Failure](err); ok {
		f.Message = fmt.Sprintf("in database %s: %s", d.Name, f.Message)
	}
	return err
}

// in returns the part of the network that is a database, if a role may use that.
func (n *network) in(ctx context.Context, database, role string) (*network, error) {
	if err := n.Relay(ctx); err != nil {
		return nil, err
	}
	if database == parse.Database {
		return n, nil
	}
	sandbox, err := n.Database(ctx, database, role)
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return nil, &parse.Error{SQLState: e.SQLState, Message: e.Message}
	} else if err != nil {
		return nil, err
	}
	db := n.private[database]
	if db == nil || db.Sandbox != nil && db.Sandbox != sandbox { // or it has been created again
		db = newNetwork(sandbox)
		n.private[database] = db
	}
	db.Sandbox, db.warnings = sandbox, n.warnings
	return db, nil
}
