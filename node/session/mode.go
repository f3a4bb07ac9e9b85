package session

import (
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// execMode is how a session executes a statement. chooseMode selects it, and prepared.run has one
// case for each.
//
// Validators execute every write themselves. Under optimistic concurrency the session also runs the
// statement locally first, returns that result to the client, and sends a result digest with the
// statement at commit. Validators reject the transaction (SQLSTATE 40001) if their result differs.
// Row locks are local to this node: they make its sessions wait for each other instead of failing.
//
//	mode            applies to                         runs locally  digest  row locks
//	--------------  ---------------------------------  ------------  ------  ----------------------
//	Direct          a write outside a transaction      no (1)        no      waits, takes none
//	Optimistic      a write, volatile query or         yes           yes (2) held until the
//	                validated query in an open                               transaction ends
//	                transaction
//	ImplicitTxn     a write outside a transaction      yes           yes (2) held until it commits
//	                that needsLocalRun
//	Append          INSERT into a stream; the rows     only its      no      none
//	                are sent now or at commit          source
//	LockingRead     SELECT ... FOR UPDATE in an open   yes           of the  held until the
//	                transaction, or outside one while                locked  transaction ends (3)
//	                this node has row locks                          rows (3)
//	VolatileRead    a query that calls nextval or      yes           no      none
//	                random outside a transaction, or
//	                that readsThroughRoutines
//	SessionCall     a query that calls pg_notify, an   yes           no      none
//	                advisory lock function or the like
//	Read            any other query                    yes           no      none
//	Utility         BEGIN, SET, EXPLAIN, COPY TO, ...  yes           no      none
//
// An open transaction is an explicit one, or the implicit one around the statements of a message.
//
//  1. While this node has row locks, a dry run finds the rows to wait for.
//  2. DDL has no result to digest, and a volatile query is validated only if mustValidate.
//  3. Outside a transaction nothing is sent, and the locks are released with the statement.
type execMode uint8

const (
	modeUtility execMode = iota
	modeRead
	modeSessionCall
	modeVolatileRead
	modeLockingRead
	modeAppend
	modeDirect
	modeOptimistic
	modeImplicitTxn
)

// chooseMode returns the mode of a bound statement with the given text. It changes nothing.
func (s *session) chooseMode(b *bound, text string) execMode {
	if !b.state.TxLimits().Rules.Writable() {
		return s.modeBeforeUpgrade(b)
	}
	switch st := b.stmt.(type) {
	case *sql.Select:
		switch {
		case s.readsThroughRoutines(st, text):
			return modeVolatileRead
		case b.system && s.resources != nil && plan.Draws(st.Plan):
			return modeSessionCall
		case st.Draws:
			_, local := asOptimistic(b.state)
			alone := s.status != pgwire.TxBlock && !s.txn.HasTemporaries()
			if local && !st.Sets && (alone || st.AsOf != nil) {
				return modeVolatileRead
			}
			// Otherwise it is executed like a write: it changes data, may share sequences with the writes of
			// its transaction, or needs validators to evaluate it.
		case st.AsOf != nil: // validators would read the newest state
			return modeRead
		case st.Keys != nil && (s.inOptimisticTxn() || s.status == 0 && s.RowLocks.Any()):
			return modeLockingRead
		case !b.system && s.mustValidate(st, text):
			return modeOptimistic
		default:
			return modeRead
		}
	case *sql.Insert:
		if st.Kind == catalog.Stream {
			return modeAppend
		}
	case *sql.Copy:
		return modeUtility
	case *sql.SetConstraints:
		if s.status == 0 {
			return modeUtility // only a warning
		}
	default:
		if !isWrite(st) {
			return modeUtility
		}
	}
	switch {
	case s.status == pgwire.TxBlock:
		return modeOptimistic
	case s.needsLocalRun(b, text):
		return modeImplicitTxn
	}
	return modeDirect
}

// modeBeforeUpgrade is chooseMode for a network that is not writable. No transaction can commit a
// write there, so none has reads to validate or rows to lock. checkUpgraded has refused all writes
// but those of an upgrade.
func (s *session) modeBeforeUpgrade(b *bound) execMode {
	query, _ := b.stmt.(*sql.Select)
	switch {
	case isWrite(b.stmt):
		return modeDirect
	case query == nil:
		return modeUtility
	case b.system && s.resources != nil && plan.Draws(query.Plan):
		return modeSessionCall
	case query.Draws:
		return modeVolatileRead
	}
	return modeRead
}

// inOptimisticTxn reports whether a transaction is open that uses optimistic concurrency.
func (s *session) inOptimisticTxn() bool { return s.status == pgwire.TxBlock && s.optimistic }

// needsLocalRun reports whether a write outside a transaction depends on something that only this
// node has (temporary relations, the row locks that SKIP LOCKED skips, cached sequence values), or
// has a result that the Sender cannot report, as on a light node.
func (s *session) needsLocalRun(b *bound, text string) bool {
	cat := b.state.Catalog()
	_, temporary := sql.Temporary(cat, b.stmt)
	return temporary || s.txn.HasTemporaries() ||
		s.RowLocks.Any() && usesSkipLocked(b.stmt, text) ||
		s.Sequences.Covers(b.stmt) ||
		s.RunWritesLocally && (resultDependsOnData(cat, b.stmt) || s.assumedRole() != "")
}

// resultDependsOnData reports whether the row count or the rows that a write returns are known only
// by running it.
func resultDependsOnData(cat *catalog.Catalog, stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.CreateTableAs, *sql.Correction:
		return true
	}
	return !isDDL(stmt) && asSimpleInsert(stmt, cat) == nil
}
