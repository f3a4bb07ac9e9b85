package demo

// The statements of the fraud example. docs/guides/fraud.md quotes them.
const (
	createChecks = `CREATE STREAM checks (site int, signal text, value float8) WITH (lineage = true)`

	createLabels = `CREATE TABLE labels (site int PRIMARY KEY, phishing boolean)`

	createFeatures = `CREATE MATERIALIZED VIEW features AS
SELECT site,
       avg(value) FILTER (WHERE signal = 'form') AS form,
       avg(value) FILTER (WHERE signal = 'popup') AS popup,
       avg(value) FILTER (WHERE signal = 'requests') AS requests,
       avg(value) FILTER (WHERE signal = 'anchors') AS anchors,
       avg(value) FILTER (WHERE signal = 'ssl') AS ssl,
       avg(value) FILTER (WHERE signal = 'url_length') AS url_length,
       avg(value) FILTER (WHERE signal = 'traffic') AS traffic,
       avg(value) FILTER (WHERE signal = 'domain_age') AS domain_age
FROM checks GROUP BY site HAVING count(*) >= 8`

	inputs = "form, popup, requests, anchors, ssl, url_length, traffic, domain_age"

	trainingSet = `SELECT ` + inputs + `, phishing
FROM features JOIN labels USING (site) WHERE site < 800`

	createModel = `CREATE MODEL fraud
WITH (kind = 'boosted_trees', label = 'phishing', iterations = 100, depth = 4) AS
` + trainingSet

	evaluateModel = `SELECT rows, round(accuracy::numeric, 3) AS accuracy,
       round("precision"::numeric, 3) AS "precision", round(recall::numeric, 3) AS recall
FROM ML_EVALUATE((SELECT * FROM features JOIN labels USING (site) WHERE site >= 800),
    MODEL fraud, DESCRIPTOR(phishing),
    DESCRIPTOR(` + inputs + `))`

	createScores = `CREATE MATERIALIZED VIEW scores AS
SELECT site, predict(fraud, ` + inputs + `) AS risk
FROM features`

	// explainScore takes a site.
	explainScore = `SELECT key AS input, round(value::numeric, 2) AS log_odds
FROM features, jsonb_each_text(
    predict_why(fraud, ` + inputs + `))
WHERE site = %s ORDER BY abs(value::numeric) DESC`

	createOtherModel = `CREATE MODEL lenient WITH (kind = 'logistic', label = 'phishing', l2 = 1000) AS
` + trainingSet

	createOtherScores = `CREATE MATERIALIZED VIEW lenient_scores AS
SELECT site, predict(lenient, ` + inputs + `) AS risk
FROM features`

	riskiestSites = "SELECT * FROM scores WHERE site >= 1000 ORDER BY risk DESC, site LIMIT 3"
)
