CREATE STREAM operator.sessions (plug text, kwh int NOT NULL, ended timestamptz,
  WATERMARK FOR ended AS ended) WITH (corrections = true, idle_timeout = '5 minutes');

GRANT SELECT, INSERT, RETRACT ON operator.sessions TO north, south;

CREATE MATERIALIZED VIEW operator.hourly AS
  SELECT window_start, sum(kwh) AS kwh FROM TUMBLE(operator.sessions, ended, INTERVAL '1 hour')
  GROUP BY window_start EMIT ON WINDOW CLOSE;

GRANT SELECT ON operator.hourly TO north, south;
