package node_test

import (
	"os/exec"
	"strings"
	"testing"

	"weir/protocol"
)

func TestDumpFailsUnlessItsLossesAreAccepted(t *testing.T) {
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, url, `CREATE STREAM usage (at timestamp, kwh int); CREATE TABLE plain (n int);
		INSERT INTO usage VALUES ('2025-01-05', 10), ('2025-02-05', 10);
		CREATE MATERIALIZED VIEW bill AS
			SELECT date_trunc('month', at) AS month, 30 * sum(kwh) AS cents FROM usage GROUP BY 1;
		CREATE OR REPLACE MATERIALIZED VIEW bill FROM WINDOW month = '2025-02-01' AS
			SELECT date_trunc('month', at) AS month, 35 * sum(kwh) AS cents FROM usage GROUP BY 1;
		CREATE TABLE tariff (id int PRIMARY KEY) WITH (history = true); INSERT INTO tariff VALUES (1);
		CREATE STREAM guarded (n int); GRANT INSERT ON guarded TO beta WRITERS (m1);`)
	for options, loss := range map[string]string{
		"-t plain -t usage":    "",
		"-s -t bill -t tariff": "",
		"-t bill":              "public.bill",
		"-t tariff":            "public.tariff",
		"-s -t guarded":        "public.guarded",
	} {
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "pg_dump", append(strings.Fields(options), url)...)
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if (err != nil) != (loss != "") || err != nil && strings.Contains(string(out), "CREATE") {
			t.Errorf("%s: %v\n%s%s", options, err, &stderr, out)
		}
		if loss != "" {
			expectText(t, stderr.String(), loss+"\nHINT:  Use weir backup")
		}
	}
	expectText(t, runProgram(t, "pg_dump", "", acceptingLosses(url)), "VIEW public.bill")
}

// Both schemas have the same bodies, so only the recorded calls tell the functions apart.
func TestDumpKeepsCallsAndLongNames(t *testing.T) {
	const long = "customer_subscription_billing_periods_of_the_current_year_only"
	for _, version := range []uint32{4, protocol.Newest} {
		from := roleURL("weir", serveRoles(t, version))
		to := roleURL("weir", serveRoles(t, protocol.Newest))
		functions := `CREATE SCHEMA north;
			CREATE FUNCTION north.tax(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE
				AS 'BEGIN RETURN n * 2; END';
			CREATE FUNCTION north.odd(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE
				AS 'BEGIN RETURN n % 2; END';
			CREATE FUNCTION north.fee(n int, m int DEFAULT 1) RETURNS int RETURN n + m;`
		runPSQL(t, from, functions+strings.ReplaceAll(functions, "north", "south")+`
			CREATE FUNCTION code() RETURNS text LANGUAGE plpgsql
				AS 'BEGIN RETURN left(md5(random()::text), 8); END';
			CREATE DOMAIN small AS int DEFAULT south.tax(1) CHECK (south.tax(VALUE) < 100);
			CREATE TABLE sale (n int CHECK (south.tax(n) < 50), d small, code text DEFAULT code(),
				fee int DEFAULT south.fee(1), tax int GENERATED ALWAYS AS (south.fee(south.tax(n))) STORED);
			CREATE TYPE mood AS ENUM ('sad');
			CREATE FUNCTION size(m mood) RETURNS int RETURN length(m::text);
			CREATE TABLE folded (n int DEFAULT size('sad')); ALTER TYPE mood RENAME VALUE 'sad' TO 'low';
			CREATE INDEX ON sale (south.odd(n));
			CREATE TABLE `+long+` (minutes int CHECK (minutes > 0) CHECK (minutes < 9));
			INSERT INTO `+long+` VALUES (6);`)
		dump := runProgram(t, "pg_dump", "", "-d", from)
		runPSQL(t, to, dump)
		expectRows(t, to, `DROP FUNCTION north.tax, north.odd, north.fee;
			CREATE OR REPLACE FUNCTION south.fee(n int, m int DEFAULT 1) RETURNS int RETURN n + 10 * m;
			INSERT INTO sale (n) VALUES (3); SELECT d, length(code), fee, tax FROM sale;
			SELECT count(*) FROM pg_indexes WHERE indexdef LIKE '%south.odd%'; TABLE `+long,
			"2|8|11|16 1 6")
	}
}
