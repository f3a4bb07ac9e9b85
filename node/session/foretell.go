package session

import (
	"context"
	"errors"

	"weir/node/pgwire"
	"weir/node/session/buffer"
	"weir/node/session/kind"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// retries is how often a statement runs again because somebody else came between.
const retries = 20

// foretold runs statements outside of a transaction block as a block of their own. That is for
// sessions with temporary relations, and for a Sender that does not know what validators did: the
// body applies what the program will be shown, or all of it runs again. false: the network does not
// compare that.
func (s *session) foretold(
	ctx context.Context, run func() error, out pgwire.RowWriter,
) (ok bool, err error) {
	for range retries {
		if !s.Open(ctx) {
			return false, nil
		}
		if err = run(); err != nil {
			_, _ = s.rollback(nobody{})
		} else {
			_, err = s.commit(ctx, out)
		}
		if e, differs := errors.AsType[*pgwire.Error](Refusal(err)); !differs || e.SQLState != "40001" {
			return true, err
		}
		state, failed := s.Node.Newest(ctx, s.wrote)
		if failed != nil {
			return true, failed
		}
		s.wrote = state.Height() + 1 // at the latest that has what came between
	}
	return true, err
}

// told runs one statement that way, and gives its answer when the body has applied.
func (s *session) told(
	ctx context.Context, one buffer.Statement, stmt sql.Statement, out pgwire.RowWriter,
) (tag string, ok bool, err error) {
	var a pgwire.Answer
	ok, err = s.foretold(ctx, func() error {
		a = pgwire.Answer{}
		n, err := s.try(ctx, one, stmt, &collected{&a})
		tag = kind.Tag(stmt, n)
		return err
	}, &collected{&a})
	if !ok || err != nil {
		return "", ok, err
	}
	if err := tell(a.Notices, out); err != nil {
		return "", true, err
	}
	for _, r := range a.Rows {
		if err := out.Row(r); err != nil {
			return "", true, err
		}
	}
	return tag, true, nil
}

// foretells reports whether a statement has to run here first.
func (s *session) foretells(cat *catalog.Catalog, stmt sql.Statement, one buffer.Statement) bool {
	_, temporary := sql.Temporary(cat, stmt)
	return temporary || s.block.Private() || s.Foretell && counts(stmt, one) ||
		s.Locks.Any() && skips(stmt, one.Text) || s.Leases.Serves(stmt)
}

// counts reports whether a statement tells more than its text.
func counts(stmt sql.Statement, one buffer.Statement) bool {
	_, makes := stmt.(*sql.CreateTableAs)
	return makes || !kind.Defines(stmt) && one.Plain == nil
}
