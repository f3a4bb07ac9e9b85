CREATE TABLE word (s text PRIMARY KEY CHECK (s !~ '(?<!\\)"'))
CREATE TABLE pattern (p text PRIMARY KEY)
INSERT INTO word VALUES ('tulip7'), ('4111222233334444'), ('fooBarBaz'), ('Ärger 12 €'), (''), ('a\"b')
INSERT INTO word VALUES ('a"b')
INSERT INTO pattern VALUES ('\d(?=\d{4})'), ('(?<=[a-z])(?=[A-Z])'), ('(?<!^)(\w)(?!\w)'), ('^(?=.*\d)(?=.*[a-z]).{6,}$'), ('(?<=(ä|1))(.)')
SELECT s, p, s ~ p, s !~ p, s ~* p, s !~* p, s COLLATE "C" ~* p, substring(s FROM p), regexp_match(s, p), regexp_like(s, p, 'i') FROM word, pattern
SELECT s, p, regexp_replace(s, p, '<\&>', 'g'), regexp_replace(s, p, '*', 3, 2), regexp_split_to_array(s, p), regexp_count(s, p, 2), regexp_instr(s, p, 3), regexp_substr(s, p, 2, 2) FROM word, pattern
SELECT s, p, regexp_matches(s, p, 'g') FROM word, pattern
SELECT s, w FROM word, regexp_split_to_table(s, '(?<=[a-z])(?=[A-Z])') w
SELECT s, s ~ ANY (ARRAY['p(?=7)', 'x']), s !~* ALL ('{(?<=ä)r}') FROM word
SELECT s, to_jsonb(s) @? '$ ? (@ like_regex "a(?=z)")' FROM word
CREATE INDEX ON word (regexp_replace(s, '\d(?=\d{4})', '*', 'g'))
SELECT s FROM word WHERE regexp_replace(s, '\d(?=\d{4})', '*', 'g') = '************4444'
ALTER TABLE word RENAME s TO t
INSERT INTO word VALUES ('a"b')
SELECT 'aa' ~ '(?=a)+'
SELECT 'aa' ~ '(a)\1' #refused
