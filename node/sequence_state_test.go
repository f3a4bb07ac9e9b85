package node_test

import (
	"strings"
	"testing"

	"weir/node/nodetest"
)

// The expected results are PostgreSQL's, except for the end of the lease in a transaction block.
func TestSequenceShowsLastValueHandedOut(t *testing.T) {
	url := "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	var script, want strings.Builder
	for _, step := range [][2]string{
		{"CREATE SEQUENCE up; CREATE SEQUENCE down INCREMENT -3", ""},
		{"SELECT last_value, is_called FROM up", "1|f"},
		{"SELECT nextval('up'), nextval('up'), nextval('down')", "1|2|-1"},
		{"SELECT u.last_value, d.last_value, d.is_called FROM up u, down d", "2|-1|t"},
		{"SELECT last_value FROM pg_sequences WHERE sequencename = 'up'", "2"},
		{"SELECT pg_sequence_last_value('down')", "-1"},
		{"BEGIN; SELECT last_value FROM up; COMMIT", "32"},
		{"CREATE TABLE seat (id serial, line smallint, code varchar(2))", ""},
		{"INSERT INTO seat (line) VALUES (1), (70000)", "ERROR:  22003"},
		{"INSERT INTO seat (code) VALUES ('abc')", "ERROR:  22001"},
		{"INSERT INTO seat (line) VALUES (7) RETURNING id", "1"},
		{"CREATE TEMP SEQUENCE scratch; BEGIN READ ONLY; SELECT nextval('scratch')", "1"},
		{"SELECT nextval('up')", "ERROR:  25006"},
		{"ROLLBACK; CREATE TEMP TABLE draft (n bigint DEFAULT nextval('up'))", ""},
		{"BEGIN READ ONLY; INSERT INTO draft DEFAULT VALUES", "ERROR:  25006"},
		{"ROLLBACK; SET default_transaction_read_only = on", ""},
		{"INSERT INTO draft VALUES (nextval('up'))", "ERROR:  25006"},
		{"DO 'BEGIN PERFORM nextval(''up''); END'", "ERROR:  25006"},
	} {
		if script.WriteString(step[0] + ";\n"); step[1] != "" {
			want.WriteString(step[1] + "\n")
		}
	}
	got := runProgram(t, "psql", script.String(), "-X", "-qAt", "-v", "VERBOSITY=sqlstate", "-d", url)
	if got != want.String() {
		t.Errorf("%s\nwant:\n%s", got, &want)
	}
}
