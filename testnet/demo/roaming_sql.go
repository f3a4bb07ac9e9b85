package demo

// The statements of the roaming demo. {a} and {b} are the operators of a pair, and {own} is the one
// that runs the statement.
const (
	createUsage = `CREATE TABLE usage (session int PRIMARY KEY, month date, payer text, payee text,
  megabytes int)`

	// Both sides have recorded the same sessions, except that the two disagree on one in {gap}.
	loadUsage = `INSERT INTO usage SELECT i, '2027-01-01', (ARRAY['{a}', '{b}'])[1 + i % 2],
  (ARRAY['{b}', '{a}'])[1 + i % 2], 1 + i * i % (300 + {gap})
    + (i % {gap} = 0 AND '{own}' = '{a}')::int
FROM generate_series(1, 1000) i`

	agreeOnTariff = `CREATE ROLE billing JOINT ({a}, {b});
GRANT SELECT ON {a}.usage, {b}.usage TO billing;
CREATE TABLE tariff (payer text PRIMARY KEY, eur_per_mb numeric(8,4));
INSERT INTO tariff VALUES ('{a}', 0.0{gap}), ('{b}', 0.0{gap} + 0.002);
CREATE MATERIALIZED VIEW due AS
  SELECT month, payer, payee, count(*) AS sessions, round(sum(megabytes * eur_per_mb), 2) AS eur
  FROM {a}.usage a JOIN {b}.usage b USING (session, month, payer, payee, megabytes)
    JOIN tariff USING (payer)
  GROUP BY month, payer, payee;
CALL create_closing_view('bills', source => 'due', period => 'month')`

	closeJanuary = "CALL close_period('bills', '2027-01-01')"

	createDatabaseServer = "CREATE SERVER %[1]s FOREIGN DATA WRAPPER weir OPTIONS (database '%[1]s')"

	linkBills = `CREATE TABLE bills (network text, month date, payer text, payee text,
  sessions bigint, eur numeric) FROM NETWORK {pairs} TABLE billing.bills_closed`

	// A sum over fewer pairs would disclose their bills.
	createNet = `CREATE MATERIALIZED VIEW net AS
  SELECT month, sum(CASE payee WHEN '{own}' THEN eur ELSE -eur END) AS eur
  FROM bills GROUP BY month HAVING count(DISTINCT network) = 3`

	publishNet = `CREATE TABLE net (network text, month date, eur numeric)
  FROM NETWORK {own}_books VIEW net`

	allPositions = `(TABLE atlas.net UNION ALL TABLE boreal.net UNION ALL TABLE cobalt.net
  UNION ALL TABLE dune.net) AS positions`
)
