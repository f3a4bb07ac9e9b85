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
	_, err := n.web.ProveRanges(t.Context(), `SELECT max(shelf COLLATE "de-x-icu") FROM loan`)
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "0A000" {
		t.Errorf("a proof with the collation of a language: %v", err)
	}
}
