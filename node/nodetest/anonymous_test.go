package nodetest_test

import (
	"errors"
	"strings"
	"testing"

	"weir/client/api"
	"weir/protocol"
)

func TestAnonymousCallerHasNoEmptyRole(t *testing.T) {
	n := startViewNet(t, 4)
	for _, query := range []string{
		"SELECT current_user", "SELECT tablename FROM pg_tables WHERE tableowner = session_user",
	} {
		_, err := n.web.Query(t.Context(), query)
		e, ok := errors.AsType[*api.Error](err)
		if !ok || !strings.Contains(e.Message, "without a role") {
			t.Errorf("%s: %v", query, err)
		}
	}
	res, err := n.web.Query(t.Context(), "SELECT oid FROM pg_roles WHERE rolname = ''")
	if err != nil || len(res.Rows) > 0 {
		t.Errorf("roles without a name: %v, %v", res, err)
	}
}

func TestTrustedClientActsAsTheOrganisation(t *testing.T) {
	res, err := startViewNet(t, protocol.Newest).web.Query(t.Context(), "SELECT current_user")
	if err != nil || *res.Rows[0][0] != "weir" {
		t.Errorf("got %v, %v", res, err)
	}
}
