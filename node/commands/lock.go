package commands

import (
	"context"
	"slices"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
)

// modes lists the modes of LOCK TABLE, weakest first.
var modes = [][]string{
	{"access", "share"},
	{"row", "share"},
	{"row", "exclusive"},
	{"share", "update", "exclusive"},
	{"share", "row", "exclusive"},
	{"share"},
	{"exclusive"},
	{"access", "exclusive"},
}

// lock parses LOCK [TABLE] names [IN mode MODE] [NOWAIT]. No table lock is taken. A transaction
// reads from a snapshot, which already provides what ACCESS SHARE guarantees. The stronger modes
// would block concurrent writers; instead validators check the later reads, so that COMMIT fails if
// a concurrent write has changed them.
func (s *connection) lock(r *dispatch.Reader) (pgwire.Statement, error) {
	r.Word("table")
	var names []string
	for {
		r.Word("only")
		name, err := r.QualifiedName()
		if err != nil {
			return nil, err
		}
		names = append(names, name)
		r.Sign("*")
		if !r.Sign(",") {
			break
		}
	}
	mode := len(modes) - 1
	if r.Word("in") {
		if mode = slices.IndexFunc(modes, func(m []string) bool { return r.Word(m...) }); mode < 0 ||
			!r.Word("mode") {
			return nil, r.Syntax()
		}
	}
	r.Word("nowait")
	return s.inner.Action(r.Source(), "LOCK TABLE",
		func(ctx context.Context, _ pgwire.RowWriter) error {
			if s.inner.TxStatus() == pgwire.TxIdle {
				return &pgwire.Error{
					SQLState: "25P01", Message: "LOCK TABLE can only be used in transaction blocks",
				}
			}
			for _, name := range names {
				p, err := s.inner.Prepare(ctx, "TABLE "+name, nil)
				if err == nil {
					// This checks the SELECT privilege. It reads no rows, so they may be stale.
					_, err = s.inner.Bound(session.WithLag(ctx, 0), p, nil)
				}
				if err != nil {
					return withoutPosition(err)
				}
			}
			if mode > 0 {
				s.inner.LockTable()
			}
			return nil
		}), r.End()
}
