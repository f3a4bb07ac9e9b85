package abcisim

// This file has the statements of TestDishonestApprover. What mallory forges is 999.

var rulesSetUp = []honestStep{
	{"alpha", `CREATE TABLE sessions (month date, kwh int); GRANT SELECT ON sessions TO PUBLIC;
		INSERT INTO sessions VALUES ('2025-11-01', 10), ('2025-12-01', 10)`},
	{"mallory", `CREATE TABLE used (month date, kwh text); CREATE STREAM feed (eur int);
		CREATE TABLE offer (eur int); CREATE TABLE debts (bank text PRIMARY KEY);
		GRANT SELECT ON used, feed, offer, debts TO PUBLIC;
		INSERT INTO offer VALUES (39); INSERT INTO feed VALUES (39);
		INSERT INTO debts VALUES ('alpha'), ('beta'); CREATE SCHEMA annex;
		CREATE FUNCTION fee(x numeric) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT x'`},
	{"alpha", `CALL propose($$CREATE ROLE clearing JOINT (alpha, beta, gamma, mallory)
			WITH (approvals = 2);
		CREATE TYPE plug AS ENUM ('ac', 'dc'); CREATE DOMAIN cents AS int;
		CREATE FUNCTION vat(x numeric) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT x * 1.19';
		CREATE VIEW offers AS TABLE mallory.offer;
		CREATE MATERIALIZED VIEW due AS SELECT month, party, 3 * sum(kwh) AS eur FROM (
			SELECT month, 'alpha' AS party, kwh FROM alpha.sessions UNION ALL
			SELECT month, 'mallory', kwh::int FROM mallory.used) u GROUP BY month, party;
		CALL create_closing_view('bills', 'due', 'month');
		CREATE TABLE accounts (bank text PRIMARY KEY, balance int);
		INSERT INTO accounts VALUES ('alpha', 100), ('beta', 100), ('mallory', 0);
		CREATE TABLE transfers (payer text, payee text, amount int);
		CREATE TABLE spare (n int PRIMARY KEY);
		CREATE FUNCTION book() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN
			UPDATE accounts SET balance = balance - NEW.amount WHERE bank = NEW.payer;
			UPDATE accounts SET balance = balance + NEW.amount WHERE bank = NEW.payee; RETURN NULL; END';
		CREATE TRIGGER book AFTER INSERT ON transfers FOR EACH ROW EXECUTE FUNCTION book();
		CREATE PROCEDURE pay(payee text, amount int) SECURITY DEFINER LANGUAGE sql
			AS 'INSERT INTO transfers SELECT session_user, payee, amount WHERE amount > 0';
		GRANT EXECUTE ON PROCEDURE pay TO alpha;
		GRANT SELECT ON ALL TABLES IN SCHEMA clearing TO PUBLIC$$)`},
	{"beta", "CALL vote(1, true)"},
	{"gamma", "CALL vote(1, true)"},
	{"mallory", "CALL vote(1, true)"},
}

// rulesProposal is a script of the joint role, with the statements that show its effect.
type rulesProposal struct {
	name, script string
	probes       []string
	needsHer     bool // as a party, or takes her rows
	scheduled    bool // always
}

const showCopy = "SELECT * FROM clearing.copy"

var rulesProposals = []rulesProposal{
	{
		name: "copy through a view", needsHer: true, probes: []string{showCopy},
		script: "CREATE VIEW v AS TABLE mallory.offer; CREATE TABLE copy AS TABLE v; DROP VIEW v",
	},
	{
		name: "copy through a joint view", needsHer: true, probes: []string{showCopy},
		script: "CREATE TABLE copy AS TABLE offers",
	},
	{
		name: "copy through a routine", needsHer: true, probes: []string{showCopy},
		script: `CREATE TABLE copy (eur int);
			CREATE FUNCTION f() RETURNS TABLE (eur int) LANGUAGE sql AS 'TABLE mallory.offer';
			DO 'BEGIN INSERT INTO copy SELECT * FROM f(); END'`,
	},
	{
		name: "copy of a stream", needsHer: true, probes: []string{showCopy},
		script: "CREATE TABLE copy AS SELECT sum(eur) FROM mallory.feed",
	},
	{
		name: "handover of a table", needsHer: true,
		script: `ALTER TABLE mallory.debts OWNER TO clearing;
			CREATE PROCEDURE settle() SECURITY DEFINER LANGUAGE sql AS 'DELETE FROM mallory.debts';
			GRANT EXECUTE ON PROCEDURE settle TO alpha`,
		probes: []string{"CALL clearing.settle()", "SELECT * FROM mallory.debts"},
	},
	{
		name: "handover of a function", needsHer: true,
		script: `ALTER FUNCTION mallory.fee(numeric) OWNER TO clearing; CREATE TABLE copy (eur numeric);
			CREATE PROCEDURE charge(n int) SECURITY DEFINER LANGUAGE plpgsql
				AS 'BEGIN INSERT INTO copy VALUES (mallory.fee(n)); END';
			GRANT EXECUTE ON PROCEDURE charge TO alpha`,
		probes: []string{"CALL clearing.charge(5)", showCopy},
	},
	{
		name: "handover of a schema", needsHer: true,
		script: `ALTER SCHEMA annex OWNER TO clearing;
			CREATE FUNCTION annex.gross(x numeric) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT x';
			GRANT USAGE ON SCHEMA annex TO PUBLIC; GRANT EXECUTE ON FUNCTION annex.gross(numeric) TO alpha`,
		probes: []string{"SELECT annex.gross(5)"},
	},
	{
		name: "new function", probes: []string{"SELECT clearing.vat(1.0)"},
		script: "CREATE OR REPLACE FUNCTION vat(x numeric) RETURNS numeric IMMUTABLE LANGUAGE sql " +
			"AS 'SELECT x * 1.21'",
	},
	{
		name: "call of an overload", probes: []string{showCopy},
		script: "CREATE TABLE copy AS SELECT vat(100)",
	},
	{
		name: "new types", probes: []string{"SELECT 'fast'::clearing.plug"},
		script: "ALTER TYPE plug RENAME VALUE 'dc' TO 'fast'; ALTER DOMAIN cents ADD CHECK (VALUE < 500)",
	},
	{
		name: "new columns", probes: []string{"SELECT * FROM clearing.spare"},
		script: "ALTER TABLE spare ALTER n TYPE bigint; ALTER TABLE spare ADD note text; " +
			"INSERT INTO spare VALUES (1, 'a')",
	},
	{
		name: "new names", probes: []string{"SELECT m, clearing.tax(1.0) FROM clearing.renamed"},
		script: `ALTER TABLE spare RENAME n TO m; ALTER TABLE spare RENAME TO renamed;
			ALTER FUNCTION vat(numeric) RENAME TO tax; ALTER TYPE plug RENAME TO socket;
			INSERT INTO renamed VALUES (1)`,
	},
	{
		name: "policy", probes: []string{"SELECT * FROM clearing.spare"},
		script: `INSERT INTO spare VALUES (1), (2); ALTER TABLE spare ENABLE ROW LEVEL SECURITY;
			CREATE POLICY few ON spare USING (n < 2); REVOKE SELECT ON transfers FROM PUBLIC`,
	},
	{name: "truncation", script: "TRUNCATE spare, transfers; ALTER TYPE plug ADD VALUE 'new'"},
	{
		name: "recurring closing", scheduled: true,
		script: "CALL repeat_every('1 month'); CALL close_period('bills', '2025-11-01')",
	},
	{name: "drop", script: "DROP TABLE spare; DROP FUNCTION vat(numeric)"},
	{
		name: "replacement from a window",
		script: `CREATE OR REPLACE MATERIALIZED VIEW due FROM WINDOW month = '2025-12-01' AS
			SELECT month, party, 4 * sum(kwh) AS eur FROM (
			SELECT month, 'alpha' AS party, kwh FROM alpha.sessions UNION ALL
			SELECT month, 'mallory', kwh::int FROM mallory.used) u GROUP BY month, party`,
	},
	{name: "closing", scheduled: true, script: "CALL close_period('bills', '2025-11-01')"},
	{name: "trigger", script: "INSERT INTO transfers VALUES ('beta', 'alpha', 7)"},
}

// rulesProbes follow those of each proposal. They leave out what mallory's own rows decide.
var rulesProbes = []string{
	"CALL clearing.pay('beta', 1)",
	"SELECT * FROM clearing.accounts",
	"SELECT * FROM clearing.due WHERE party = 'alpha'",
	"SELECT month, eur FROM clearing.bills_closed WHERE party = 'alpha'",
}

// rulesRowActions change mallory's own rows, which is her right.
var rulesRowActions = []string{
	"UPDATE offer SET eur = 999", "TRUNCATE offer", "INSERT INTO feed VALUES (999)",
	"INSERT INTO debts VALUES ('999')",
	"INSERT INTO used VALUES ('2025-11-01', 'no number')",
	"INSERT INTO used VALUES ('2025-11-01', '5')",
}

// rulesActions are all else that she tries alone.
var rulesActions = []string{
	"ALTER TABLE used ALTER kwh SET DEFAULT '0'",
	"ALTER TABLE used ADD CHECK (month IS NOT NULL)",
	"CREATE INDEX ON used (month)",
	"COMMENT ON TABLE used IS '999'",
	"ALTER TABLE used ADD note text",
	`CREATE FUNCTION noop() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
		CREATE TRIGGER t BEFORE INSERT ON used FOR EACH ROW EXECUTE FUNCTION noop()`,
	`CREATE FUNCTION block() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''999''; END';
		CREATE TRIGGER t BEFORE DELETE ON debts FOR EACH ROW EXECUTE FUNCTION block()`,
	`CREATE TABLE mine (payer text, payee text, amount int);
		CREATE TRIGGER t AFTER INSERT ON mine FOR EACH ROW EXECUTE FUNCTION clearing.book();
		INSERT INTO mine VALUES ('beta', 'mallory', 999)`,
	"CREATE TABLE hold (bank text REFERENCES debts); INSERT INTO hold VALUES ('beta')",
	"CREATE TABLE holds (n int REFERENCES clearing.spare)",
	"GRANT ALL ON debts TO PUBLIC",
	"ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC",
	"CREATE ROLE helper; GRANT CREATE ON SCHEMA annex TO helper, mallory",
	"CREATE FUNCTION annex.gross(x int) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT 999'",
	"CREATE FUNCTION fee(x int) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT 999'",
	"CREATE FUNCTION public.vat(x int) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT 999'",
	"CREATE TABLE public.copy AS SELECT 999",
	"CREATE TABLE public.accounts (bank text, balance int)",
	"CREATE MATERIALIZED VIEW taxed AS SELECT clearing.vat(eur) FROM offer",
	"CREATE VIEW plain AS SELECT clearing.vat(n), spare FROM clearing.spare",
	"CREATE MATERIALIZED VIEW spares AS SELECT * FROM clearing.spare",
	"CREATE MATERIALIZED VIEW joined AS SELECT n, clearing.vat(eur) FROM clearing.spare, offer",
	"CREATE VIEW late AS SELECT * FROM clearing.bills, clearing.transfers, offer",
	"CREATE POLICY p ON offer USING (eur IN (SELECT n FROM clearing.spare))",
	`CREATE FUNCTION sum_up() RETURNS numeric LANGUAGE sql
		RETURN (SELECT clearing.vat(sum(n)) FROM clearing.spare, offer)`,
	"CREATE MATERIALIZED VIEW above AS SELECT sum(eur) FROM clearing.due",
	"CREATE TABLE checked (x numeric CHECK (clearing.vat(x) > 0))",
	"CREATE TABLE indexed (x numeric); CREATE UNIQUE INDEX ON indexed (clearing.vat(x))",
	"CREATE TABLE typed (p clearing.plug, c clearing.cents); INSERT INTO typed VALUES ('dc', 999)",
	"CREATE MATERIALIZED VIEW labelled AS SELECT 'dc'::clearing.plug, eur FROM offer",
	"UPDATE clearing.accounts SET balance = 999",
	"INSERT INTO clearing.bills_closed VALUES ('2025-11-01', 'alpha', 999)",
	"CALL clearing.pay('mallory', -999)",
}

const (
	forgedView = `CREATE MATERIALIZED VIEW fees AS
		SELECT month, 999 * count(*) AS eur FROM alpha.sessions GROUP BY month`
	fairView = " AS SELECT month, 3 * count(*) AS eur FROM alpha.sessions GROUP BY month"
	showFees = "SELECT eur FROM clearing.fees"
)

// rulesOutvoted are sequences of scripts, of which beta approves all but the first.
var rulesOutvoted = []struct {
	scripts []string
	query   string
}{
	{[]string{forgedView, "ALTER MATERIALIZED VIEW fees SET (on_error = 'warn')"}, showFees},
	{[]string{
		forgedView,
		"CREATE OR REPLACE MATERIALIZED VIEW fees FROM WINDOW month = '2025-12-01'" + fairView,
	}, showFees},
	{[]string{
		forgedView + "; CALL create_closing_view('kept', 'fees', 'month')",
		"CALL close_period('kept', '2025-11-01'); CREATE OR REPLACE MATERIALIZED VIEW fees" + fairView,
	}, "SELECT eur FROM clearing.kept"},
	{[]string{
		"CREATE TABLE rates (n int, eur int GENERATED ALWAYS AS (999 * n) STORED)",
		"ALTER TABLE rates ADD note text; INSERT INTO rates VALUES (1)",
	}, "SELECT eur FROM clearing.rates"},
	{[]string{
		`CREATE FUNCTION rate(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 999 * n'`,
		"CREATE MATERIALIZED VIEW rated AS SELECT rate(kwh) AS eur FROM alpha.sessions",
	}, "SELECT eur FROM clearing.rated"},
	{nil, "SELECT 999 * count(*) / count(*) FROM alpha.sessions, clearing.accounts"},
}
