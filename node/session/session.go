package session

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	txsql "weir/app/statement"
	"weir/app/tx"
	_ "weir/node/collation" // for sql.Options.Collations
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Database is the name of the one database of a network. Programs also connect to the one that
// every PostgreSQL has for looking around before theirs exists; here that is the same.
const (
	Database    = "weir"
	Maintenance = "postgres"
)

// Sessions answers the statements of clients over one node.
type Sessions struct {
	Node      Node
	Sender    Sender
	Freshness Freshness // nil: the node never lags
	Queries   Queries
	Activity  Activity
	ReadOnly  error        // refuses every write; nil allows writes
	Locks     RowLockLocks // rows of transaction blocks
	Blocks    Blocks       // memory of transaction blocks
	Leases    Room         // numbers of sequences
	Advisory  *Locks       // nil: there are none
	Channels  *Channels    // nil: nobody can listen
	Foretell  bool         // the Sender cannot report results: see needsLocalRun
}

var _ pgwire.Backend = (*Sessions)(nil)

// NewSession implements pgwire.Backend: the user is the role.
func (n *Sessions) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	if !slices.Contains([]string{"", Database, Maintenance, p.User}, p.Database) {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: "3D000",
			Message: fmt.Sprintf("database %q does not exist", p.Database),
			Hint:    "The database is " + Database + ".",
		}
	}
	known, err := n.Node.HasRole(p.User)
	if err != nil {
		return nil, err
	}
	if !known {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: "28000",
			Message: fmt.Sprintf("role %q does not exist", p.User),
		}
	}
	if err := checkSettings(p); err != nil {
		return nil, err
	}
	s := &session{
		Sessions: n, role: p.User, vars: newSettings(p), pid: p.PID, client: pgwire.ConnectionOf(ctx),
		outside: vars{},
	}
	s.initial = maps.Clone(s.vars)
	s.block = newTxn(s, s.role, s.pid, &n.Queries, &n.Locks, &n.Blocks)
	s.client.SetVariableSource(func(name string) string { return s.vars[name] })
	s.client.SetFormatSource(s.vars.Formats)
	s.client.OnError(s.fail)
	s.client.SetStatementTimeout(func() time.Duration { return s.vars.Duration(statementTimeout) })
	s.does = n.Activity.Connected(p)
	s.opened()
	return s, nil
}

// session is one connection, or one query of nobody: see Ask. It never reads below the height of
// its own last write, and a transaction block reads as of its BEGIN.
type session struct {
	*Sessions
	role  string
	vars  vars // nil: of nobody, who cannot ask about himself
	pid   uint32
	wrote int64 // height of the last write

	initial vars          // as the connection began
	lagging *pgwire.Error // the warning about the state that was chosen last; nil: none

	drawn []tx.Numbers    // the last numbers of sequences, the latest one last
	known plancache.Known // the queries that it repeats

	client *pgwire.Connection // nil: none
	does   *Session           // for others to see
	own    *CallSession       // nil: it is that of nobody

	status   byte  // pgwire's transaction status; 0 is idle
	asOf     State // in a block: the state at BEGIN
	block    Block // what it has done so far
	implicit bool  // in a block: of the statements of one message
	ahead    bool  // in a block: its statements run at once

	inserted []insertedRow // in a block that is not tried: see expected
	outside  vars          // in a block: what variables were before it set them for itself
	undo     vars          // in a block that has set variables: what they are after a rollback
	number   uint64        // in a block: what pg_current_xact_id has told; 0: nobody has asked
}

var _ pgwire.Session = (*session)(nil)

// TxStatus implements pgwire.Session.
func (s *session) TxStatus() byte {
	if s.status == 0 {
		return pgwire.TxIdle
	}
	return s.status
}

// Close implements pgwire.Session. What a block has buffered is forgotten.
func (s *session) Close() {
	s.own.Close()
	s.forgetNumber()
	s.block.Reset()
	s.block.LetGo()
	s.does.Gone()
}

// bound is a statement with the state that it reads.
type bound struct {
	stmt   sql.Statement
	state  State
	system bool // it reads what stands beside the catalog, with the rows of now

	vectors []uint32 // of the columns of a system query: see pgcatalog.Vectors
	path    []string // along which names were looked up; nil: public alone
	text    string   // of the variable that says so
	send    []string // the same for validators; nil: that of the role

	ordered plan.Node      // the source of an INSERT in its written order: see checkInsertOrder
	formats value.Settings // of the session when it was bound
}

// bind chooses the state that a statement reads, and binds it over that state's catalog, for its
// description. Queries of connections see the relations and functions of the system too.
func (s *session) bind(ctx context.Context, raw *plancache.Raw, o sql.Options) (*bound, error) {
	state, err := s.stateFor(ctx, raw)
	if err != nil {
		return nil, err
	}
	return s.bindOver(state, raw, o, pgcatalog.Transactions{})
}

// stateFor is the state that a statement reads: what AS OF HEIGHT asks for, else the newest.
func (s *session) stateFor(ctx context.Context, raw *plancache.Raw) (State, error) {
	if h := raw.Clauses.AsOf; h != nil {
		return s.Node.At(ctx, int64(*h)) // the grammar takes no more than 63 bits
	}
	if local(raw) {
		return s.localState(ctx)
	}
	if err := s.refresh(ctx); err != nil {
		return nil, err
	}
	return s.newest(ctx)
}

// newest is the state that a statement reads that asks for no height.
func (s *session) newest(ctx context.Context) (State, error) {
	if s.block.Trial != nil {
		return s.block.Trial, nil
	}
	if s.asOf != nil {
		return s.asOf, nil
	}
	state, err := s.Node.Newest(s.vars.WithLag(ctx), s.wrote)
	if err == nil {
		state, err = s.block.See(state)
	}
	if err == nil && s.ahead && s.vars.Level() != readCommitted {
		s.asOf = state // the first statement of a block chooses
	}
	return state, err
}

func (s *session) bindOver(
	state State, raw *plancache.Raw, o sql.Options, asked pgcatalog.Transactions,
) (*bound, error) {
	own, err := state.Path(s.role)
	if err != nil {
		return nil, err
	}
	rules := state.TxLimits().Rules
	if !rules.JoinsInWrites {
		if err := sql.CheckWriteJoins(&raw.Raw); err != nil {
			return nil, err
		}
	}
	o.Role, o.Members, o.Schemas = s.role, rules.Members, rules.Schemas
	o.Programs, o.Temporary = rules.Programs, rules.Programs && s.role != ""
	if o.Features = txsql.Features(rules); raw.ReadOnly() {
		o.Features = sql.AllFeatures() // where validators replay a query, they bind its text themselves
		o.Collations = true
	}
	o.StrictStatements = true // refuse here what validators of earlier versions would get wrong
	o.Settings = s.vars.Formats()
	b := &bound{state: state, text: s.vars[searchPath], formats: o.Settings}
	if o.Schemas {
		if b.path = s.vars.Path(own); !slices.Equal(b.path, own) {
			b.send = b.path
		}
		o.Path = b.path
	}
	if s.vars != nil && raw.Asks() {
		source := s.source(state)
		if source.Settings, err = s.shown(state, own); err != nil {
			return nil, err
		}
		source.Transactions, source.Path = asked, o.Path
		if cat, views := pgcatalog.Overlay(raw.Text, source); len(views) > 0 {
			stmt, err := raw.Bind(cat, o)
			if err != nil {
				return nil, err
			}
			if st := queryOf(stmt); st != nil && !stmt.Common().Draws {
				vectors := pgcatalog.Vectors(raw.Text, st.Plan)
				st.Plan = views.Fill(st.Plan)
				return &bound{stmt: stmt, state: state, system: true, vectors: vectors}, nil
			}
		}
	}
	if b.stmt, err = raw.Bind(state.Catalog(), o); err == nil && !rules.RowOrder {
		err = b.withoutRowOrder(raw, o)
	}
	return b, err
}

// queryOf is the query that a statement answers, as rows or as COPY data; nil if it is another
// one.
func queryOf(stmt sql.Statement) *sql.Select {
	switch st := stmt.(type) {
	case *sql.Select:
		return st
	case *sql.Copy:
		return st.Query
	}
	return nil
}

// source is what the session's queries can learn about it and the catalog.
func (s *session) source(state State) pgcatalog.Source {
	out := pgcatalog.Source{
		State: state, Role: s.role, Database: Database, PID: s.pid, Client: s.client,
		Version: "PostgreSQL " + s.vars["server_version"] + " (Weir)",
	}
	if s.role != "" { // see Guest
		out.Functions = s.own.Functions()
		if s.Advisory != nil {
			out.Locks = func() []map[string]any { return s.Advisory.Rows(s.role) }
		}
		out.Sessions = func() []pgcatalog.Activity {
			all := s.Activity.List()
			for i := range all {
				all[i].WaitsFor = s.Locks.WaitsFor(all[i].PID)
			}
			return all
		}
	}
	return out
}

// allowed refuses everything but the end of a block that has failed.
// It comes before any other error but one of syntax, as in PostgreSQL.
func (s *session) allowed(raw *plancache.Raw) error {
	if s.status != pgwire.TxFailed {
		return nil
	}
	switch firstWord(raw) {
	case "ROLLBACK", "ABORT", "COMMIT", "END":
		return nil
	}
	return &pgwire.Error{
		SQLState: "25P02",
		Message:  "current transaction is aborted, commands ignored until end of transaction block",
	}
}

// fail marks a block as failed: only its end is accepted then.
func (s *session) fail() {
	if s.status == pgwire.TxBlock {
		s.status = pgwire.TxFailed
		s.block.Failed()
	}
}
