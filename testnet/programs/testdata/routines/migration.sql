-- DO blocks that read the catalogs, as migrations write them. Running this twice changes nothing.
DO $$ BEGIN
  CREATE EXTENSION IF NOT EXISTS plpgsql;
  IF NOT EXISTS (SELECT 1 FROM pg_type WHERE typname = 'mood') THEN
    CREATE TYPE mood AS ENUM ('sad', 'ok');
    RAISE NOTICE 'created the type';
  END IF;
  IF to_regclass('person') IS NULL THEN
    CREATE TABLE person (id int PRIMARY KEY, age int);
    INSERT INTO person VALUES (1, 30);
  END IF;
  IF NOT EXISTS (SELECT FROM information_schema.columns
      WHERE table_name = 'person' AND column_name = 'mood') THEN
    ALTER TABLE person ADD COLUMN mood mood;
  END IF;
END $$;
CREATE OR REPLACE FUNCTION cheer() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.mood := 'ok';
  RETURN NEW;
END $$;
CREATE OR REPLACE PROCEDURE twice(INOUT n int) LANGUAGE sql AS 'SELECT 2 * n';
DO $$
DECLARE
  wanted constant text := 'adult';
  n int;
  r record;
  m mood := 'sad';
BEGIN
  SELECT count(*) INTO n FROM pg_constraint WHERE conname = wanted AND conrelid = 'person'::regclass;
  IF n = 0 THEN
    ALTER TABLE person ADD CONSTRAINT adult CHECK (age >= 18);
  END IF;
  PERFORM FROM pg_trigger WHERE tgname = 'cheer';
  IF NOT FOUND THEN
    CREATE TRIGGER cheer BEFORE INSERT ON person FOR EACH ROW EXECUTE FUNCTION cheer();
  END IF;
  FOR r IN SELECT attname::text, attnum FROM pg_attribute
      WHERE attrelid = 'person'::regclass AND attnum > 0 ORDER BY attnum LOOP
    BEGIN
      INSERT INTO person VALUES (10 + r.attnum, 20 - r.attnum, m) RETURNING id INTO n;
      RAISE NOTICE '% for %', n, r.attname;
    EXCEPTION WHEN check_violation OR unique_violation THEN
      RAISE NOTICE '% for %', SQLSTATE, r.attname;
    END;
  END LOOP;
  DECLARE
    id int := 20;
    p person;
  BEGIN
    p := ROW(21, 40, m);
    CALL twice(id);
    INSERT INTO person (id, age) VALUES (id, p.age) ON CONFLICT DO NOTHING;
    INSERT INTO person VALUES (p.*) ON CONFLICT DO NOTHING;
    RAISE NOTICE '%', to_jsonb(p);
  END;
  UPDATE person SET mood = m WHERE id = 1 AND mood IS NULL;
  GET DIAGNOSTICS n = ROW_COUNT;
  RAISE NOTICE '% updated', n;
END $$;

-- A block is atomic, and belongs to the open transaction.
DO $$ BEGIN
  DELETE FROM person;
  IF EXISTS (SELECT FROM pg_class WHERE relname = 'person') THEN
    RAISE 'undo' USING ERRCODE = '22012';
  END IF;
END $$;
\echo :SQLSTATE
BEGIN;
CREATE TEMPORARY TABLE ids (id int);
DO $$ BEGIN
  INSERT INTO ids SELECT id FROM person;
  DELETE FROM person;
END $$;
SELECT (SELECT count(*) FROM ids) AS ids, (SELECT count(*) FROM person) AS people;
ROLLBACK;
DO $$ BEGIN PERFORM set_config('app.version', '7', false), pg_sleep(0); END $$;
SHOW app.version;
SELECT * FROM person ORDER BY id;
