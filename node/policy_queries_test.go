package node_test

import (
	"flag"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
	"weir/testnet/sqldiff"
)

var policyPrograms = flag.Uint64("sqldiff.policies", 10, "the programs of TestSearchPolicies")

func TestPolicyQueriesEqualPostgres(t *testing.T) {
	comparePolicyScript(t, "testdata/policy_queries.txt")
}

func TestSearchPolicies(t *testing.T) {
	reference, address := referenceDatabase(t), node.ServeWithoutConsensus(t, withCustomers)
	expectOutcome(t, connectTo(t, reference),
		"CREATE USER alice; CREATE USER bob; GRANT ALL ON DATABASE reference TO bob", "GRANT []")
	tester := &sqldiff.PolicyTester{
		Weir: map[string]*pgconn.PgConn{}, Postgres: map[string]*pgconn.PgConn{},
		Outcomes: map[string]int{},
	}
	for _, role := range []string{"alice", "bob"} {
		tester.Weir[role] = connectTo(t, roleDSN(role, address))
		tester.Postgres[role] = connectTo(t, reference+" user="+role)
	}
	for seed := *searchSeed; seed < *searchSeed+*policyPrograms; seed++ {
		if err := tester.Run(t.Context(), seed); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	if t.Log(tester.Outcomes); tester.Outcomes["42501"] == 0 ||
		tester.Outcomes[""] < tester.Outcomes["42501"] {
		t.Error("the programs must be both refused and, more often, answered")
	}
}
