package node_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/node/nodetest"
	"weir/stream/streamtest/postgres"
)

func TestSubscriberIsNotSilentlyStale(t *testing.T) {
	server := postgres.StartServer(t, "fsync=off", "wal_retrieve_retry_interval=100")
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "ann", Gateways: []string{auth.AnyWriter}})
	})
	n.start(t)
	s := &subscriberScene{server, n.connect(t).PgConn(), server.Connect(t, "postgres")}
	for _, name := range []string{"bills", "wages", "marks"} {
		create := "CREATE TABLE " + name + " (id int PRIMARY KEY)"
		runEach(t, s.pg, create)
		runEach(t, s.weir, create, "INSERT INTO "+name+" VALUES (1), (2)")
	}
	runEach(t, s.weir, "ALTER TABLE bills ENABLE ROW LEVEL SECURITY",
		"CREATE POLICY own ON bills USING (id = 1)", "GRANT SELECT ON bills, marks TO PUBLIC")
	runEach(t, nodetest.Connect(t, "postgres://ann@"+n.pg+"/weir"),
		"CREATE PUBLICATION p FOR ALL TABLES")
	host, port, _ := strings.Cut(n.pg, ":")
	runEach(t, s.pg, fmt.Sprintf(
		"CREATE SUBSCRIPTION s CONNECTION 'host=%s port=%s user=ann dbname=weir' PUBLICATION p", host,
		port))
	nodetest.ExpectAll(t, s.pg,
		"SELECT string_agg(srrelid::regclass::text, ' ') FROM pg_subscription_rel",
		"marks")
	const marks = "SELECT sum(id) FROM marks"
	s.awaitEqual(t, marks)

	runEach(t, s.weir, "REVOKE SELECT ON marks FROM PUBLIC", "INSERT INTO marks VALUES (3)")
	awaitSubscriber(t, server, func(log string) bool {
		return strings.Contains(log, `the copy of "public"."marks" would become stale`)
	})
	runEach(t, s.weir, "GRANT SELECT ON marks TO ann")
	s.awaitEqual(t, marks)
}
