package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/testnet/abcisim"
)

// periodsOf returns a network whose closing view has the given number of rows in month 1.
func periodsOf(t *testing.T, rows int, key string) *abcisim.Script {
	x := abcisim.NewScript(t, "orgs=(alpha, beta) backfill_rows=100000 checkpoint_blocks=4")
	x.SkipChecks = true
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE used (month int, customer int, kwh int, PRIMARY KEY (month, customer));" +
		"GRANT SELECT ON used TO PUBLIC; INSERT INTO used VALUES (2, 1, 1)")
	for from := 1; from <= rows; from += 30_000 {
		x.MustExec(fmt.Sprintf("INSERT INTO used SELECT 1, i, 1 FROM generate_series(%d, %d) i", from,
			min(rows, from+29_999)))
	}
	x.MustExec(`CALL propose($$CREATE ROLE j JOINT (alpha, beta) WITH (approvals = 1);
		CREATE MATERIALIZED VIEW due AS SELECT ` + key + `,
			3 * sum(coalesce(kwh, 1 / (customer - 1))) AS eur FROM alpha.used GROUP BY 1, 2;
		CALL create_closing_view('bills', 'due', 'month')$$)`)
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	x.SignAs("alpha")
	await(t, x, "SELECT count(*) FROM j.bills_adjustments, j.bills WHERE false", "0")
	return x
}

// await makes blocks until a query no longer has to wait, and compares its result.
func await(t *testing.T, x *abcisim.Script, query, want string) {
	t.Helper()
	got := x.Query(query)
	for i := 0; i < 1000 && strings.HasPrefix(got, "ERROR 55000"); i++ {
		x.Block(nil)
		got = x.Query(query)
	}
	if strings.TrimSpace(got) != want {
		t.Fatalf("%s gives %s, want %s", query, got, want)
	}
}

func asJ(script string) string { return "CALL propose($$" + script + "$$, role => 'j')" }

const closeAndRead = "CALL close_period('bills', '1'); " +
	"CREATE TABLE n AS SELECT count(*) FROM bills_closed"

func TestPeriodIsClosedWithinItsScriptUpToALimit(t *testing.T) {
	x := periodsOf(t, execute.MaxDirectRows+1, "month, customer")
	if got := x.Exec(asJ(closeAndRead), false); !strings.HasPrefix(got, "ERROR 0A000") {
		t.Fatal(got)
	}
	x.MustExec("DELETE FROM used WHERE month = 1 AND customer = 7")
	x.MustExec(asJ(closeAndRead))
	await(t, x, "TABLE j.n", fmt.Sprint(execute.MaxDirectRows))
}

func TestLargePeriodIsCopiedAsOfItsScript(t *testing.T) {
	const rows = 80_000
	for name, c := range map[string]struct{ key, meanwhile, adjustments string }{
		"changed rows": {"month, customer", `DELETE FROM used WHERE month = 1 AND customer = 79000;
			UPDATE used SET kwh = 11 WHERE month = 1 AND customer IN (1, 79001);
			INSERT INTO used VALUES (1, 99999, 100)`, "357"},
		"truncated input": {"customer, month", "TRUNCATE used", fmt.Sprint(-3 * rows)},
	} {
		t.Run(name, func(t *testing.T) {
			x := periodsOf(t, rows, c.key)
			for script, state := range map[string]string{
				"CALL close_period('bills', '3')":                                               "55000",
				"ALTER TABLE bills_closed ADD CHECK (eur > 0); CALL close_period('bills', '1')": "0A000",
			} {
				if got := x.Exec(asJ(script), false); !strings.HasPrefix(got, "ERROR "+state) {
					t.Fatalf("%s: %s", script, got)
				}
			}
			x.MustExec(asJ("CALL close_period('bills', '1')"))
			if got := x.Exec(c.meanwhile, true); strings.Contains(got, "ERROR") {
				t.Fatal(got)
			}
			x.Restart()
			for _, part := range []string{"bills", "bills_closed", "bills_adjustments"} {
				if got := x.Query("SELECT count(*) FROM j." + part); !strings.HasPrefix(got, "ERROR 55000") {
					t.Fatalf("%s has %s rows during the copy", part, got)
				}
			}
			want := fmt.Sprint(rows, " | ", 3*rows)
			await(t, x, "SELECT count(*), sum(eur) FROM j.bills_closed", want)
			await(t, x, "SELECT month, row_count FROM j.bills_periods", fmt.Sprint("1 | ", rows))
			await(t, x, "SELECT count(*), sum(eur) FROM j.bills WHERE month = 1", want)
			await(t, x, "SELECT sum(eur) FROM j.bills_adjustments", c.adjustments)
		})
	}
}

// balance is the number of keys whose closed, settled and open amounts differ from the source's.
const balance = `SELECT count(*) FROM (SELECT FROM (SELECT month, customer, eur FROM j.bills_closed
	UNION ALL SELECT month, customer, eur FROM j.bills_settled
	UNION ALL SELECT month, customer, eur FROM j.bills_adjustments
	UNION ALL SELECT month, customer, -eur FROM j.due) u GROUP BY month, customer
	HAVING sum(eur) <> 0) d`

func TestAnyNumberOfAdjustmentsIsSettled(t *testing.T) {
	const rows = 110_000 // more than a statement reads
	x := periodsOf(t, 0, "month, customer")
	x.MustExec(asJ("CALL close_period('bills', '1', empty => true); CALL close_period('bills', '2')"))
	for from := 1; from <= rows; from += 22_000 {
		x.MustExec(fmt.Sprintf("INSERT INTO used SELECT 1, i, 1 FROM generate_series(%d, %d) i", from,
			from+21_999))
	}
	// The total of period 2 fails, which must not be settled as if it had gone.
	x.MustExec("UPDATE used SET kwh = NULL WHERE month = 2; INSERT INTO used VALUES (3, 1, 1)")
	await(t, x, "SELECT count(*) FROM j.bills_adjustments WHERE month = 1", fmt.Sprint(rows))
	x.MustExec(asJ("CALL close_period('bills', '3')"))
	x.MustExec("UPDATE used SET kwh = 11 WHERE month = 1 AND customer IN (1, 109999)")
	x.Restart()
	for _, got := range []string{
		x.Query("SELECT count(*) FROM j.bills_settled"),
		x.Exec(asJ("CALL close_period('bills', '4', empty => true)"), false),
	} {
		if !strings.HasPrefix(got, "ERROR 55000") {
			t.Fatalf("during the copy: %s", got)
		}
	}
	await(t, x, "SELECT settled_with, sum(row_change), sum(eur) FROM j.bills_settled GROUP BY 1",
		fmt.Sprint("3 | ", rows, " | ", 3*rows))
	x.MustExec("UPDATE used SET kwh = 1 WHERE month = 2")
	await(t, x, "SELECT count(*), sum(eur) FROM j.bills_adjustments", "2 | 60")
	await(t, x, balance, "0")
}

func TestLargePeriodOfATable(t *testing.T) {
	const rows = 600 // of 100 times DirectRowBytes
	x := periodsOf(t, 0, "month, customer")
	x.MustExec(fmt.Sprintf(`CREATE TABLE notes (month int, id int, note text, PRIMARY KEY (month, id));
		INSERT INTO notes SELECT 1, i, repeat('x', %d) FROM generate_series(1, %d) i;
		GRANT SELECT ON notes TO j`, 100*execute.DirectRowBytes, rows))
	x.MustExec(asJ("CALL create_closing_view('filed', 'alpha.notes', 'month')"))
	await(t, x, "SELECT count(*) FROM j.filed, j.filed_adjustments WHERE false", "0")
	got := x.Exec(asJ("CALL close_period('filed', '1'); SELECT 1"), false)
	if !strings.HasPrefix(got, "ERROR 0A000") {
		t.Fatal(got)
	}
	x.Command("together", "alpha: DELETE FROM notes WHERE id = 599\n"+
		"alpha: "+asJ("CALL close_period('filed', '1')")+"\nalpha: DELETE FROM notes WHERE id = 600")
	await(t, x, "SELECT count(*), max(id) FROM j.filed_closed", "599 | 600")
	await(t, x, "SELECT row_change, id FROM j.filed_adjustments", "-1 | 600")
}
