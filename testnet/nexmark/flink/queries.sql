-- The Nexmark queries in Flink SQL, taken from https://github.com/nexmark/nexmark (Apache-2.0).
-- q10 writes no files. q13 is a plain join, as in Weir. Flink cannot run q6.
-- schema
CREATE TABLE events (
  kind INT,
  p ROW<id BIGINT, name STRING, email_address STRING, credit_card STRING, city STRING, state STRING, date_time TIMESTAMP(3),
        extra STRING>,
  a ROW<id BIGINT, item_name STRING, description STRING, initial_bid BIGINT, reserve BIGINT, date_time TIMESTAMP(3),
        expires TIMESTAMP(3), seller BIGINT, category BIGINT, extra STRING>,
  b ROW<auction BIGINT, bidder BIGINT, price BIGINT, channel STRING, url STRING, date_time TIMESTAMP(3), extra STRING>,
  date_time AS CASE kind WHEN 0 THEN p.date_time WHEN 1 THEN a.date_time ELSE b.date_time END,
  WATERMARK FOR date_time AS date_time - INTERVAL '4' SECOND
) WITH ('connector' = 'events');
CREATE VIEW person AS SELECT p.id, p.name, p.email_address, p.credit_card, p.city, p.state, date_time, p.extra
FROM events WHERE kind = 0;
CREATE VIEW auction AS SELECT a.id, a.item_name, a.description, a.initial_bid, a.reserve, date_time, a.expires, a.seller,
  a.category, a.extra
FROM events WHERE kind = 1;
CREATE VIEW bid AS SELECT b.auction, b.bidder, b.price, b.channel, b.url, date_time, b.extra FROM events WHERE kind = 2;
CREATE VIEW arriving AS SELECT *, PROCTIME() AS arrival FROM bid;
CREATE TABLE side_input (k BIGINT, v STRING) WITH ('connector' = 'datagen', 'number-of-rows' = '10000',
  'fields.k.kind' = 'sequence', 'fields.k.start' = '0', 'fields.k.end' = '9999', 'fields.v.length' = '10');
-- q0
SELECT auction, bidder, price, date_time, extra FROM bid
-- q1
SELECT auction, bidder, 0.908 * price AS price, date_time, extra FROM bid
-- q2
SELECT auction, price FROM bid WHERE MOD(auction, 123) = 0
-- q3
SELECT p.name, p.city, p.state, a.id FROM auction a JOIN person p ON a.seller = p.id
WHERE a.category = 10 AND p.state IN ('OR', 'ID', 'CA')
-- q4
SELECT category, AVG(highest) AS average FROM (
  SELECT MAX(b.price) AS highest, a.category
  FROM auction a JOIN bid b ON a.id = b.auction AND b.date_time BETWEEN a.date_time AND a.expires
  GROUP BY a.id, a.category
) GROUP BY category
-- q5
WITH counts AS (
  SELECT auction, count(*) AS num, window_start AS since, window_end AS till
  FROM TABLE(HOP(TABLE bid, DESCRIPTOR(date_time), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
  GROUP BY auction, window_start, window_end
)
SELECT c.auction, c.num FROM counts c JOIN (SELECT max(num) AS most, since, till FROM counts GROUP BY since, till) m
ON c.since = m.since AND c.till = m.till AND c.num >= m.most
-- q7
SELECT b.auction, b.price, b.bidder, b.date_time, b.extra FROM bid b JOIN (
  SELECT MAX(price) AS highest, window_end AS till
  FROM TABLE(TUMBLE(TABLE bid, DESCRIPTOR(date_time), INTERVAL '10' SECOND)) GROUP BY window_start, window_end
) m ON b.price = m.highest WHERE b.date_time BETWEEN m.till - INTERVAL '10' SECOND AND m.till
-- q8
SELECT p.id, p.name, p.since FROM (
  SELECT id, name, window_start AS since, window_end AS till
  FROM TABLE(TUMBLE(TABLE person, DESCRIPTOR(date_time), INTERVAL '10' SECOND)) GROUP BY id, name, window_start, window_end
) p JOIN (
  SELECT seller, window_start AS since, window_end AS till
  FROM TABLE(TUMBLE(TABLE auction, DESCRIPTOR(date_time), INTERVAL '10' SECOND)) GROUP BY seller, window_start, window_end
) a ON p.id = a.seller AND p.since = a.since AND p.till = a.till
-- q9
SELECT id, item_name, description, initial_bid, reserve, date_time, expires, seller, category, extra, auction, bidder, price,
  bid_time, bid_extra
FROM (
  SELECT a.*, b.auction, b.bidder, b.price, b.date_time AS bid_time, b.extra AS bid_extra,
    ROW_NUMBER() OVER (PARTITION BY a.id ORDER BY b.price DESC, b.date_time) AS place
  FROM auction a JOIN bid b ON a.id = b.auction AND b.date_time BETWEEN a.date_time AND a.expires
) WHERE place <= 1
-- q10
SELECT auction, bidder, price, date_time, extra, DATE_FORMAT(date_time, 'yyyy-MM-dd') AS dt, DATE_FORMAT(date_time, 'HH:mm') AS hm
FROM bid
-- q11
SELECT bidder, count(*) AS bids, SESSION_START(date_time, INTERVAL '10' SECOND) AS since,
  SESSION_END(date_time, INTERVAL '10' SECOND) AS till
FROM bid GROUP BY bidder, SESSION(date_time, INTERVAL '10' SECOND)
-- q12
SELECT bidder, count(*) AS bids, window_start, window_end
FROM TABLE(TUMBLE(TABLE arriving, DESCRIPTOR(arrival), INTERVAL '10' SECOND)) GROUP BY bidder, window_start, window_end
-- q13
SELECT b.auction, b.bidder, b.price, b.date_time, s.v FROM bid b JOIN side_input s ON MOD(b.auction, 10000) = s.k
-- q14
SELECT auction, bidder, 0.908 * price AS price,
  CASE WHEN HOUR(date_time) BETWEEN 8 AND 18 THEN 'dayTime'
       WHEN HOUR(date_time) <= 6 OR HOUR(date_time) >= 20 THEN 'nightTime' ELSE 'otherTime' END AS bid_time_type,
  date_time, extra, count_char(extra, 'c') AS c_counts
FROM bid WHERE 0.908 * price > 1000000 AND 0.908 * price < 50000000
-- q15
SELECT DATE_FORMAT(date_time, 'yyyy-MM-dd') AS dt,
  count(*) AS bids, count(*) FILTER (WHERE price < 10000) AS bids1,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS bids2,
  count(*) FILTER (WHERE price >= 1000000) AS bids3,
  count(DISTINCT bidder) AS bidders, count(DISTINCT bidder) FILTER (WHERE price < 10000) AS bidders1,
  count(DISTINCT bidder) FILTER (WHERE price >= 10000 AND price < 1000000) AS bidders2,
  count(DISTINCT bidder) FILTER (WHERE price >= 1000000) AS bidders3,
  count(DISTINCT auction) AS auctions, count(DISTINCT auction) FILTER (WHERE price < 10000) AS auctions1,
  count(DISTINCT auction) FILTER (WHERE price >= 10000 AND price < 1000000) AS auctions2,
  count(DISTINCT auction) FILTER (WHERE price >= 1000000) AS auctions3
FROM bid GROUP BY DATE_FORMAT(date_time, 'yyyy-MM-dd')
-- q16
SELECT channel, DATE_FORMAT(date_time, 'yyyy-MM-dd') AS dt, max(DATE_FORMAT(date_time, 'HH:mm')) AS hm,
  count(*) AS bids, count(*) FILTER (WHERE price < 10000) AS bids1,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS bids2,
  count(*) FILTER (WHERE price >= 1000000) AS bids3,
  count(DISTINCT bidder) AS bidders, count(DISTINCT bidder) FILTER (WHERE price < 10000) AS bidders1,
  count(DISTINCT bidder) FILTER (WHERE price >= 10000 AND price < 1000000) AS bidders2,
  count(DISTINCT bidder) FILTER (WHERE price >= 1000000) AS bidders3,
  count(DISTINCT auction) AS auctions, count(DISTINCT auction) FILTER (WHERE price < 10000) AS auctions1,
  count(DISTINCT auction) FILTER (WHERE price >= 10000 AND price < 1000000) AS auctions2,
  count(DISTINCT auction) FILTER (WHERE price >= 1000000) AS auctions3
FROM bid GROUP BY channel, DATE_FORMAT(date_time, 'yyyy-MM-dd')
-- q17
SELECT auction, DATE_FORMAT(date_time, 'yyyy-MM-dd') AS dt,
  count(*) AS bids, count(*) FILTER (WHERE price < 10000) AS bids1,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS bids2,
  count(*) FILTER (WHERE price >= 1000000) AS bids3,
  min(price) AS lowest, max(price) AS highest, avg(price) AS average, sum(price) AS total
FROM bid GROUP BY auction, DATE_FORMAT(date_time, 'yyyy-MM-dd')
-- q18
SELECT auction, bidder, price, channel, url, date_time, extra
FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY bidder, auction ORDER BY date_time DESC) AS place FROM bid) WHERE place <= 1
-- q19
SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY auction ORDER BY price DESC) AS place FROM bid) WHERE place <= 10
-- q20
SELECT b.auction, b.bidder, b.price, b.channel, b.url, b.date_time AS bid_time, b.extra AS bid_extra, a.item_name, a.description,
  a.initial_bid, a.reserve, a.date_time, a.expires, a.seller, a.category, a.extra
FROM bid b JOIN auction a ON b.auction = a.id WHERE a.category = 10
-- q21
SELECT auction, bidder, price, channel,
  CASE lower(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1' WHEN 'facebook' THEN '2' WHEN 'baidu' THEN '3'
    ELSE REGEXP_EXTRACT(url, '(&|^)channel_id=([^&]*)', 2) END AS channel_id
FROM bid
WHERE REGEXP_EXTRACT(url, '(&|^)channel_id=([^&]*)', 2) IS NOT NULL OR lower(channel) IN ('apple', 'google', 'facebook', 'baidu')
-- q22
SELECT auction, bidder, price, channel, SPLIT_INDEX(url, '/', 3) AS dir1, SPLIT_INDEX(url, '/', 4) AS dir2,
  SPLIT_INDEX(url, '/', 5) AS dir3
FROM bid
