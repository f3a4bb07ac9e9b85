package pgwire

import (
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// TestAnyMinorVersionIsNegotiated checks that a client that requests a newer 3.x is told to use
// 3.0.
func TestAnyMinorVersionIsNegotiated(t *testing.T) {
	addr, _ := serve(t, &memory{}, Limits{})
	for version, want := range map[uint32]string{
		3<<16 | 1: "v R S", 3<<16 | 9999: "v R S", 3 << 16: "R S S", 4 << 16: "E0A000",
	} {
		c := dial(t, addr)
		c.send(&pgproto3.StartupMessage{
			ProtocolVersion: version, Parameters: map[string]string{"user": "u"},
		})
		c.expect(want)
	}
}

// TestErrorNamesWhatItIsAbout checks the error fields by which clients identify a violated
// constraint.
func TestErrorNamesWhatItIsAbout(t *testing.T) {
	m := errorResponse(&Error{
		SQLState: "23505", Schema: "s", Table: "t", Column: "c", DataType: "d", Constraint: "n",
	}, severityError)
	if m.SchemaName != "s" || m.TableName != "t" || m.ColumnName != "c" || m.DataTypeName != "d" ||
		m.ConstraintName != "n" {
		t.Errorf("%+v", m)
	}
}
