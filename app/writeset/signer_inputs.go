package writeset

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// The signer of a transaction supplies its time, its sequence values and the seed of its random
// values, so that validators reproduce what its client has seen. This file decides where the code
// and the definitions of others must not rely on these inputs.

// MaxClockLag is how far, in microseconds, the time that a signer supplies to the code of others
// may be behind the block time.
const MaxClockLag = 5_000_000

// guards says which inputs are distrusted by the relations that the current statement uses.
type guards struct {
	clock     bool // a view, a policy or a default reads the time
	sequences bool // a default takes a value that the role could not write itself
	random    bool // a default calls random()
	secrets   bool // random values may go into rows that the role cannot read
}

// SetSigner makes a member the signer of the transaction.
func (s *State) SetSigner(m auth.Member, key auth.Key) {
	s.Member, s.Signer, s.readsBlocks = m, key, m.Gateway != "" || m.Role == m.Org
}

// inForeignCode reports whether code of another party than the session's is running.
func (s *State) inForeignCode() bool {
	return len(s.code.confining) > 0 || s.code.borrowed || s.code.anonymous
}

// IsForeign reports whether a relation belongs to another party than the current user.
func (s *State) IsForeign(def *catalog.Relation) bool {
	return def.Owner != s.Member.Role && s.partyOf(def.Owner) != s.partyOf(s.Member.Role)
}

// distrustsSigner reports whether the owner of a relation distrusts the signer. An organisation
// trusts only its own keys and nodes.
func (s *State) distrustsSigner(def *catalog.Relation) bool {
	return s.IsForeign(def) || !s.readsBlocks && def.Owner != s.Member.Role
}

// defaultsCall reports whether the defaults of a relation may call a function.
func defaultsCall(def *catalog.Relation, function string) bool {
	return slices.ContainsFunc(def.Columns, func(c catalog.Column) bool {
		//weir:superlinear the names are short constants
		return bytes.Contains(c.Default, []byte(function))
	})
}

// guardTarget sets the guards for a relation that the statement writes.
func (s *State) guardTarget(def *catalog.Relation) {
	if s.X.Rules.Has(legacy.SignerChoosesRandomValues) || !s.distrustsSigner(def) {
		return
	}
	g := &s.code.guards
	g.clock = g.clock || s.isStale(s.Began) && (defaultsCall(def, nowCall) || s.readsClock(def))
	g.random = g.random || defaultsCall(def, string(volatile.Random)) && s.IsForeign(def)
	roles := s.System(units.KindAuth)
	if defaultsCall(def, string(volatile.Next)) {
		may, _ := auth.May(roles, def.ID, s.Member.Role, auth.Insert)
		g.sequences = g.sequences || !may
	}
	if !s.readsBlocks {
		may, _ := auth.MayRead(roles, def.ID, def.Owner, s.Member.Role)
		g.secrets = g.secrets || !may
	}
}

// guardReadings sets the guard of the clock for the policies that a query applies.
func (s *State) guardReadings(p plan.Node) {
	if s.isStale(s.Began) {
		for _, read := range plan.Readings(p) {
			s.guardClock(read.Relation)
		}
	}
}

// guardClock sets the guard of the clock for some relations that the statement reads.
func (s *State) guardClock(relations ...uint32) {
	for _, id := range relations {
		if def := s.Catalog().ByID(id); s.isStale(s.Began) && def != nil && s.distrustsSigner(def) {
			s.code.guards.clock = s.code.guards.clock || s.readsClock(def)
		}
	}
}

// nowCall is part of every encoded expression that reads a clock.
const nowCall = "now()"

// readsClock reports whether the query of a plain view or the policies of a relation may read the
// time. Policies with subqueries can reach it through other definitions.
func (s *State) readsClock(def *catalog.Relation) bool {
	code := []byte(def.ActivePolicies())
	if def.Kind == catalog.PlainView {
		code = append(code, def.Plan...)
	}
	s.Budget.Take(int64(len(code) >> 10))
	return def.HasPolicyQueries() || bytes.Contains(code, []byte(nowCall))
}

func (s *State) isStale(reading int64) bool {
	return reading < s.Now-MaxClockLag && !s.X.Rules.Has(legacy.SignerChoosesClock)
}

// timeFor returns the time that expressions get for one that the signer has supplied. If that
// changes a result that the client has seen, conflict detection rejects the transaction.
func (s *State) timeFor(reading int64) int64 {
	if s.isStale(reading) &&
		(s.code.guards.clock || s.inForeignCode() || s.code.running && !s.readsBlocks && !s.Scheduled) {
		return s.Now
	}
	return reading
}

// ReadClock implements fn.Clock.
func (d draws) ReadClock() int64 {
	if d.s.Clock == nil {
		return d.s.Now + d.s.Elapsed()
	}
	return d.s.timeFor(max(d.s.Clock(), d.s.Began)) + d.s.Elapsed()
}

// Elapsed returns by how many microseconds clock_timestamp() has advanced in the current statement:
// one for each call of a routine after the first, which keeps time-ordered identifiers in order.
// It does not count readings, whose number depends on the executor.
func (s *State) Elapsed() int64 {
	if s.X.Rules.Has(legacy.SignerChoosesClock) {
		return 0
	}
	return max(0, s.Entered-1)
}

// distrustsLeases reports whether sequences must ignore the values that the signer supplies.
// Validators do not record who holds a lease, or which of its values are used.
func (s *State) distrustsLeases() bool {
	return !s.X.Rules.Has(legacy.SignerReusesSequenceValues) &&
		(s.code.guards.sequences || s.inForeignCode() ||
			s.code.lentTo != "" && !s.readsBlocks && !s.Unsent)
}

// CheckRandom implements fn.RandomGuard. No source of random values would help: a caller can fail
// its own transaction until it likes the outcome.
func (d draws) CheckRandom() *value.Error {
	s := d.s
	if s.X.Rules.Has(legacy.SignerChoosesRandomValues) ||
		!s.code.guards.random && !s.inForeignCode() && s.Member.Parties == nil {
		return nil
	}
	err := value.Errorf("0A000", "random() is not supported in a script, or in a routine or a "+
		"default of another organisation, because its caller could choose the result")
	err.Fields = &value.ErrorFields{
		Hint: "Use gen_random_uuid() for identifiers. For a draw, let each party commit to a value.",
	}
	return err
}

// SignerMayKnowRandoms reports whether the current random values may follow from the signer's salt.
func (s *State) SignerMayKnowRandoms() bool {
	return s.readsBlocks || !s.code.guards.secrets && !s.inForeignCode() && s.code.lentTo == ""
}

// AppendSalt appends the bits of a tx.InputSalt to a seed.
func AppendSalt(seed []byte, salt tx.Numbers) []byte {
	seed = binary.BigEndian.AppendUint32(seed, salt.Epoch)
	seed = binary.BigEndian.AppendUint64(seed, uint64(salt.First))
	return binary.BigEndian.AppendUint32(seed, salt.Count)
}
