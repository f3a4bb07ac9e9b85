CREATE SCHEMA addons
CREATE EXTENSION pgcrypto
CREATE EXTENSION IF NOT EXISTS "uuid-ossp" WITH SCHEMA addons
SELECT a, digest('abc', a), digest('\x00ff'::bytea, a), hmac('abc', 'key', a), hmac('\x00'::bytea, '', a) FROM unnest(ARRAY['md5', 'sha1', 'SHA224', 'sha256', 'sha384', 'sha512']) a ORDER BY a
SELECT digest(NULL::text, 'md5'), digest('a'::varchar, 'md5')
SELECT digest('a', 'crc')
SELECT digest(1, 'md5')
SELECT length(gen_random_bytes(1)), length(gen_random_bytes(1024)), gen_random_bytes(NULL), gen_random_bytes(17) = gen_random_bytes(17)
SELECT gen_random_bytes(0)
SELECT gen_random_bytes(1025)
SELECT addons.uuid_nil(), addons.uuid_ns_oid(), addons.uuid_ns_x500(), addons.uuid_generate_v3(addons.uuid_ns_url(), 'a'), addons.uuid_generate_v5(addons.uuid_ns_dns(), 'example.org')
SELECT nowhere.uuid_generate_v4()
CREATE TABLE invite (fresh bool DEFAULT addons.uuid_generate_v4() <> gen_random_uuid(), size int DEFAULT length(gen_random_bytes(20)), mail text, hash bytea GENERATED ALWAYS AS (digest(mail, 'sha1')) STORED)
CREATE INDEX ON invite (hmac(mail, 'k', 'md5'))
INSERT INTO invite (mail) VALUES ('a'), ('b')
SELECT count(DISTINCT gen_random_bytes(20)), count(DISTINCT addons.uuid_generate_v4()) FROM invite
CREATE MATERIALIZED VIEW hashes AS SELECT hash, addons.uuid_generate_v5(addons.uuid_nil(), mail) FROM invite
SELECT * FROM hashes ORDER BY hash
CREATE MATERIALIZED VIEW secret AS SELECT gen_random_bytes(8) FROM invite #refused
CREATE FUNCTION addons.digest(a text, b text) RETURNS bytea RETURN digest(a::bytea || a::bytea, b)
CREATE FUNCTION digest(a text) RETURNS bytea RETURN digest(a, 'md5')
SELECT addons.digest('a', 'md5'), digest('a')
