package writeset

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// Leases supplies the sequence values that a node leased in advance, for statements whose client
// has already seen them.
type Leases interface {
	// Take returns the next leased value of a sequence. ok is false if the sequence's counter should
	// supply it instead.
	Take(sequence uint32, def *catalog.Sequence, at Counter) (
		n int64, ok bool, err *value.Error,
	)
}

// localLeases is the Leases of a session, whose node knows how much of its last lease is left.
type localLeases interface {
	// Unused returns how many of the values up to at.Last have not been handed out.
	Unused(sequence uint32, def *catalog.Sequence, at Counter) uint32
}

// SequenceUse tracks a transaction's use of sequences, for currval and lastval. It is not
// replicated state.
type SequenceUse struct {
	Last    map[uint32]int64  // last value, by sequence
	Latest  uint32            // the sequence used most recently
	own     bool              // the transaction itself has called nextval
	allowed map[uint32]string // the role last found to have USAGE
	// lent is like Last, without the values that the signer has supplied.
	lent map[uint32]int64
}

func newSequenceUse() *SequenceUse {
	return &SequenceUse{
		Last: map[uint32]int64{}, allowed: map[uint32]string{}, lent: map[uint32]int64{},
	}
}

// draws implements the volatile functions for a statement's expressions.
type draws struct{ s *State }

// EvalAs evaluates a default for a referential action. As in PostgreSQL, that has the privileges of
// the table's owner, who could otherwise call setval with the signer's privileges.
func (s *State) EvalAs(table *catalog.Relation, e expr.Expr) ([]value.Datum, *tx.Reject) {
	s.guardTarget(table)
	if !s.X.Rules.Has(legacy.SetDefaultAsSigner) && table.Owner != s.Member.Role {
		defer s.Restore(s.Rights())
		if s.Member = (auth.Member{Role: table.Owner}); expr.CallsRoutine(e) {
			s.withholdIdentity()
		}
	}
	if expr.CallsRoutine(e) || expr.ChangesSequence(e) {
		if rej := s.mayCallDefaults(table); rej != nil {
			return nil, rej
		}
	}
	return s.Eval([]expr.Expr{e})
}

// Sequence returns a sequence on which the signer has one of the privileges in want, or UPDATE.
func (s *State) Sequence(id uint32, want auth.Rights) (*catalog.Relation, *value.Error) {
	def := s.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return nil, value.Errorf("42P01", "sequence %d does not exist", id)
	}
	rej := s.MayChange(def)
	if rej == nil && want == auth.Update && len(s.code.confining) > 0 {
		rej = s.MayAct("call setval")
	}
	if rej != nil {
		return nil, rej.ScalarError()
	}
	if s.Sequences == nil {
		s.Sequences = newSequenceUse()
	}
	role, known := s.Sequences.allowed[id]
	if want == auth.Insert && known && role == s.Member.Role || s.session && catalog.IsTemporary(id) {
		return def, nil
	}
	may, err := s.mayUseSequence(def, s.Member.Role, want)
	if rej := cmp.Or(Refusal(err), s.MayUse(id, s.Member.Role)); rej != nil {
		return nil, value.Errorf(rej.SQLState, "%s", rej.Message)
	}
	if !may && !s.Member.Network {
		return nil, value.Errorf("42501", "permission denied for sequence %s", def.Name)
	}
	if want == auth.Insert {
		s.Sequences.allowed[id] = s.Member.Role
	}
	return def, nil
}

// mayUseSequence reports whether a role has one of the privileges in want, or UPDATE.
func (s *State) mayUseSequence(def *catalog.Relation, role string, want auth.Rights) (bool, error) {
	roles := s.System(units.KindAuth)
	rights, err := auth.RightsOn(roles, def.ID, role)
	if err == nil && rights&(want|auth.Update) == 0 && def.Sequence.Table != 0 {
		rights, err = auth.RightsOn(roles, def.Sequence.Table, role)
		if want == auth.Insert && rights&(want|auth.Update) == 0 {
			rights |= s.columnsOn(def.Sequence.Table, role).Rights()
		}
		// The writers of a table may call nextval on its sequences, but not setval.
		if want == auth.Update && !s.X.Rules.Has(legacy.TableWritersSetSequences) &&
			s.MayOwn(def) != nil {
			rights = 0
		}
	}
	return rights&(want|auth.Update) != 0, err
}

// isLent reports whether the values that the signer supplies for a sequence are ignored, because it
// must not choose what nextval and currval return: in code that distrusts it, and in a definer if
// the session's role cannot lease from the sequence.
func (s *State) isLent(def *catalog.Relation) bool {
	if s.distrustsLeases() {
		return true
	}
	if s.code.lentTo == "" {
		return false
	}
	may, err := s.mayUseSequence(def, s.code.lentTo, auth.Insert)
	return Refusal(err) != nil || !may
}

// Counter returns the current state of a sequence.
func (s *State) Counter(def *catalog.Relation) Counter {
	return DecodeCounter(s.meta(def.ID).Get(units.SequenceKey(def.ID)), def.Sequence)
}

// SetCounter stores the state of a sequence.
func (s *State) SetCounter(def *catalog.Relation, c Counter) {
	s.meta(def.ID).Set(units.SequenceKey(def.ID), c.Encode())
}

// RestartCounter is SetCounter for DDL. As in PostgreSQL, a rollback undoes that, together with any
// later setval.
func (s *State) RestartCounter(def *catalog.Relation, c Counter) {
	s.restarted = withID(s.restarted, def.ID)
	s.SetCounter(def, c)
}

func withID(list []uint32, id uint32) []uint32 {
	if slices.Contains(list, id) {
		return list
	}
	return append(slices.Clip(list), id)
}

// Setvals returns the sequences whose setval outlasts a rollback.
func (s *State) Setvals() []uint32 {
	return slices.DeleteFunc(slices.Clone(s.setvals), func(id uint32) bool {
		return slices.Contains(s.restarted, id) || s.Catalog().ByID(id) == nil
	})
}

// Next implements nextval.
func (d draws) Next(id uint32) (int64, *value.Error) {
	def, err := d.s.Sequence(id, auth.Insert)
	if err != nil {
		return 0, err
	}
	c := d.s.Counter(def)
	if d.s.Leases != nil && (d.s.Unsent || !d.s.isLent(def)) {
		n, ok, err := d.s.Leases.Take(id, def.Sequence, c)
		if ok && err == nil && !c.Issued(def.Sequence, n) {
			// The lease is newer than the snapshot of the session's transaction. Advance the counter, or the
			// value would be repeated after an ALTER SEQUENCE in the same transaction.
			d.s.SetCounter(def, Counter{Last: n, Called: true, Epoch: c.Epoch})
		}
		if d.s.LeaseFailed = err != nil; ok || err != nil {
			return d.s.recordValue(id, n, true), err
		}
	}
	n, count := c.Take(def.Sequence, 1)
	if count == 0 {
		return 0, d.s.AtEnd(def)
	}
	d.s.SetCounter(def, c)
	return d.s.recordValue(id, n, false), nil
}

// AtEnd returns the error for an exhausted sequence.
func (s *State) AtEnd(def *catalog.Relation) *value.Error {
	what, end := "maximum", def.Sequence.Max
	if def.Sequence.Increment < 0 {
		what, end = "minimum", def.Sequence.Min
	}
	return value.Errorf("2200H", "nextval: reached %s value of sequence %s (%d)", what,
		txt.Quote(def.Name), end)
}

// LastValues returns the last value that the transaction has taken from each sequence, most recent
// last.
func (s *State) LastValues() (out []tx.Drawn) {
	if s.Sequences == nil {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(s.Sequences.Last)) {
		if id != s.Sequences.Latest {
			out = append(out, tx.Drawn{Sequence: id, Last: s.Sequences.Last[id]})
		}
	}
	if id := s.Sequences.Latest; id != 0 {
		out = append(out, tx.Drawn{Sequence: id, Last: s.Sequences.Last[id]})
	}
	return out
}

func (s *State) recordValue(id uint32, n int64, leased bool) int64 {
	s.Sequences.Latest, s.Sequences.own = id, true
	s.setCurrval(id, n, leased)
	return n
}

func (s *State) setCurrval(id uint32, n int64, leased bool) {
	s.Sequences.Last[id] = n
	switch old := s.X.Rules.Has(legacy.SignerReusesSequenceValues); {
	case old && s.code.lentTo != "", !old && (!leased || s.Unsent):
		s.Sequences.lent[id] = n
	case !old:
		delete(s.Sequences.lent, id)
	}
}

// Last implements currval, or lastval if id is 0.
func (d draws) Last(id uint32) (int64, *value.Error) {
	if id == 0 {
		if d.s.Sequences == nil || d.s.Sequences.Latest == 0 {
			return 0, value.Errorf("55000", "lastval is not yet defined in this session")
		}
		if id = d.s.Sequences.Latest; !d.s.distrustsLeases() {
			return d.s.Sequences.Last[id], nil
		}
	}
	def, err := d.s.Sequence(id, auth.Insert|auth.Select)
	if err != nil {
		return 0, err
	}
	n, ok := d.s.Sequences.Last[id]
	if d.s.isLent(def) {
		n, ok = d.s.Sequences.lent[id]
	}
	if !ok {
		return 0, value.Errorf("55000", "currval of sequence %s is not yet defined in this session",
			txt.Quote(def.Name))
	}
	return n, nil
}

// Set implements setval.
func (d draws) Set(id uint32, n int64, called bool) *value.Error {
	def, err := d.s.Sequence(id, auth.Update)
	if err != nil {
		return err
	}
	if q := def.Sequence; n < q.Min || n > q.Max {
		return value.Errorf("22003", "setval: value %d is out of bounds for sequence %s (%d..%d)", n,
			txt.Quote(def.Name), q.Min, q.Max)
	}
	d.s.SetCounter(def, d.s.Counter(def).Set(n, called))
	if d.s.Observe == nil { // a script that is only tried must leave nothing behind
		d.s.setvals = withID(d.s.setvals, id)
	}
	if called {
		d.s.setCurrval(id, n, false)
	}
	return nil
}

// Counter returns the state of a sequence, for queries that read it.
func (d draws) Counter(id uint32) (last int64, called bool, err *value.Error) {
	def := d.s.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return 0, false, value.Errorf("42P01", "sequence %d does not exist", id)
	}
	if !d.s.X.Rules.Has(legacy.NewObjectsArePublic) {
		if rej := d.s.MayReadAll(id); rej != nil {
			return 0, false, rej.ScalarError()
		}
	}
	c, q := d.s.Counter(def), def.Sequence
	// Values are leased in order, so no node has handed out a later one, unless they cycle.
	if l, ok := d.s.Leases.(localLeases); ok && c.Called && !q.Cycle {
		if n := int64(l.Unused(id, q, c)); n > 0 {
			next := c.Last - (n-1)*q.Increment
			if last := next - q.Increment; (last < next) == (q.Increment > 0) && c.Issued(q, last) {
				return last, true, nil
			}
			return next, false, nil
		}
	}
	return c.Last, c.Called, nil
}

// Random returns the transaction's next pseudo-random bytes. They are the same on every node that
// executes it.
func (d draws) Random() (out [16]byte, err *value.Error) {
	s := d.s
	if s.Seed == nil {
		return out, value.Errorf("0A000", "random values are not supported here")
	}
	seed, err := s.Seed()
	if err != nil {
		return out, err
	}
	s.Randoms++
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(seed[:len(seed):len(seed)], s.Randoms))
	return [16]byte(sum[:16]), nil
}

// SeedOf returns the part of a transaction's seed that is not secret.
func SeedOf(signer [32]byte, nonce uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte("weir random "), signer[:]...), nonce)
}

// Advance is the state to which a transaction has moved a sequence.
type Advance struct {
	Counter
	set bool // by setval
}

// AdvancedSequences returns the counters of the sequences that the transaction has advanced or set.
func (s *State) AdvancedSequences() map[uint32]Advance {
	if s.Sequences == nil {
		return nil
	}
	out := map[uint32]Advance{}
	//weir:unordered each sequence goes to its own id
	for id := range s.Sequences.Last {
		if def := s.Catalog().ByID(id); def != nil && def.Sequence != nil {
			out[id] = Advance{Counter: s.Counter(def)}
		}
	}
	if !s.X.Rules.Has(legacy.RollbackUndoesSetval) {
		for _, id := range s.Setvals() {
			out[id] = Advance{s.Counter(s.Catalog().ByID(id)), true}
		}
	}
	return out
}

// RestoreSequences reapplies the sequence advances of a rejected transaction after its rollback. As
// in PostgreSQL, a retry then gets past a value that is already taken.
func (s *State) RestoreSequences(moved map[uint32]Advance) {
	s.restoreSequences(s.X.Catalog, moved)
}

func (s *State) restoreSequences(cat *catalog.Catalog, moved map[uint32]Advance) {
	for _, id := range slices.Sorted(maps.Keys(moved)) {
		def := cat.ByID(id)
		if def == nil || def.Sequence == nil {
			continue
		}
		// A restart is undone together with the deletion of the rows that had the earlier values.
		was := s.Counter(def)
		if moved[id].Counter != was && (moved[id].Epoch == was.Epoch || moved[id].set ||
			s.X.Rules.Has(legacy.RejectionKeepsSetval)) {
			s.SetCounter(def, moved[id].Counter)
		}
	}
}

// Remember records the session's sequence values from before the transaction, for currval. These
// are the elements of list with a Count of 0. Values that the transaction has taken itself have
// precedence.
//
// current means that the session has run the earlier statements itself. Its values then prevail,
// because they include those of statements that it has rolled back or not sent.
func (s *State) Remember(list []tx.Numbers, current bool) {
	current = current && !s.X.Rules.Has(legacy.StaleCurrval)
	for _, n := range list {
		if n.Count != 0 {
			continue
		}
		if s.Sequences == nil {
			s.Sequences = newSequenceUse()
		}
		if _, newer := s.Sequences.Last[n.Sequence]; newer && !current {
			continue
		}
		if s.Sequences.Last[n.Sequence] = n.First; current || !s.Sequences.own {
			s.Sequences.Latest = n.Sequence
		}
	}
}
