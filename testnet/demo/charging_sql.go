package demo

// The tables and streams of the example. Each organisation creates its relations in the schema of
// its name.
const (
	createRecords = `CREATE STREAM records (
  record text NOT NULL, meter text, ended timestamptz)`
	createMeters = `CREATE TABLE meters (
  serial text PRIMARY KEY, public_key text NOT NULL) WITH SYSTEM VERSIONING`
	createPrices = `CREATE TABLE prices (
  valid_from timestamptz PRIMARY KEY, eur_per_kwh numeric(8,4) NOT NULL,
  eur_per_session numeric(8,2) NOT NULL) WITH SYSTEM VERSIONING`
	createCards    = `CREATE TABLE cards (id text PRIMARY KEY)`
	createDisputes = `CREATE TABLE disputes (
  digest text PRIMARY KEY, reason text NOT NULL) WITH SYSTEM VERSIONING`
	createEnergy = `CREATE TABLE energy_prices (
  valid_from timestamptz PRIMARY KEY, eur_per_kwh numeric(8,4) NOT NULL) WITH SYSTEM VERSIONING`
)

// The views. They read only the signed record, and ignore the columns that the gateway derives from
// it.
const (
	createReadings = `CREATE MATERIALIZED VIEW readings AS
SELECT coalesce(nullif(p ->> 'MS', ''), p ->> 'GS') AS meter, p ->> 'ID' AS card,
       r ->> 'TX' AS reason,
       replace(split_part(r ->> 'TM', ' ', 1), ',', '.')::timestamptz AS taken,
       (r ->> 'RV')::numeric
         / CASE coalesce(r ->> 'RU', p #>> '{RD,0,RU}') WHEN 'Wh' THEN 1000 ELSE 1 END AS kwh,
       coalesce(r ->> 'ST', p #>> '{RD,0,ST}') = 'G' AND coalesce(r ->> 'EF', '') = '' AS good
FROM (SELECT split_part(record, '|', 2)::jsonb AS p,
             encode(sha256(convert_to(record, 'UTF8')), 'hex') AS digest
      FROM operator.records) AS s,
     jsonb_array_elements(p -> 'RD') AS r
WHERE r ->> 'TX' IN ('B', 'E', 'L', 'R', 'A', 'P')
  AND NOT EXISTS (SELECT 1 FROM provider.disputes AS d WHERE d.digest = s.digest)`

	createSessions = `CREATE MATERIALIZED VIEW sessions AS
SELECT meter, card, began, taken AS ended, kwh - began_kwh AS kwh
FROM (SELECT *, lag(reason) OVER w AS before, lag(taken) OVER w AS began,
             lag(kwh) OVER w AS began_kwh, lag(good) OVER w AS began_good
      FROM readings WINDOW w AS (PARTITION BY meter ORDER BY taken, reason <> 'B')) AS r
WHERE reason <> 'B' AND before = 'B' AND good AND began_good AND kwh > began_kwh`

	createCharges = `CREATE MATERIALIZED VIEW charges AS
SELECT s.*, round(s.kwh * p.eur_per_kwh, 2) + p.eur_per_session AS eur
FROM sessions AS s JOIN provider.cards AS c ON c.id = s.card
     ASOF JOIN prices AS p ON s.began >= p.valid_from`

	createSettlement = `CREATE MATERIALIZED VIEW settlement AS
SELECT date_trunc('month', ended)::date AS month, 'provider' AS payer, 'operator' AS payee,
       count(*) AS sessions, round(sum(kwh), 3) AS kwh, sum(eur) AS eur
FROM operator.charges GROUP BY 1
UNION ALL
SELECT date_trunc('month', s.ended)::date, 'operator', 'supplier',
       count(*), round(sum(s.kwh), 3), round(sum(s.kwh * e.eur_per_kwh), 2)
FROM operator.sessions AS s
     ASOF JOIN supplier.energy_prices AS e ON s.began >= e.valid_from GROUP BY 1`
)

// handOverViews makes the formulas the property of all three. The rows stay with their owners.
const handOverViews = `CREATE ROLE clearing JOINT (operator, provider, supplier);
GRANT SELECT ON operator.records, operator.prices, provider.cards, provider.disputes,
  supplier.energy_prices TO clearing;
ALTER MATERIALIZED VIEW operator.readings OWNER TO clearing;
ALTER MATERIALIZED VIEW operator.sessions OWNER TO clearing;
ALTER MATERIALIZED VIEW operator.charges OWNER TO clearing;
ALTER MATERIALIZED VIEW provider.settlement OWNER TO clearing`

// The queries that the parties prove.
const (
	provenRecords = "SELECT record FROM operator.records"
	provenMeters  = "SELECT serial, public_key FROM operator.meters"
	provenBill    = "SELECT * FROM provider.settlement WHERE month = '2022-11-01' ORDER BY payer"
)
