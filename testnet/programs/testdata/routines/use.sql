-- What a restored copy of schema.sql must do like the original.
CALL move_money(2, 1, 3);
SELECT note(1, 'x');
CALL bank.total(NULL);
SELECT * FROM bounds(), describe(1, '{"(1,x)"}');
SELECT * FROM richer(40);
SELECT * FROM evens(1, 2, 4);
SELECT fee(60), bank.logged(), (SELECT count(*) FROM accounts());
SELECT * FROM account ORDER BY id;
SELECT * FROM bank.audit ORDER BY id;
SELECT tgname, tgenabled, obj_description(oid, 'pg_trigger') FROM pg_trigger ORDER BY 1;
SELECT proname, proacl, obj_description(oid, 'pg_proc') FROM pg_proc
  WHERE proname IN ('move_money', 'fee') ORDER BY 1;
