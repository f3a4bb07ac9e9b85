-- What the catalogs say about schema.sql.
\df
\df bank.*
\dft
\dfp
\sf move_money
\sf bank.log
\sf bank.total
\sf richer
\sf evens
\sf bounds
\sf note
\d account
\dd
SELECT proname, lanname, prokind, prosecdef, proisstrict, proretset, provolatile, pronargs,
    pronargdefaults, provariadic::regtype, prorettype::regtype, oidvectortypes(proargtypes),
    cardinality(proallargtypes), proargmodes, proargnames, proconfig, procost, prorows, md5(prosrc),
    pg_get_function_identity_arguments(p.oid), p.oid::regprocedure
  FROM pg_proc p JOIN pg_language l ON l.oid = prolang JOIN pg_namespace n ON n.oid = pronamespace
  WHERE nspname IN ('public', 'bank') ORDER BY 1;
SELECT tgname, tgrelid::regclass, tgfoid::regproc, tgtype, tgenabled, tgisinternal, tgdeferrable,
    tginitdeferred, tgnargs, tgattr, tgargs, tgqual IS NULL, tgoldtable, tgnewtable,
    tgconstraint <> 0, pg_get_triggerdef(oid), pg_get_triggerdef(oid, true)
  FROM pg_trigger ORDER BY 1;
SELECT conname, contype, condeferrable, condeferred, pg_get_constraintdef(oid) FROM pg_constraint
  WHERE conrelid = 'account'::regclass ORDER BY 1;
SELECT constraint_name FROM information_schema.table_constraints
  WHERE table_name = 'account' AND constraint_type <> 'CHECK';
SELECT tablename, hastriggers FROM pg_tables WHERE schemaname IN ('public', 'bank') ORDER BY 1;
SELECT extname, lanispl FROM pg_extension JOIN pg_language ON lanname = extname;
SELECT routine_schema, routine_name, routine_type, data_type, type_udt_name, routine_body,
    md5(routine_definition), external_language, is_deterministic, is_null_call, security_type
  FROM information_schema.routines WHERE routine_schema IN ('public', 'bank') ORDER BY 2;
SELECT routine_name, ordinal_position, parameter_mode, parameter_name, p.data_type, p.udt_name,
    parameter_default IS NULL
  FROM information_schema.parameters p JOIN information_schema.routines USING (specific_name)
  WHERE routine_schema IN ('public', 'bank') ORDER BY 1, 2;
SELECT * FROM information_schema.triggers ORDER BY trigger_name, event_manipulation;
