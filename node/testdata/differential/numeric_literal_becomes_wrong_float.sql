CREATE TABLE f (x float8)
INSERT INTO f VALUES (-0.0)
SELECT x::text, (|/ 2.0)::text FROM f
