-- The operator of the charging points and the provider of the cards agree on these rules.
CREATE ROLE clearing JOINT (operator, provider);

CREATE TABLE clearing.tariff (plug text PRIMARY KEY, eur numeric(8,2) NOT NULL CHECK (eur > 0))
  WITH (history = true);

GRANT SELECT ON operator.sessions TO clearing;

CREATE MATERIALIZED VIEW clearing.due AS
  SELECT date_trunc('month', s.ended)::date AS month, sum(s.kwh * t.eur) AS eur
  FROM operator.sessions s JOIN clearing.tariff FOR SYSTEM_TIME AS OF s.ended AS t USING (plug)
  GROUP BY 1;
