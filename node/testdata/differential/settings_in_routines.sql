CREATE TABLE doc (id int PRIMARY KEY, tenant text DEFAULT current_setting('run.tenant', true))
CREATE TABLE visit (tenant text)
CREATE FUNCTION act_for(tenant text, briefly bool) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN set_config('Run.Tenant', tenant, briefly); END $$
CREATE FUNCTION sign_in(tenant text) RETURNS text LANGUAGE sql AS $$ INSERT INTO visit VALUES (tenant); SELECT set_config('run.tenant', tenant, false) $$
CREATE FUNCTION act_briefly(tenant text) RETURNS text LANGUAGE sql AS $$ SELECT set_config('run.tenant', tenant, true) $$
SELECT act_for('a', false)
SELECT act_briefly('b')
SELECT current_setting('run.tenant')
SELECT sign_in('c')
INSERT INTO doc VALUES (1)
BEGIN
SELECT act_for('d', true)
INSERT INTO doc VALUES (2)
SAVEPOINT s
SELECT sign_in('e')
INSERT INTO doc VALUES (3) RETURNING tenant
ROLLBACK TO s
INSERT INTO doc VALUES (4)
SELECT act_for('f', true)
SET LOCAL run.tenant = 'g'
INSERT INTO doc VALUES (5)
COMMIT
SELECT current_setting('run.tenant')
CREATE PROCEDURE scopes() LANGUAGE plpgsql AS $$ BEGIN SET run.tenant = 'kept'; SET LOCAL run.tenant TO 'brief'; INSERT INTO doc VALUES (6); BEGIN EXECUTE 'SET LOCAL run.tenant = ''undone'''; PERFORM 1 / 0; EXCEPTION WHEN division_by_zero THEN INSERT INTO doc VALUES (7); END; END $$
CALL scopes()
SELECT current_setting('run.tenant')
CREATE PROCEDURE scoped() LANGUAGE plpgsql SET run.tenant = '' AS $$ BEGIN INSERT INTO doc VALUES (8); PERFORM act_for('inner', true); INSERT INTO doc VALUES (9); END $$
BEGIN
CALL scoped()
INSERT INTO doc VALUES (10)
COMMIT
SELECT * FROM doc ORDER BY id
SELECT * FROM visit
CREATE FUNCTION count_rows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.tenant := set_config('run.rows', (coalesce(nullif(current_setting('run.rows', true), ''), '0')::int + 1)::text, true); RETURN NEW; END $$
CREATE TRIGGER count_rows BEFORE INSERT ON visit FOR EACH ROW EXECUTE FUNCTION count_rows()
BEGIN
INSERT INTO visit VALUES (NULL), (NULL) RETURNING tenant
INSERT INTO visit VALUES (NULL) RETURNING tenant
SELECT current_setting('run.rows')
COMMIT
INSERT INTO visit VALUES (NULL) RETURNING tenant
CREATE FUNCTION forget() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RESET run.tenant; RETURN current_setting('run.tenant'); END $$
SELECT forget()
INSERT INTO doc (id) SELECT length(act_for('read by the default', true)) #refused
SELECT act_for(tenant, true) FROM doc OFFSET 1 #refused
CREATE FUNCTION move() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN set_config('search_path', 'public', true); END $$
SELECT move() #refused
