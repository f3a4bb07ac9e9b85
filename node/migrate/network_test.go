package migrate_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/nodetest"
)

// network is a real node, with a session and a client of its HTTP API.
type network struct {
	*testing.T
	node   *nodetest.Network
	conn   *pgx.Conn
	client *client.Client
	// approve runs a script of a joint role. It is nil unless plans need that.
	approve func(role, script string)
}

// start returns a network in which weir has the sub-role alice.
func start(t *testing.T, found ...func(*auth.Genesis)) *network {
	key := must(client.GenerateKey("admin"))(t)
	n := connect(t, nodetest.StartWithTokens(t, append(found, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
	})...))
	admin := must(n.client.NewSigner(t.Context(), key, "weir"))(t)
	n.client = n.as("weir")
	must(admin.Exec(t.Context(), "CREATE ROLE alice"))(t)
	return n
}

func connect(t *testing.T, node *nodetest.Network) *network {
	n := &network{T: t, node: node}
	n.conn = must(pgx.Connect(t.Context(), node.DSN("weir")))(t)
	n.client = must(client.New(node.URL()))(t)
	t.Cleanup(func() {
		n.client.Close()
		_ = n.conn.Close(context.Background())
	})
	return n
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// in returns the network for a subtest.
func (n *network) in(t *testing.T) *network {
	return &network{T: t, node: n.node, conn: n.conn, client: n.client}
}

// exec runs statements as one transaction, and waits for the views.
func (n *network) exec(text string) {
	n.Helper()
	if _, err := n.conn.Exec(n.Context(), text); err != nil {
		n.Fatalf("%s\n%v", text, err)
	}
	const unsettled = "SELECT 1 FROM weir_views WHERE state = 'backfilling' OR next IS NOT NULL"
	for len(n.query(unsettled).Rows) > 0 {
		time.Sleep(10 * time.Millisecond)
	}
}

func (n *network) query(text string) *api.Result {
	n.Helper()
	return must(n.client.Query(n.Context(), text))(n.T)
}

// gives checks the sorted rows of a query.
func (n *network) gives(text string, want ...string) {
	n.Helper()
	if got := lines(n.query(text).Rows); !slices.Equal(got, want) {
		n.Errorf("%s gives %q, not %q", text, got, want)
	}
}

// expire removes all rows of a stream, so that its views have the only copy of their totals.
func (n *network) expire(stream string) {
	n.exec("ALTER STREAM " + stream + " SET (retention = '1 microsecond')")
	n.exec("ALTER STREAM " + stream + " RESET (retention)")
	n.gives("SELECT count(*) FROM "+stream, "0")
}

func line(row []*string) string {
	var cells []string
	for _, v := range row {
		if cells = append(cells, "NULL"); v != nil {
			cells[len(cells)-1] = *v
		}
	}
	return strings.Join(cells, "|")
}

func lines(rows [][]*string) (out []string) {
	for _, row := range rows {
		out = append(out, line(row))
	}
	slices.Sort(out)
	return out
}

func application(texts ...string) (a api.Application) {
	for i, text := range texts {
		a.Files = append(a.Files, api.SourceFile{Path: fmt.Sprintf("%d.sql", i), Text: text})
	}
	return a
}

func (n *network) plan(a api.Application) *api.Plan {
	n.Helper()
	return must(n.client.Plan(n.Context(), a))(n.T)
}

// apply runs plans until one is empty, and returns their statements.
func (n *network) apply(a api.Application) (all []api.PlannedStatement) {
	n.Helper()
	for range 5 {
		p := n.plan(a)
		if len(p.Statements) == 0 {
			return all
		}
		var text string
		for _, s := range p.Statements {
			if !s.Deferred {
				text, all = text+s.SQL+";\n", append(all, s)
			}
		}
		if len(p.Approvals) > 0 {
			n.approve(p.Role, text)
		} else {
			n.exec(text)
		}
		if next := n.plan(a); next.From != p.Next && p.Next != p.From || len(next.Statements) > 0 &&
			!p.Statements[len(p.Statements)-1].Deferred {
			n.Fatalf("the plan\n%sleaves %+v", text, next.Statements)
		}
	}
	n.Fatalf("the plans do not end: %+v", all)
	return nil
}

func refused(t *testing.T, err error, state, part string) {
	t.Helper()
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != state ||
		!strings.Contains(e.Message+e.Hint, part) {
		t.Errorf("got %v, not %s with %q", err, state, part)
	}
}
