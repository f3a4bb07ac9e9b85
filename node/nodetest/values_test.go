package nodetest_test

import (
	"errors"
	"testing"

	"weir/client/api"
	"weir/protocol"
)

func TestProofsKeepValues(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE loan (id int PRIMARY KEY, shelf text, took interval, doc jsonb)",
		"CREATE MATERIALIZED VIEW forms AS SELECT shelf, took, doc FROM loan",
		"CREATE INDEX ON forms (took)",
		"INSERT INTO loan VALUES (1, 'Ä', '45 days', '1.0'), (2, 'Ä', '1 mon 15 days', '1.00')")
	for query, want := range map[string]string{
		"SELECT json_agg(doc ORDER BY doc::text) FROM forms WHERE took = '45 days'":        "[1.0, 1.00]",
		"SELECT DISTINCT took || lower(shelf) FROM loan WHERE id = 1 GROUP BY took, shelf": "45 daysä",
		"SELECT sum(DISTINCT took) FROM loan WHERE id = 1":                                 "45 days",
	} {
		if v, _ := n.proven(query); len(v.Answer.Rows) != 1 || *v.Answer.Rows[0][0] != want {
			t.Errorf("%s is proven to give %v, want %s", query, v.Answer.Rows, want)
		}
	}
	_, err := n.web.Prove(t.Context(), `SELECT max(shelf COLLATE "de-x-icu") FROM loan`)
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "0A000" {
		t.Errorf("a proof with the collation of a language: %v", err)
	}
}

func TestOlderNetworksWarnOfRewrittenIntervals(t *testing.T) {
	const warning = "on this protocol version the view stores an interval of 45 days as " +
		"1 mon 15 days. Select the table's key and avoid grouping by intervals, or upgrade to version 3."
	n := startViewNet(t, 2)
	n.run("CREATE TABLE loan (id int PRIMARY KEY, took interval)")
	n.warns("CREATE MATERIALIZED VIEW keyless AS SELECT took FROM loan", warning)
	n.warns("CREATE MATERIALIZED VIEW grouped AS SELECT took::text FROM loan GROUP BY took", warning)
	n.warns("CREATE MATERIALIZED VIEW keyed AS TABLE loan")
}
