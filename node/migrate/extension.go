package migrate

import (
	"errors"

	"weir/client/api"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
)

// withoutNotices is the output of a statement that sends nothing but notices.
type withoutNotices struct{ pgwire.RowWriter }

func (withoutNotices) Notice(*pgwire.Error) error { return nil }

// checkExtension accepts the extensions that a session accepts. They need no statement in a plan.
func checkExtension(name string) error {
	err := pgcatalog.CreateExtension(name, true, withoutNotices{})
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return &api.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
	}
	return err
}
