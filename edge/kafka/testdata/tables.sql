CREATE TABLE kinds (
  id int PRIMARY KEY, small smallint, big bigint, price numeric(12,3), free numeric, r real,
  d double precision, flag boolean, name varchar(20), raw bytea, day date, t3 time(3), t6 time,
  ts3 timestamp(3), ts6 timestamp, tz timestamptz, span interval, u uuid, doc jsonb, tags text[],
  amounts numeric(6,2)[]);
CREATE TABLE notes (
  shop int, id bigint, n int NOT NULL, body text NOT NULL, raw bytea, doc jsonb, tags text[],
  counts int[], ids uuid[], PRIMARY KEY (shop, id));
