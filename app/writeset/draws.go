package writeset

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Leases has numbers that sequences have given to a node before, for statements whose program was
// shown them.
type Leases interface {
	// Take gives the next number of a sequence; ok is false if the counter is to give it.
	Take(sequence uint32, def *catalog.Sequence, at Counter) (
		n int64, ok bool, err *value.Error,
	)
}

// Drawn is what a body has drawn so far. It is no agreed state.
type Drawn struct {
	Last   map[uint32]int64 // of each sequence
	Latest uint32           // the sequence that was asked last
	own    bool             // the body itself has drawn something
	may    map[uint32]bool
}

// draws is what the expressions of a statement draw from: fn.Draws.
type draws struct{ s *State }

// Sequence finds one from which the signer may draw, or which he may set. One of the rights will
// do, and so will Update.
func (s *State) Sequence(id uint32, want auth.Rights) (*catalog.Relation, *value.Error) {
	def := s.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return nil, value.Errorf("42P01", "sequence %d does not exist", id)
	}
	if s.Drawn == nil {
		s.Drawn = &Drawn{Last: map[uint32]int64{}, may: map[uint32]bool{}}
	}
	if want == auth.Insert && s.Drawn.may[id] || s.session && catalog.IsTemporary(id) {
		return def, nil
	}
	roles := s.System(units.KindAuth)
	rights, err := auth.RightsOn(roles, id, s.Member.Role)
	if err == nil && rights&(want|auth.Update) == 0 && def.Sequence.Table != 0 {
		rights, err = auth.RightsOn(roles, def.Sequence.Table, s.Member.Role)
	}
	if rej := Refusal(err); rej != nil {
		return nil, value.Errorf(rej.SQLState, "%s", rej.Message)
	}
	if rights&(want|auth.Update) == 0 && !s.Member.Network {
		return nil, value.Errorf("42501", "permission denied for sequence %s", def.Name)
	}
	if want == auth.Insert {
		s.Drawn.may[id] = true
	}
	return def, nil
}

// Counter is where a sequence stands.
func (s *State) Counter(def *catalog.Relation) Counter {
	return Decode(s.meta(def.ID).Get(units.SequenceKey(def.ID)), def.Sequence)
}

// SetCounter moves a sequence.
func (s *State) SetCounter(def *catalog.Relation, c Counter) {
	s.meta(def.ID).Set(units.SequenceKey(def.ID), c.Encode())
}

// Next implements fn.Draws.
func (d draws) Next(id uint32) (int64, *value.Error) {
	def, err := d.s.Sequence(id, auth.Insert)
	if err != nil {
		return 0, err
	}
	c := d.s.Counter(def)
	if d.s.Leases != nil {
		n, ok, err := d.s.Leases.Take(id, def.Sequence, c)
		if ok && err == nil && !c.Gave(def.Sequence, n) {
			// The lease is newer than the snapshot of a session's transaction. Without this, the
			// number would come again after an ALTER SEQUENCE in the same transaction.
			d.s.SetCounter(def, Counter{Last: n, Called: true, Epoch: c.Epoch})
		}
		if ok || err != nil {
			return d.s.drew(id, n), err
		}
	}
	n, count := c.Take(def.Sequence, 1)
	if count == 0 {
		return 0, d.s.AtEnd(def)
	}
	d.s.SetCounter(def, c)
	return d.s.drew(id, n), nil
}

// AtEnd says that a sequence has no more numbers.
func (s *State) AtEnd(def *catalog.Relation) *value.Error {
	what, end := "maximum", def.Sequence.Max
	if def.Sequence.Increment < 0 {
		what, end = "minimum", def.Sequence.Min
	}
	return value.Errorf("2200H", "nextval: reached %s value of sequence %s (%d)", what,
		strconv.Quote(def.Name), end)
}

// Drew are the last numbers that the body has drawn from each sequence so far, the latest one last.
func (s *State) Drew() (out []tx.Drawn) {
	if s.Drawn == nil {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(s.Drawn.Last)) {
		if id != s.Drawn.Latest {
			out = append(out, tx.Drawn{Sequence: id, Last: s.Drawn.Last[id]})
		}
	}
	if id := s.Drawn.Latest; id != 0 {
		out = append(out, tx.Drawn{Sequence: id, Last: s.Drawn.Last[id]})
	}
	return out
}

func (s *State) drew(id uint32, n int64) int64 {
	s.Drawn.Last[id], s.Drawn.Latest, s.Drawn.own = n, id, true
	return n
}

// Last implements fn.Draws.
func (d draws) Last(id uint32) (int64, *value.Error) {
	if id == 0 {
		if d.s.Drawn == nil || d.s.Drawn.Latest == 0 {
			return 0, value.Errorf("55000", "lastval is not yet defined in this session")
		}
		return d.s.Drawn.Last[d.s.Drawn.Latest], nil
	}
	def, err := d.s.Sequence(id, auth.Insert|auth.Select)
	if err != nil {
		return 0, err
	}
	n, ok := d.s.Drawn.Last[id]
	if !ok {
		return 0, value.Errorf("55000", "currval of sequence %s is not yet defined in this session",
			strconv.Quote(def.Name))
	}
	return n, nil
}

// Set implements fn.Draws.
func (d draws) Set(id uint32, n int64, called bool) *value.Error {
	def, err := d.s.Sequence(id, auth.Update)
	if err != nil {
		return err
	}
	if q := def.Sequence; n < q.Min || n > q.Max {
		return value.Errorf("22003", "setval: value %d is out of bounds for sequence %s (%d..%d)", n,
			strconv.Quote(def.Name), q.Min, q.Max)
	}
	d.s.SetCounter(def, d.s.Counter(def).Set(n, called))
	if called {
		d.s.Drawn.Last[id] = n
	}
	return nil
}

// Counter implements fn.Draws.
func (d draws) Counter(id uint32) (last int64, called bool, err *value.Error) {
	def := d.s.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return 0, false, value.Errorf("42P01", "sequence %d does not exist", id)
	}
	c := d.s.Counter(def)
	return c.Last, c.Called, nil
}

// Random implements fn.Draws: all that run the body get the same, and nobody else can foresee it.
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

// SeedOf is what the random values of a body follow from: its signer chooses the nonce, and so
// could choose among outcomes.
func SeedOf(signer [32]byte, nonce uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte("weir random "), signer[:]...), nonce)
}

// Moved is where the sequences stand that the body has drawn from, or has set.
func (s *State) Moved() map[uint32]Counter {
	if s.Drawn == nil {
		return nil
	}
	out := map[uint32]Counter{}
	//weir:unordered each sequence goes to its own id
	for id := range s.Drawn.Last {
		if def := s.Catalog().ByID(id); def != nil && def.Sequence != nil {
			out[id] = s.Counter(def)
		}
	}
	return out
}

// Leave leaves sequences where a refused body had moved them, as in PostgreSQL: who tries again
// gets past a number that is taken.
func (s *State) Leave(moved map[uint32]Counter) {
	for _, id := range slices.Sorted(maps.Keys(moved)) {
		if def := s.X.Catalog.ByID(id); def != nil && def.Sequence != nil && moved[id] != s.Counter(def) {
			s.SetCounter(def, moved[id])
		}
	}
}

// Remember makes numbers known that the session has drawn before the body, for currval; what the
// body has drawn itself is newer. Only those without a count are.
func (s *State) Remember(list []tx.Numbers) {
	for _, n := range list {
		if n.Count != 0 {
			continue
		}
		if s.Drawn == nil {
			s.Drawn = &Drawn{Last: map[uint32]int64{}, may: map[uint32]bool{}}
		}
		if _, newer := s.Drawn.Last[n.Sequence]; newer {
			continue
		}
		if s.Drawn.Last[n.Sequence] = n.First; !s.Drawn.own {
			s.Drawn.Latest = n.Sequence
		}
	}
}
