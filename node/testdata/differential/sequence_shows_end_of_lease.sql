CREATE SEQUENCE ticket
CREATE SEQUENCE down INCREMENT -3
SELECT last_value, is_called FROM ticket
SELECT nextval('ticket'), nextval('ticket'), nextval('down')
SELECT last_value, is_called FROM ticket
SELECT last_value, is_called FROM down
SELECT sequencename, last_value FROM pg_sequences
SELECT pg_sequence_last_value('ticket')
CREATE TABLE seat (id serial PRIMARY KEY, line smallint, code varchar(2))
INSERT INTO seat (line) VALUES (1), (70000)
INSERT INTO seat (line) VALUES (1 / 0)
INSERT INTO seat (code) VALUES ('abc')
INSERT INTO seat (line) VALUES (7) RETURNING id
CREATE TEMP SEQUENCE scratch
BEGIN READ ONLY
SELECT nextval('scratch')
SELECT nextval('ticket')
ROLLBACK
