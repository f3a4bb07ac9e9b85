-- Runs in the private database. Its erasure makes the members replace the stream by a snapshot.
CREATE STREAM calls (caller text, eur numeric);
CREATE MATERIALIZED VIEW owed AS SELECT sum(eur) AS eur FROM calls;
INSERT INTO calls VALUES ('forget me', 1);
INSERT INTO calls VALUES ('ann', 2), ('bob', 3);
ERASE FROM calls WHERE weir_offset = 0;
