-- Routines and triggers of every kind. In a dump, the functions precede the tables that they use.
CREATE SCHEMA bank;
CREATE TABLE account (
  id int PRIMARY KEY, balance numeric(12,2) NOT NULL, "Note" text, updates int NOT NULL DEFAULT 0
);
CREATE TABLE bank.audit (id serial PRIMARY KEY, what text);

CREATE FUNCTION count_update() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.updates := OLD.updates + 1;
  RETURN NEW;
END $$;
CREATE FUNCTION bank.log() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = bank, pg_temp AS $function$
BEGIN
  INSERT INTO audit (what) VALUES (concat_ws(' ', TG_NAME, TG_OP, TG_ARGV[0], TG_ARGV[1]));
  RETURN NULL;
END $function$;
CREATE FUNCTION check_total() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  ASSERT (SELECT sum(balance) FROM account) = 100;
  RETURN NULL;
END $$;
CREATE PROCEDURE move_money(a int, b int, amount numeric DEFAULT 1, INOUT rest numeric DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
  old account%ROWTYPE;
  more account.balance%TYPE := amount;
BEGIN
  SELECT * INTO STRICT old FROM account WHERE id = a;
  UPDATE account SET balance = old.balance - amount WHERE id = a RETURNING balance INTO rest;
  UPDATE account SET balance = balance + more WHERE id = b;
END $$;
CREATE PROCEDURE bank.total(OUT total numeric) LANGUAGE sql AS 'SELECT sum(balance) FROM account';
CREATE FUNCTION bounds(OUT low numeric, OUT high numeric) LANGUAGE sql STABLE
  AS 'SELECT min(balance), max(balance) FROM account';
CREATE FUNCTION richer(than numeric) RETURNS TABLE (id int, "Balance" numeric) LANGUAGE plpgsql
STABLE STRICT AS $$
BEGIN
  RETURN QUERY SELECT a.id, a.balance::numeric FROM account a WHERE a.balance > than;
END $$;
CREATE FUNCTION evens(VARIADIC list int[]) RETURNS SETOF int LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE n int;
BEGIN
  FOREACH n IN ARRAY list LOOP
    IF n % 2 = 0 THEN RETURN NEXT n; END IF;
  END LOOP;
END $$;
CREATE FUNCTION fee(amount numeric) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
  IF amount > 50 THEN RETURN 2; END IF;
  RETURN 1;
END $$;
CREATE FUNCTION note(int, text) RETURNS void LANGUAGE sql AS $$
  UPDATE account SET "Note" = $2 WHERE id = $1;
$$;
CREATE MATERIALIZED VIEW fees AS SELECT sum(fee(balance)) AS total FROM account;

INSERT INTO account VALUES (1, 70), (2, 30);
CREATE TRIGGER count_update BEFORE UPDATE OF balance, "Note" ON account FOR EACH ROW
  WHEN (OLD.balance IS DISTINCT FROM NEW.balance) EXECUTE FUNCTION count_update();
CREATE TRIGGER "Log rows" AFTER INSERT OR UPDATE OR DELETE ON account FOR EACH ROW
  EXECUTE PROCEDURE bank.log('it''s', 2);
CREATE TRIGGER log_update AFTER UPDATE ON account REFERENCING OLD TABLE AS o NEW TABLE AS n
  EXECUTE FUNCTION bank.log();
CREATE TRIGGER log_truncate BEFORE TRUNCATE ON account EXECUTE FUNCTION bank.log();
CREATE TRIGGER silent AFTER UPDATE ON account EXECUTE FUNCTION bank.log();
ALTER TABLE account DISABLE TRIGGER silent;
CREATE CONSTRAINT TRIGGER total AFTER INSERT OR UPDATE ON account DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION check_total();
COMMENT ON PROCEDURE move_money IS 'moves money';
REVOKE EXECUTE ON PROCEDURE move_money FROM PUBLIC;
COMMENT ON FUNCTION fee(numeric) IS 'in euros';
COMMENT ON TRIGGER total ON account IS 'money is never made';
CALL move_money(1, 2, 5);
CREATE FUNCTION accounts() RETURNS SETOF account LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN QUERY TABLE account;
END $$;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TYPE pair AS (a int, b text);
CREATE FUNCTION describe(n positive, list pair[], OUT p pair, OUT m positive) LANGUAGE plpgsql
  AS 'BEGIN p := list[n]; m := n; END';
CREATE FUNCTION bank.logged() RETURNS bigint LANGUAGE sql
BEGIN ATOMIC
  SELECT count(*) FROM bank.audit;
END;
