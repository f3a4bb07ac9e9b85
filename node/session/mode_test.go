package session

import (
	"context"
	"testing"

	"weir/app/tx"
	"weir/node/plancache"
	"weir/protocol"
	"weir/stream/sql"
)

// optimisticNode serves the states of a fakeNode as those of a network with optimistic concurrency.
type optimisticNode struct{ *fakeNode }

func (n optimisticNode) Newest(context.Context, int64) (State, error) {
	return panickingState{fakeState: n.states[len(n.states)-1]}, nil
}

// panickingState is an OptimisticState whose Try panics, because choosing a mode must not
// run anything.
type panickingState struct{ *fakeState }

func (panickingState) BeginLocal(string, int64, bool, TempRelations) (LocalTxn, error) {
	panic("a statement was run")
}

// oldNode has a protocol version that is not writable.
type oldNode struct{ *fakeNode }

func (o oldNode) Newest(context.Context, int64) (State, error) {
	return oldState{o.states[len(o.states)-1]}, nil
}

type oldState struct{ *fakeState }

func (o oldState) TxLimits() tx.Limits {
	return tx.LimitsOf(protocol.For(protocol.OldestWritable - 1))
}

// The statements of TestChooseMode.
const (
	sqlQuery        = "SELECT * FROM t"
	sqlForUpdate    = "SELECT * FROM t FOR UPDATE"
	sqlVolatile     = "SELECT random()"
	sqlInsert       = "INSERT INTO t VALUES (7)"
	sqlRemove       = "DELETE FROM t WHERE id = 1"
	sqlSkipLocked   = "DELETE FROM t WHERE id IN (SELECT id FROM t FOR UPDATE SKIP LOCKED)"
	sqlAppendRow    = "INSERT INTO s VALUES (1)"
	sqlCreate       = "CREATE TABLE u (id int PRIMARY KEY)"
	sqlConstraints  = "SET CONSTRAINTS ALL DEFERRED"
	sqlSystem       = "SELECT relname FROM pg_class"
	sqlReadOfStream = "SELECT * FROM s"
)

// after returns a setup that runs some statements.
func after(text string) func(*testing.T, *session) {
	return func(t *testing.T, s *session) { ask(t, s, text) }
}

// modeCase is a state of a session, and the mode that each statement must have in it.
type modeCase struct {
	name  string
	setup func(*testing.T, *session)
	want  map[string]execMode
}

func TestChooseMode(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "CREATE STREAM s (n int)")
	for _, c := range []modeCase{
		{"idle", func(*testing.T, *session) {}, map[string]execMode{
			sqlQuery: modeRead, sqlForUpdate: modeRead, sqlSystem: modeRead,
			sqlVolatile: modeVolatileRead,
			sqlInsert:   modeDirect, sqlRemove: modeDirect, sqlSkipLocked: modeDirect,
			sqlCreate:    modeDirect,
			sqlAppendRow: modeAppend, sqlConstraints: modeUtility, "BEGIN": modeUtility,
			"EXPLAIN " + sqlRemove: modeUtility, "COPY t TO STDOUT": modeUtility,
			"SELECT pg_notify('a', 'b')":                                 modeSessionCall,
			"CREATE TEMP TABLE u (id int)":                               modeImplicitTxn,
			"WITH d AS (" + sqlRemove + " RETURNING id) SELECT * FROM d": modeDirect,
		}},
		{"another session holds a row lock", func(_ *testing.T, s *session) {
			s.RowLocks.TryAcquire(newLockOwner(2), RowLockSet{Exclusive: []string{"row"}})
		}, map[string]execMode{
			sqlQuery: modeRead, sqlForUpdate: modeLockingRead, sqlRemove: modeDirect,
			sqlSkipLocked: modeImplicitTxn,
		}},
		{"light node", func(_ *testing.T, s *session) { s.RunWritesLocally = true }, map[string]execMode{
			sqlQuery: modeRead, sqlInsert: modeDirect, sqlCreate: modeDirect, sqlAppendRow: modeAppend,
			sqlRemove: modeImplicitTxn, sqlInsert + " RETURNING id": modeImplicitTxn,
			"CREATE TABLE u AS " + sqlQuery: modeImplicitTxn,
		}},
		{"explicit transaction", after("BEGIN"), map[string]execMode{
			sqlQuery: modeRead, sqlForUpdate: modeLockingRead, sqlVolatile: modeOptimistic,
			sqlInsert: modeOptimistic, sqlCreate: modeOptimistic, sqlConstraints: modeOptimistic,
			sqlAppendRow: modeAppend, "COMMIT": modeUtility,
		}},
		{"explicit transaction with a write", after("BEGIN; " + sqlAppendRow), map[string]execMode{
			sqlReadOfStream: modeRead,
		}},
		{"serializable", after("BEGIN ISOLATION LEVEL SERIALIZABLE"), map[string]execMode{
			sqlQuery: modeOptimistic, sqlForUpdate: modeLockingRead, sqlSystem: modeRead,
		}},
		{"implicit transaction with a write", func(t *testing.T, s *session) {
			s.BeginImplicit(t.Context())
			ask(t, s, sqlAppendRow)
		}, map[string]execMode{
			sqlReadOfStream: modeRead, sqlQuery: modeRead, sqlRemove: modeOptimistic,
		}},
		{"version that is not writable", func(t *testing.T, s *session) {
			s.Node = oldNode{l}
			ask(t, s, "BEGIN ISOLATION LEVEL SERIALIZABLE")
		}, map[string]execMode{
			sqlQuery: modeRead, sqlForUpdate: modeRead, sqlVolatile: modeVolatileRead,
			sqlInsert: modeDirect, sqlCreate: modeDirect, "COMMIT": modeUtility,
			"SELECT pg_notify('a', 'b')": modeSessionCall,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := connect(t, l).(*session)
			s.Node = optimisticNode{l}
			c.setup(t, s)
			for text, want := range c.want {
				raws, err := plancache.Parse(text, "")
				if err != nil {
					t.Fatalf("%s: %v", text, err)
				}
				if b, err := s.bind(t.Context(), &raws[0], sql.Options{}); err != nil {
					t.Errorf("%s: %v", text, err)
				} else if got := s.chooseMode(b, text); got != want {
					t.Errorf("%s: mode %d, want %d", text, got, want)
				}
			}
		})
	}
}
