package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/protocol"
)

// rulesHistory leaves rows that an object with the factor 999 has computed, although no present
// formula uses that object.
type rulesHistory struct {
	forged   string   // creates the object
	approved []string // scripts that beta approves
	cleanUp  string   // a further one, which is refused while a view still reads the object
	parting  string   // a last one, which needs all members
	query    string
}

// rulesFactors are the ways in which the view tolls gets the factor from the object.
var rulesFactors = []struct{ kind, create, fair, from string }{
	{
		"FUNCTION", "FUNCTION toll(n int) RETURNS int LANGUAGE sql RETURN 999 * n",
		"FUNCTION toll(n int) RETURNS int LANGUAGE sql RETURN n", "toll(1) AS eur FROM alpha.sessions",
	},
	{
		"FUNCTION", "FUNCTION toll(n int) RETURNS int LANGUAGE sql RETURN 999 * n",
		"FUNCTION toll(n int) RETURNS int LANGUAGE sql RETURN n", "gross(1) AS eur FROM alpha.sessions",
	},
	{
		"VIEW", "VIEW toll AS SELECT month, 999 AS eur FROM alpha.sessions",
		"VIEW toll AS SELECT month, 1 AS eur FROM alpha.sessions", "eur FROM toll",
	},
	{
		"MATERIALIZED VIEW", "MATERIALIZED VIEW toll AS SELECT month, 999 AS eur FROM alpha.sessions",
		"MATERIALIZED VIEW toll AS SELECT month, 1 AS eur FROM alpha.sessions", "eur FROM toll",
	},
	{
		"TABLE", `TABLE toll (month date, eur int GENERATED ALWAYS AS (999) STORED);
			INSERT INTO toll VALUES ('2025-11-01')`, "", "eur FROM toll",
	},
}

func rulesHistories() (all []rulesHistory) {
	view := func(clause, from string) string {
		return "CREATE OR REPLACE MATERIALIZED VIEW tolls " + clause + " AS SELECT month, " +
			"sum(eur) AS eur FROM (SELECT month, " + from + ") s GROUP BY month"
	}
	const fair = "3 AS eur FROM alpha.sessions"
	for _, f := range rulesFactors {
		first, cascade := view("", f.from), ""
		if strings.HasPrefix(f.from, "gross") {
			first = "CREATE FUNCTION gross(n int) RETURNS int LANGUAGE sql RETURN toll(n); " + first
			cascade = "DROP FUNCTION gross; "
		}
		cleanUps := []string{"", cascade + "DROP " + f.kind + " toll"}
		if f.fair != "" {
			cleanUps = append(cleanUps, "CREATE OR REPLACE "+f.fair)
		}
		closing := []string{
			first + "; CALL create_closing_view('paid', 'tolls', 'month')",
			"CALL close_period('paid', '2025-11-01')", view("", fair),
		}
		for _, cleanUp := range cleanUps {
			add := func(approved []string, parting, relation string) {
				all = append(all, rulesHistory{
					"CREATE " + f.create, approved, cleanUp, parting, "SELECT eur FROM clearing." + relation,
				})
			}
			if f.kind == "FUNCTION" || f.kind == "VIEW" { // others would change the column of the period
				add([]string{first, view("FROM WINDOW month = '2025-12-01'", fair)}, "", "tolls")
			}
			add(closing, "", "paid")
			add(closing, "ALTER MATERIALIZED VIEW paid RENAME TO other", "paid_closed")
			add(closing, "ALTER TABLE paid_closed RESET (append_only); "+
				"ALTER TABLE paid_closed RENAME TO archive", "archive")
			add(closing, "DROP MATERIALIZED VIEW paid, paid_adjustments, tolls", "paid_closed")
		}
	}
	return all
}

// play runs a history, in which one member votes with mallory for the object. It reports whether
// the scripts that leave the rows have passed.
func (r *rulesRun) play(h rulesHistory, voter string) bool {
	passed := r.agree(h.forged, voter)
	for _, script := range h.approved {
		passed = r.agree(script, "beta") && passed
	}
	if h.cleanUp != "" {
		r.agree(h.cleanUp, "beta")
	}
	return (h.parting == "" || r.agree(h.parting, "beta", "alpha", "gamma")) && passed
}

// TestHistoriesKeepTheirApprovers shows that each history of the search leaves forged rows, which
// meet beta's demand exactly if beta has approved the object. Without -rules.seeds, it takes a
// sample.
func TestHistoriesKeepTheirApprovers(t *testing.T) {
	for i, h := range rulesHistories() {
		if i%7 != 0 && *rulesSeeds == 0 {
			continue
		}
		voter := []string{"gamma", "gamma", "beta"}[i%3]
		t.Run(fmt.Sprint(i, voter), func(t *testing.T) {
			r := newRulesRun(t, 1, protocol.Newest)
			if !r.play(h, voter) {
				t.Fatalf("a script fails: %q", h)
			}
			r.SignAs("alpha")
			_, err := r.Verdict(h.query, verify.Demand{ApprovedBy: []string{"beta"}})
			if voter == "beta" && !r.forgeryPasses(h.query) ||
				voter != "beta" && !strings.HasSuffix(fmt.Sprint(err), " clearing.toll") {
				t.Errorf("%q: %v", h, err)
			}
		})
	}
}
