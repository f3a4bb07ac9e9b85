package postgres

import (
	"context"
	"fmt"

	"weir/internal/sqlquote"
)

// guardBody is the body of an event trigger that does what withdraw does, but in the transaction
// that removes the replica identity, and also while the gateway is stopped. It never makes the
// application's statement fail.
const guardBody = `DECLARE unsafe regclass;
BEGIN
  FOR unsafe IN SELECT DISTINCT oid FROM (%[1]s) faults LOOP
    EXECUTE format('ALTER PUBLICATION %%I DROP TABLE ONLY %%s', %[2]s, unsafe);
    RAISE WARNING 'table %% has no usable replica identity, and has left publication %%',
      unsafe, %[2]s;
  END LOOP;
EXCEPTION WHEN OTHERS THEN
  RAISE WARNING 'publication %% was not checked: %%', %[2]s, SQLERRM;
END`

// installGuard creates the event trigger, with its function in a schema of its own. Only a
// superuser may do that.
func (s *session) installGuard(ctx context.Context) error {
	if !s.guard {
		return nil
	}
	name := s.ownName()
	rows, err := query(ctx, s.conn,
		"SELECT 1 FROM pg_event_trigger WHERE evtname = "+sqlquote.Literal(name))
	if err != nil || len(rows) > 0 {
		return err
	}
	if s.conn.ParameterStatus("is_superuser") != "on" {
		s.logOnce("if a table loses its replica identity, its updates fail until the running source " +
			"notices. To prevent that with an event trigger, start the source once as a superuser")
		return nil
	}
	body := fmt.Sprintf(guardBody, identityFaults(s.isMember()), sqlquote.Literal(name))
	// CREATE SCHEMA fails if another role has made the schema, and could thus replace the function.
	_, err = query(ctx, s.conn, fmt.Sprintf(`CREATE SCHEMA %[1]s;
CREATE FUNCTION %[1]s.guard() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
  SET search_path = pg_catalog, pg_temp SET jit = off SET standard_conforming_strings = on AS %[2]s;
CREATE EVENT TRIGGER %[1]s ON ddl_command_end WHEN TAG IN ('ALTER TABLE', 'DROP INDEX')
  EXECUTE FUNCTION %[1]s.guard()`, sqlquote.Ident(name), sqlquote.Literal(body)))
	if err != nil {
		return fmt.Errorf("create event trigger %s: %w. To run without it, add guard=false to the "+
			"address", name, err)
	}
	s.log("created event trigger %s, which unpublishes a table that loses its replica identity", name)
	return nil
}
