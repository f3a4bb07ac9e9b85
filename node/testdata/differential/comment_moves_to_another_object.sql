CREATE TABLE t (a int CONSTRAINT ck CHECK (a > 0), b int CONSTRAINT uq UNIQUE, d int)
COMMENT ON TABLE t IS 'table'
COMMENT ON COLUMN t.d IS 'column'
COMMENT ON CONSTRAINT ck ON t IS 'check'
COMMENT ON CONSTRAINT uq ON t IS 'unique'
ALTER TABLE t DROP d
SELECT obj_description('t'::regclass), obj_description('t'::regclass, 'pg_class')
ALTER TABLE t RENAME CONSTRAINT ck TO ck2
ALTER INDEX uq RENAME TO uq2
ALTER TABLE t ADD CONSTRAINT ck CHECK (a > 1)
SELECT conname, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conrelid = 't'::regclass
