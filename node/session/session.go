package session

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/client/api"
	"weir/node/authn"
	_ "weir/node/collation" // for sql.Options.Collations
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/plpgsql"
	"weir/stream/value"
)

// Database is the name of a network's shared database. Maintenance is accepted as an alias, because
// clients connect to that database of PostgreSQL before their own exists.
const (
	Database    = "weir"
	Maintenance = "postgres"
)

// Sessions holds the state that all sessions of a node share, and creates the sessions.
type Sessions struct {
	// Private is the name of their database, or empty for the shared one. In a private database,
	// Shared has the sessions whose memory limits apply.
	Private string
	Shared  *Sessions

	Node             Node
	Sender           Sender
	Freshness        Freshness // nil if the node never lags
	Queries          QueryRunner
	Activity         Activity
	ReadOnly         error          // if set, every write fails with this error
	RowLocks         RowLockTable   // the row locks of open transactions
	TxnMemory        TxnMemory      // the memory of open transactions
	Sequences        SequenceCache  // leased sequence values
	Advisory         *AdvisoryLocks // nil if advisory locks are not supported
	Channels         *Channels      // nil if LISTEN is not supported
	RunWritesLocally bool           // the Sender cannot report results; see needsLocalRun
	// Wake, if set, wakes a sleeping network before a statement.
	Wake func(context.Context)
	// DefaultMaxLag bounds the lag of reads unless weir.max_lag is set.
	DefaultMaxLag time.Duration
	// Subject is that of all sessions of a light node that has a customer's token.
	Subject string
	// Settings has the values of PostgreSQL's settings that describe this node.
	Settings map[string]string
	// Writes, if set, returns the rows that blocks have written to a relation since the node started.
	Writes func(relation uint32) (inserted, updated, deleted int64)

	staleStreams staleStreams
}

var _ pgwire.Backend = (*Sessions)(nil)

// NewSession implements pgwire.Backend. The user name is the session's role.
func (n *Sessions) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	if n.Private == "" && !slices.Contains([]string{"", Database, Maintenance, p.User}, p.Database) {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: "3D000",
			Message: fmt.Sprintf("database %q does not exist", p.Database),
			Hint:    "The shared database is " + Database + ".",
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
	p.Subject = cmp.Or(p.Subject, n.Subject)
	vars, err := newSettings(p)
	if err != nil {
		return nil, err
	}
	s := &session{
		Sessions: n, role: p.User, vars: vars, pid: p.PID, client: pgwire.ConnectionOf(ctx),
		outerVars: Vars{},
	}
	if err := s.checkLogin(ctx); err != nil {
		return nil, err
	}
	s.initial, s.hadCustom = maps.Clone(s.vars), s.vars.custom() != nil
	s.txn = newTxn(s, s.role, s.pid, &n.Queries, &n.RowLocks, &cmp.Or(n.Shared, n).TxnMemory)
	s.setSubject(p.Subject)
	s.client.SetVariableSource(func(name string) string { return s.vars[name] })
	s.client.SetFormatSource(s.vars.Formats)
	s.client.SetNarrowNumerics(func() bool { return s.narrowNumerics(ctx) })
	s.client.SetStatementTimeout(func() time.Duration { return s.vars.Duration(statementTimeout) })
	s.activity = n.Activity.register(p, s.client.Endpoints().TLS)
	s.initResources()
	return s, nil
}

// session is the state of one connection, or of a single query without a connection; see BindQuery.
// It never reads a state older than its own last write.
type session struct {
	*Sessions
	role      string
	vars      Vars // nil for BindQuery, whose queries cannot read the system catalogs
	pid       uint32
	lastWrite int64 // the height of its last write

	subject string // the customer, or ""; it never changes
	Sender  Sender // that of Sessions, with the subject; see setSubject

	askedPath api.SearchPath // of an HTTP request; it replaces the role's default

	initial   Vars          // the settings at connection time
	hadCustom bool          // vars has had a custom setting; only the login and Assign add any
	lag       time.Duration // of the most recently chosen state, if it exceeds DefaultMaxLag

	lastValues []tx.Numbers    // the last value taken from each sequence, most recent last
	plans      plancache.Cache // the plan cache
	describing bool            // the statement that is being bound will not run

	request context.Context // set if the caller has a token that is limited to some relations

	client    *pgwire.Connection // nil without a connection
	activity  *activityEntry     // its row of pg_stat_activity
	resources *Resources         // nil without a connection
	dump      dumpState

	status       byte        // pgwire's transaction status, or 0 if no transaction is open
	asOf         State       // the transaction's fixed read snapshot, if it has one
	readsPast    bool        // the client has chosen asOf
	sealedRead   error       // if set, the transaction cannot commit writes; see checkSealedRead
	txn          transaction // what the transaction has done so far
	implicit     bool        // the transaction is implicit
	optimistic   bool        // the transaction's statements run locally at once
	statementSet bool        // the transaction is a statement set of Flink

	outerVars    Vars           // the values of settings before SET LOCAL changed them
	rollbackVars Vars           // the settings to restore on rollback; nil if none changed
	noticed      []pgwire.Error // the notices of the transaction's local runs; see newNotices
	txnID        uint64         // the transaction's ID, or 0 if none has been assigned

	setvals map[uint32]Setval // of the transaction, by sequence
	clock   int64             // the last value of clock_timestamp() in a write
}

var _ pgwire.Session = (*session)(nil)

// TxStatus implements pgwire.Session.
func (s *session) TxStatus() byte {
	if s.status == 0 {
		return pgwire.TxIdle
	}
	return s.status
}

// Close implements pgwire.Session. It rolls back any open transaction.
func (s *session) Close() {
	_ = s.keepSetvals(s.setvals, discardWriter{})
	s.resources.Close()
	s.dump.releaseAll()
	s.staleStreams.publish(s, time.Now().Add(workersConnectWithin))
	s.releaseTxnID()
	s.txn.Reset()
	s.txn.Release()
	s.txn.setTemporaries(nil)
	s.activity.unregister()
}

// bound is a bound statement together with the state that it reads.
type bound struct {
	stmt   sql.Statement
	state  State
	system bool // it reads system catalogs, whose current rows are embedded in the plan

	wireTypes     []pgwire.Column // of a system query's columns; see pgcatalog.WireTypes
	path          []string        // the search path that was used; nil means only public
	pathSetting   string          // the value of search_path that it came from
	validatorPath []string        // the search path to send to validators; nil: the role's default

	formats value.Settings // the session's format settings at bind time
	role    string         // current_user at bind time

	inlined string // the text with its parameters, if it was bound from that
	// otherValues is set if stmt has the values of an earlier execution; see rebindToSend.
	otherValues bool
	commutes    bool // it runs in a transaction that can pass on its locks; see txn_commute.go

	substitute *pgcatalog.Substitute // what runs in place of a statement of a dump
	block      *plpgsql.Unit         // a DO block that the session interprets; see do.go
}

// bind chooses the state that a statement reads and binds the statement against that state's
// catalog, in order to describe it. The queries of a connection can also use the system catalogs
// and their functions.
func (s *session) bind(ctx context.Context, raw *plancache.Raw, o sql.Options) (*bound, error) {
	state, err := s.stateFor(ctx, raw)
	if err != nil {
		return nil, err
	}
	if authn.CallerOf(ctx).Relations != nil {
		s.request = ctx
	}
	return s.bindOver(state, raw, o, pgcatalog.Transactions{})
}

// stateFor returns the state that a statement reads: the one that AS OF HEIGHT specifies, or else
// the session's current one.
func (s *session) stateFor(ctx context.Context, raw *plancache.Raw) (State, error) {
	if raw.Clauses.AsOf == nil && isSessionLocal(raw) {
		return s.localState(ctx)
	}
	if err := s.checkAssumedRole(ctx); err != nil {
		return nil, err
	}
	if h := raw.Clauses.AsOf; h != nil {
		return s.Node.At(ctx, int64(*h)) // the grammar allows at most 63 bits
	}
	if err := s.checkFreshness(ctx); err != nil {
		return nil, err
	}
	if changesRows(raw) { // whether it commutes is known once it is bound
		return s.current(ctx)
	}
	return s.newest(ctx)
}

// newest returns the state for a statement without AS OF HEIGHT. That is the open transaction's
// local state or snapshot if it has one, and otherwise the node's newest state.
func (s *session) newest(ctx context.Context) (State, error) {
	if _, err := s.txn.catchUp(ctx); err != nil {
		return nil, err
	}
	return s.current(ctx)
}

// current is newest for a statement that may commute, or that reads no rows.
func (s *session) current(ctx context.Context) (State, error) {
	if s.txn.Local != nil {
		return s.txn.Local, nil
	}
	if s.asOf != nil {
		return s.asOf, nil
	}
	state, err := s.Node.Newest(s.vars.WithLag(ctx), s.lastWrite)
	if err == nil {
		state, err = s.txn.WithTemporaries(state)
	}
	if err == nil && s.optimistic && s.vars.Isolation() != readCommitted {
		s.asOf = state // the first statement takes the transaction's snapshot
	}
	return state, err
}

// bindOver binds a statement. Every statement that a session runs passes through it.
func (s *session) bindOver(
	state State, raw *plancache.Raw, o sql.Options, xacts pgcatalog.Transactions,
) (*bound, error) {
	b, err := s.bindAny(state, raw, o, xacts)
	if c, ok := state.(StatementChecker); ok && err == nil {
		err = c.CheckStatement(raw.Text, b.stmt)
	}
	return b, err
}

func (s *session) bindAny(
	state State, raw *plancache.Raw, o sql.Options, xacts pgcatalog.Transactions,
) (*bound, error) {
	raw.Memory = &s.Queries.Pool
	rolePath, err := resolvePath(state, s.currentRole(), s.askedPath)
	if err != nil {
		return nil, err
	}
	rules := state.TxLimits().Rules
	o.Role, o.Rules = s.currentRole(), rules
	o.Temporary = rules.Supports(feature.TemporaryTables) && s.role != ""
	// Validators that replay a query bind its text themselves. On a version that is not writable, a
	// write is bound only to be described, and should fail with the advice to upgrade.
	if raw.ReadOnly() || !rules.Writable() {
		o.Rules, o.Collations = protocol.Rules{}.OnNetwork(rules), true
	}
	o.Settings, o.Caller = s.vars.Formats(), s.caller()
	o.CheckBodies = !slices.Contains([]string{"off", "false"}, s.vars["check_function_bodies"])
	o.RowSecurity, _ = state.(sql.RowSecurity)
	o.Barrier = s.barrier(state)
	b := &bound{state: state, pathSetting: s.vars[searchPath], formats: o.Settings, role: o.Role}
	if rules.Supports(feature.Schemas) {
		b.path = s.vars.Path(rolePath)
		if path, ok := pgcatalog.RestoredPath(&raw.Raw, s.vars, rolePath); ok {
			b.path = path
		}
		if !slices.Equal(b.path, rolePath) {
			b.validatorPath = b.path
		}
		o.Path = b.path
	}
	if s.vars != nil && raw.UsesSystemCatalog() {
		if system, err := s.bindSystem(state, raw, o, xacts, rolePath); system != nil || err != nil {
			return system, err
		}
	}
	written := s.txn.Local != nil || !s.txn.Buffer.Empty() // the state's row counts are then too low
	if sub := pgcatalog.SubstituteFor(&raw.Raw, state, s.vars); sub != nil &&
		(sub.Reloads == nil || !written) {
		b.stmt, b.substitute = &sql.Release{What: sub.Tag}, sub
		return b, nil
	}
	b.stmt, err = raw.Bind(state.Catalog(), o)
	if tag, skips := pgcatalog.SkipsDrop(&raw.Raw, err, s.vars); skips {
		b.stmt = &sql.Release{What: tag}
		return b, nil
	}
	if err != nil {
		return b, err
	}
	if b.block = s.sessionBlock(raw, state); b.block != nil {
		b.stmt = &sql.Release{What: "DO"}
	}
	return b, s.checkBound(raw, b)
}

// bindOverlaid binds a statement with the system catalogs, and returns their relations, or nil if
// it names none. The definitions that functions return are deferred, unless the binder needs them.
func bindOverlaid(raw *plancache.Raw, source pgcatalog.Source, o sql.Options) (
	stmt sql.Statement, views pgcatalog.Views, err error,
) {
	for _, source.Deferred = range []bool{true, false} {
		var cat *catalog.Catalog
		if cat, views = pgcatalog.Overlay(raw.Text, source); len(views) == 0 {
			return nil, nil, nil
		}
		pgcatalog.Desugar(&raw.Raw, cat)
		if stmt, err = raw.Bind(cat, o); err == nil {
			break
		}
	}
	return stmt, views, err
}

// bindSystem binds a query over the system catalogs. It returns nil for any other statement.
func (s *session) bindSystem(
	state State, raw *plancache.Raw, o sql.Options, xacts pgcatalog.Transactions, rolePath []string,
) (_ *bound, err error) {
	source := s.catalogSource(state)
	if source.Settings, err = s.visibleSettings(state, rolePath); err != nil {
		return nil, err
	}
	source.Transactions, source.Path = xacts, o.Path
	if strings.Contains(strings.ToLower(raw.Text), "settings") {
		source.Defaults = s.withServerSettings(defaultSettings().Displayed(rolePath))
		if source.Initial = source.Defaults; s.initial != nil {
			source.Initial = s.withServerSettings(s.initial.Displayed(rolePath))
		}
	}
	stmt, views, err := bindOverlaid(raw, source, o)
	if views == nil {
		return nil, nil
	}
	if err == nil {
		err = checkLateBinding(stmt, state.Catalog())
	}
	if err != nil {
		return nil, err
	}
	if st := queryOf(stmt); st != nil && !stmt.Common().Draws {
		wireTypes := pgcatalog.WireTypes(raw.Text, st.Plan)
		if !s.describing {
			st.Plan = views.Fill(st.Plan)
		}
		b := &bound{stmt: stmt, state: state, system: true, wireTypes: wireTypes}
		return b, cmp.Or(bindSystemSettings(st, raw.Text, o.Caller), s.checkExecute(b), s.checkCopy(b))
	}
	if stmt.Common().CallsRoutines {
		if _, err := raw.Bind(state.Catalog(), o); err != nil {
			return nil, &pgwire.Error{
				SQLState: "0A000",
				Message:  "a statement that calls a routine cannot use system catalogs or session functions",
				Hint:     "Read their values first, and pass them as arguments. A DO block can do both.",
			}
		}
	}
	return nil, nil
}

// checkBound makes the checks that need the bound statement.
func (s *session) checkBound(raw *plancache.Raw, b *bound) error {
	if c, ok := b.stmt.(*sql.Copy); ok && c.Query != nil && callsRoutine(c.Query.Plan) {
		return cannotCallRoutines("COPY TO")
	}
	if err := checkLateBinding(b.stmt, b.state.Catalog()); err != nil {
		return err
	}
	if r, ok := b.stmt.(*sql.Release); ok && r.What == "COMMENT" {
		if err := pgcatalog.CheckCommentTarget(&raw.Raw, s.catalogSource(b.state)); err != nil {
			return err
		}
	}
	if err := b.stmt.Common().Misread; err != nil {
		return err
	}
	return cmp.Or(s.checkCustomer(b), s.checkContinuous(raw, b), s.checkExecute(b))
}

// checkExecute checks the functions of a query, or of rows for a stream. Validators check those of
// the statements that they run.
func (s *session) checkExecute(b *bound) error {
	info := b.stmt.Common()
	if q := queryOf(b.stmt); q != nil {
		info = q.Common()
	} else if c, ok := b.stmt.(*sql.Copy); !ok || c.Where == nil {
		if _, insert := b.stmt.(*sql.Insert); !insert {
			return nil
		}
	}
	calls := sysunits.Calls{Catalog: b.state.Catalog()}
	calls.Add(info.Bindings, info.Views)
	for _, f := range calls.Functions {
		if err := b.state.MayRead(s.currentRole(), &plan.Scan{Relation: f.Relation}); err != nil {
			return err
		}
	}
	if r := readersOf(b.state); r != nil && s.subject != "" {
		r.Customer = true
		return r.Check(s.currentRole(), calls.Functions)
	}
	return nil
}

// StatementChecker is a State that can refuse a bound statement, for reasons that its plan does not
// show.
type StatementChecker interface {
	CheckStatement(text string, stmt sql.Statement) error
}

// queryOf returns the query of a SELECT or COPY TO, or nil for any other statement.
func queryOf(stmt sql.Statement) *sql.Select {
	switch st := stmt.(type) {
	case *sql.Select:
		return st
	case *sql.Copy:
		return st.Query
	}
	return nil
}

// catalogSource returns the information from which the session's system catalogs are computed.
func (s *session) catalogSource(state State) pgcatalog.Source {
	out := pgcatalog.Source{
		State: state, Role: s.currentRole(), Database: cmp.Or(s.Private, Database), PID: s.pid,
		Client:     s.client,
		Height:     state.Height(),
		Rules:      state.TxLimits().Rules,
		Subject:    s.subject,
		Version:    "PostgreSQL " + s.vars["server_version"] + " (Weir)",
		DumpsRows:  s.dump.dumpsRows,
		EnumArrays: !state.TxLimits().Rules.Has(legacy.EnumArrayNeedsBareName),
		ReadsAll:   func(relations []uint32) bool { return s.readsAll(state, relations) },
		Server:     pgcatalog.Server{Started: s.Activity.Started, Writes: s.Writes},
	}
	out.EarlierQueries = definitionHistory{state}.earlierQueries
	if s.role != "" { // not for an Anonymous session
		out.Usage = s.Activity.Usage
		out.Functions, out.LastValue = s.resources.Functions(), s.sequenceReader(state)
		if s.Advisory != nil {
			out.Locks = func() []map[string]any { return s.Advisory.Rows(s.role) }
		}
		out.Sessions = func() []pgcatalog.Activity {
			all := s.Activity.List()
			for i := range all {
				all[i].WaitsFor = s.RowLocks.WaitsFor(all[i].PID)
			}
			return all
		}
	}
	return out
}

// checkNotAborted refuses all statements in an aborted transaction, except those that end it or
// roll it back. As in PostgreSQL, only a syntax error takes precedence over this error.
func (s *session) checkNotAborted(raw *plancache.Raw) error {
	if s.status != pgwire.TxFailed || endsTxn(raw) {
		return nil
	}
	return pgwire.ErrAborted
}

func endsTxn(raw *plancache.Raw) bool {
	return slices.Contains([]string{"ROLLBACK", "ABORT", "COMMIT", "END"}, firstWord(raw))
}

// Abort implements pgwire.Session. Only package pgwire calls it, when it sends an error.
func (s *session) Abort() {
	if s.status == 0 {
		s.activity.endAutocommit(false)
	}
	if s.status != pgwire.TxBlock {
		return
	}
	s.status = pgwire.TxFailed
	s.activity.update(func(a *pgcatalog.Activity) { a.State = abortedState })
	// The transaction must roll back at least to its last savepoint, so its locks and settings do at
	// once. Its modes stay for AND CHAIN.
	last := s.txn.ReleaseAfterAbort()
	s.resources.releaseLocksSince(last.resources)
	readOnly, isolation := s.vars[transactionReadOnly], s.vars[transactionIsolation]
	if last.vars == nil {
		last.vars = s.rollbackVars
	}
	s.vars.restore(last.vars)
	s.vars[transactionReadOnly], s.vars[transactionIsolation] = readOnly, isolation
}
