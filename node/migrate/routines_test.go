package migrate_test

import (
	"strings"
	"testing"

	"weir/client/api"
)

func TestRoutinesAndTriggersFollowTheFolder(t *testing.T) {
	n := start(t)
	// Users come before what they use, and the names in the bodies have no schemas.
	app := `CREATE MATERIALIZED VIEW shop.fees AS SELECT sum(fee(n)) FROM t;
		CREATE FUNCTION shop.fee(n bigint) RETURNS bigint LANGUAGE plpgsql AS
			'BEGIN RETURN n * rate(); END';
		CREATE FUNCTION shop.rate() RETURNS int RETURN 2;
		CREATE TRIGGER log AFTER INSERT ON shop.t FOR EACH ROW WHEN (NEW.n > 0)
			EXECUTE FUNCTION shop.log();
		CREATE PROCEDURE shop.add(int) LANGUAGE sql AS 'INSERT INTO t VALUES ($1)';
		CREATE FUNCTION shop.log() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN INSERT INTO log VALUES (NEW.n + 10); RETURN NULL; END';
		COMMENT ON FUNCTION shop.log IS 'audits';
		CREATE TABLE shop.t (n int); CREATE TABLE shop.log (n int); CREATE SCHEMA shop;`
	for _, c := range []struct{ old, now, logged string }{
		{"", "", "11"},
		{"+ 10", "+ 20", "21"},
		{"shop.t (n int)", "shop.t (n bigint)", "21"},
		{"NEW.n > 0", "NEW.n > 1", ""},
		{"NEW.n > 1", "true", "21"},
		{"SCHEMA shop;", "SCHEMA shop; ALTER TABLE shop.t DISABLE TRIGGER log", ""},
		{"ALTER TABLE shop.t DISABLE TRIGGER log", "", "21"},
	} {
		app = strings.Replace(app, c.old, c.now, 1)
		n.apply(application(app))
		n.exec("DELETE FROM shop.log; CALL shop.add(1)")
		n.gives("TABLE shop.log", strings.Fields(c.logged)...)
	}
	n.gives("TABLE shop.fees", "14")
	n.apply(application("CREATE SCHEMA shop; CREATE TABLE shop.t (n bigint)"))
	if left := strings.Join(n.pull(), ""); strings.Contains(left, "FUNCTION") ||
		strings.Contains(left, "PROCEDURE") {
		t.Error(left)
	}
}

func TestPreviewOfATriggerNeedsAllRows(t *testing.T) {
	n := start(t)
	n.exec(`CREATE TABLE secret (n int); CREATE TABLE t (n int); GRANT SELECT ON t TO alice;
		CREATE FUNCTION peek() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN NEW.n := (SELECT n FROM secret); RETURN NEW; END';
		CREATE TRIGGER peek BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION peek()`)
	n.exec("INSERT INTO secret VALUES (7)")
	r := api.PreviewRequest{SQL: "INSERT INTO t VALUES (0)"}
	r.Role = "weir"
	_, err := n.as("alice").Preview(t.Context(), r)
	refused(t, err, "42501", "public.secret")
	p := must(n.client.Preview(t.Context(), r))(t)
	if len(p.Relations) == 0 {
		t.Errorf("%+v", p)
	}
}
