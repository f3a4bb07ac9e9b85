package nodetest_test

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client/api"
	"weir/client/changes"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/protocol"
)

const (
	owedWarning  = `materialized view "owed" has left out 1 row that failed. See "owed_errors".`
	totalWarning = `materialized view "total" reads "owed", which has left out 1 row that failed. ` +
		`See "owed_errors".`
	createInvoices = "CREATE TABLE invoice (id int PRIMARY KEY, amount text)"
	owedQuery      = "SELECT id, amount::numeric AS eur FROM invoice"
	createLaxOwed  = "CREATE MATERIALIZED VIEW owed WITH (on_error = 'warn') AS " + owedQuery
	createTotal    = "CREATE MATERIALIZED VIEW total AS SELECT sum(eur) AS eur FROM owed"
)

// height returns the height of the newest block.
func (n *viewNet) height() int64 {
	n.t.Helper()
	res, err := n.web.Query(n.t.Context(), "SELECT 1")
	if err != nil {
		n.t.Fatal(err)
	}
	return res.Height
}

// feedWarnings follows a relation over HTTP from a snapshot to the newest block, and returns the
// warnings.
func (n *viewNet) feedWarnings(relation string, from int64) (warnings []string, err error) {
	feed := changes.Feed{
		Relation: relation, From: changes.Position{Height: from, Snapshot: true}, UpTo: n.height(),
	}
	err = changes.Follow(n.t.Context(), n.web, feed, func(e *api.Changes) error {
		warnings = append(warnings, e.Warnings...)
		return nil
	})
	return warnings, err
}

func TestFailedRowsWarnEveryReader(t *testing.T) {
	for _, version := range []uint32{protocol.First, 2, 3, protocol.Newest} {
		t.Run(strconv.Itoa(int(version)), func(t *testing.T) {
			n := startViewNet(t, version)
			n.write(createInvoices, "INSERT INTO invoice VALUES (1, '10'), (2, '1,5')",
				"CREATE TABLE bill (eur numeric PRIMARY KEY)", "CREATE STREAM sent (eur numeric)")
			if n.old != nil {
				n.write("CREATE MATERIALIZED VIEW owed AS "+owedQuery, createTotal)
			} else {
				n.warns(createLaxOwed, owedWarning)
				n.warns(createTotal, totalWarning)
			}
			broken := n.height()
			n.warns("SELECT eur FROM owed WHERE id = 1", owedWarning)
			n.warns("TABLE total", totalWarning)
			n.warns("TABLE owed_errors")
			if n.old == nil {
				n.warns("INSERT INTO bill TABLE total", totalWarning)
				n.warns("INSERT INTO sent TABLE total", totalWarning)
				n.warns("DELETE FROM bill WHERE eur IN (TABLE total)", totalWarning)
				n.run("CREATE VIEW plain AS TABLE total")
				n.warns("COPY (TABLE plain) TO STDOUT", totalWarning)
				n.warns("CREATE TABLE copied AS TABLE plain", totalWarning)
				n.warns("BEGIN; INSERT INTO bill TABLE plain; COMMIT", totalWarning)
				n.warns("BEGIN; CREATE TABLE fresh (a int); SELECT FROM fresh, total; COMMIT", totalWarning)
				n.warns("BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE total; COMMIT", totalWarning)
			}
			want := []string{totalWarning}
			if res, err := n.web.Query(t.Context(), "TABLE total"); err != nil ||
				!slices.Equal(res.Notices, want) {
				t.Errorf("HTTP: %v, %v", res, err)
			}
			if v, _ := n.proven("TABLE total"); v.Errors != 1 || !slices.Equal(v.Warnings, want) {
				t.Errorf("proof: %d errors, %q", v.Errors, v.Warnings)
			}

			n.write("INSERT INTO invoice VALUES (3, 'x'), (4, '1')", "UPDATE invoice SET amount = '2'")
			n.warns("TABLE total")
			n.warns(fmt.Sprint("TABLE total AS OF HEIGHT ", broken), totalWarning)
			want = append(want, strings.Replace(totalWarning, "1 row", "2 rows", 1))
			n.warns(fmt.Sprintf("SUBSCRIBE total AS OF HEIGHT %d UP TO HEIGHT %d", broken, n.height()),
				want...)
			if got, err := n.feedWarnings("total", broken); err != nil || !slices.Equal(got, want) {
				t.Errorf("feed: %q, %v", got, err)
			}
		})
	}
}

func TestProofCannotHideFailedRows(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run(createInvoices, "INSERT INTO invoice VALUES (1, '10'), (2, '1,5')",
		createLaxOwed, createTotal, "CREATE MATERIALIZED VIEW top AS TABLE total")
	_, file := n.proven("TABLE top")
	for _, kept := range [][2]int{{0, 0}, {0, 1}, {1, 2}} {
		e, err := verify.Decode(file)
		if err != nil {
			t.Fatal(err)
		}
		e.Below = e.Below[kept[0]:kept[1]]
		cut, err := verify.Build(e)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := verdict.VerifyWithRoot(cut, n.Root(t), verify.Options{}); err == nil {
			t.Errorf("a proof with only the views %v below was accepted", kept)
		}
	}
}

func TestOnErrorFailRefusesReads(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run(createInvoices, "INSERT INTO invoice VALUES (1, '10')", "CREATE TABLE bill (eur numeric)",
		createLaxOwed,
		"CREATE MATERIALIZED VIEW total WITH (on_error = 'fail') AS SELECT sum(eur) AS eur FROM owed",
		"CREATE MATERIALIZED VIEW top AS TABLE total", "CREATE VIEW plain AS TABLE top")
	n.expect("SELECT reloptions FROM pg_class WHERE relname = 'total'", "{on_error=fail}")
	n.expect("TABLE plain", "10")
	whole := n.height()
	n.run("INSERT INTO invoice VALUES (2, '1,5')")
	for _, text := range []string{
		"TABLE total", "TABLE plain", "SELECT FROM owed, top", "INSERT INTO bill TABLE plain",
		"CREATE TABLE copied AS TABLE top", "SUBSCRIBE top",
	} {
		n.refuses(text, "22000", `See "owed_errors". "total" has on_error = 'fail'.`)
	}
	n.warns("TABLE owed", owedWarning)
	_, proving := n.web.ProveRanges(t.Context(), "TABLE top")
	_, following := n.feedWarnings("top", whole)
	for _, err := range []error{proving, following} {
		if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "22000" {
			t.Errorf("over HTTP: %v", err)
		}
	}
	n.run("ALTER MATERIALIZED VIEW total RESET (on_error)")
	n.warns("TABLE total", totalWarning)
	n.run("ALTER MATERIALIZED VIEW owed SET (on_error = fail)")
	n.refuses("TABLE total", "22000", `"owed" has on_error`)
	n.refuses("ALTER MATERIALIZED VIEW owed SET (on_error = 'ignore')", "22023", "'warn' or 'fail'")
	n.run("UPDATE invoice SET amount = '1.5' WHERE id = 2")
	n.expect("TABLE plain", "11.5")
	restored := n.restored()
	restored.run("INSERT INTO invoice VALUES (3, 'x')")
	restored.refuses("TABLE plain", "22000", `"owed" has on_error`)
}

func TestFailedRowsAreRefusedByDefault(t *testing.T) {
	n := startViewNet(t, protocol.Newest, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "reader", Gateways: []string{auth.AnyWriter}})
	})
	const query = " AS SELECT customer, sum(%s) AS eur FROM invoice GROUP BY 1"
	n.run("CREATE STREAM invoice (customer text, amount text)", "CREATE TABLE bill (eur numeric)",
		"CREATE MATERIALIZED VIEW owed"+fmt.Sprintf(query, "amount::numeric"), createTotal,
		"ALTER MATERIALIZED VIEW total SET (on_error = 'warn')",
		"GRANT SELECT ON owed TO reader",
		"CREATE PROCEDURE charge() LANGUAGE plpgsql AS 'BEGIN INSERT INTO bill TABLE total; END'",
		"INSERT INTO invoice VALUES ('a', '10'), ('b', '5')")
	whole := n.height()
	n.run("INSERT INTO invoice VALUES ('a', '1,500')")
	for _, text := range []string{
		"TABLE owed", "TABLE total", "SELECT eur FROM owed WHERE customer = 'a'", "CALL charge()",
		"INSERT INTO bill TABLE total", "COPY (TABLE owed) TO STDOUT", "SUBSCRIBE total",
	} {
		n.refuses(text, "22000", "TRY_CAST")
	}
	n.refuses("TABLE owed", "22000", "Row (a, 1,500) has failed")
	reader, err := pgconn.Connect(t.Context(), n.DSN("reader"))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close(t.Context())
	_, err = reader.Exec(t.Context(), "TABLE owed").ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != "22000" || e.Detail != "" {
		t.Errorf("a reader of the view alone: %#v", err)
	}

	const other = "SELECT eur FROM owed WHERE customer = 'b'"
	n.warns(other)
	n.warns("BEGIN; INSERT INTO bill " + other + "; " + other + "; COMMIT")
	n.warns(fmt.Sprintf("SUBSCRIBE (%s) AS OF HEIGHT %d UP TO HEIGHT %d", other, whole, n.height()))
	n.run("PREPARE p AS SELECT eur FROM owed WHERE customer = $1")
	for range 3 {
		n.expect("EXECUTE p('b')", "5")
		n.refuses("EXECUTE p('a')", "22000", "")
	}
	_, ranges := n.web.ProveRanges(t.Context(), "TABLE owed")
	_, following := n.feedWarnings("total", whole)
	for _, err := range []error{ranges, following} {
		if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "22000" {
			t.Errorf("over HTTP: %v", err)
		}
	}

	n.run("ALTER MATERIALIZED VIEW owed SET (on_error = 'warn')")
	n.warns("TABLE total", totalWarning)
	n.run("REVOKE SELECT ON owed FROM reader")
	n.restored().expect("TABLE total", "15")
	n.run("CREATE OR REPLACE MATERIALIZED VIEW owed WITH (on_error = DEFAULT)" +
		fmt.Sprintf(query, "TRY_CAST(replace(amount, ',', '') AS numeric)"))
	n.await("TABLE total", "1515")
}
