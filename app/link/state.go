package link

import (
	"encoding/binary"
	"math"
	"strconv"

	"weir/app/units"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/ledger/comet"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/catalog"
	"weir/stream/window"
)

// The limits of links. Durations are microseconds of block time.
const (
	MaxServers   = 4096
	MaxLinks     = 4096
	MaxNameBytes = catalog.MaxServerName
	MaxLevel     = catalog.MaxLinkLevel
	// MaxRows is the number of rows that one import can add to or remove from a table.
	MaxRows = 8192
	// MaxChanges and MaxVotes bound the changes of the validator set, and the votes, in one message.
	MaxChanges = 16
	MaxVotes   = 1000
	// MaxAhead is how far a header's time may be ahead.
	MaxAhead = 10_000_000
	// TrustPeriod is how long the keys of a validator set are assumed to stay secret.
	TrustPeriod = 14 * 24 * 3600_000_000
	// PassTimeout is how long a pass over a table must have stalled before another can replace it.
	PassTimeout = 30_000_000
	// MaxPinLag is how much older than the link, and than the server's header, the header that
	// resolves a source's name may be. It allows for clock skew, and for links that race each other.
	MaxPinLag = 30_000_000
)

// Getter looks up keys in a unit of the replicated state.
type Getter interface{ Get(key []byte) []byte }

// Reader can also scan it.
type Reader interface {
	Getter
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// Server is the light client of another network, or of a database of the same one.
type Server struct {
	Name, Owner string
	// Database is the name of that database, or "". DatabaseID tells it from a later one of that name.
	Database   string
	DatabaseID uint32
	// Height and Hash identify the newest trusted header.
	Height int64
	Hash   comet.Hash
	// Since is the height that a statement named. Only headers above it count, so that old evidence
	// cannot freeze the server again.
	Since int64
	// Anchor is that header with its next validators, which a database lacks. It is nil until an
	// import has supplied it.
	Anchor *comet.Anchor
	// Frozen is the reason why the server accepts no more imports, or "".
	Frozen string
}

// State is the state of a link.
type State uint8

// The states of a link.
const (
	Waiting State = iota // nothing has been imported yet
	Copying              // the rows of the newest header have been imported in part
	Active
	Paused // the source has proven an obstacle
	Dropped
)

// String returns the name that weir_links shows.
func (s State) String() string {
	return [...]string{"waiting", "copying", "active", "paused", "dropped"}[s]
}

// Link is the part of a link's state that every client may read.
type Link struct {
	Relation uint32
	Server   string
	State    State
	Detail   string // why it is paused, or what the source lacks
	Level    int    // of the relation, which is above that of its sources; 0 if unknown
	Source   uint32 // the id of the source relation; 0 until it is pinned
	Named    int64  // the block time of the statement that last named the source
	// Height, Header and Time describe the source's header in the last import.
	Height    int64
	Header    comet.Hash
	Time      int64
	Watermark int64
	Rows      uint64   // inserted so far
	Relay     [32]byte // the key that signed the last import
	Updated   int64    // its block time
	// PausedAt is the block time at which the link was last paused, or 0 if that is not recorded.
	PausedAt int64
	// Accepted lets the comparison in progress succeed although imported rows have changed.
	Accepted bool
	// Complete is the Time at which a link that is Copying was last Active, or 0 if that is not
	// recorded.
	Complete int64
}

// NewLink returns a link that has imported nothing.
func NewLink(def *catalog.Relation, server string) *Link {
	level, _ := strconv.Atoi(def.Options.Get(catalog.OptionLinkLevel))
	return &Link{Relation: def.ID, Server: server, Level: level, Watermark: window.None}
}

// Unpin makes the link look up its source by name again, as of block time now. It keeps its
// position.
func (l *Link) Unpin(now int64) {
	l.State, l.Detail, l.Source, l.Named, l.Accepted = Waiting, "", 0, now, false
}

// Position says what a link has imported. It contains keys of rows, so it is never served.
type Position struct {
	// Definition is a hash of the source's plan and of the columns that are read.
	Definition proof.Hash
	// Key is, for a stream, the last imported key or the number of imported leaves. For a table it
	// is the key at which the current pass continues, and empty between passes.
	Key []byte
	// Hash is, for a stream, the hash of the last imported entry or leaf. For a table it is the root
	// of the source's tree that the copy equals from Key on, which header Base signs; 0 if none.
	Hash proof.Hash
	Base int64

	// The rest is for a view that is imported into a stream. Imported covers its rows up to Key, and
	// Order says what its keys mean. Hash is zero if the view has lost the row at Key.
	Imported Summary
	Order    proof.Hash
	// Compared is zero unless the rows of another build are being compared with Imported. It then
	// covers them up to ComparedKey.
	Compared    Summary
	ComparedKey []byte
}

// ofView reports whether the position has the fields for a view, which are stored only then.
func (p *Position) ofView() bool { return p.Imported.Build != (proof.Hash{}) || p.comparing() }

// viewHashes returns the hashes among those fields.
func (p *Position) viewHashes() []*proof.Hash {
	return []*proof.Hash{
		&p.Imported.Build, &p.Imported.Sum, &p.Order, &p.Compared.Build, &p.Compared.Sum,
	}
}

// Unit returns the unit with the positions of a relation's links, and with the origins of its rows.
func Unit(relation uint32) proof.Unit { return proof.NewUnit(units.KindLinks, uint64(relation), 0) }

// The second bytes of keys.
const (
	serverKeys byte = 1 + iota
	linkKeys
	positionKeys
	originKeys
)

// ServerKey returns the key of a server in the system unit.
func ServerKey(name string) []byte { return append([]byte{units.Tag, serverKeys}, name...) }

// Key returns the key of a link in the system unit.
func Key(relation uint32, server string) []byte {
	return append(canon.AppendU32([]byte{units.Tag, linkKeys}, relation), server...)
}

// PositionKey returns the key of a position in its Unit.
func PositionKey(server string) []byte { return append([]byte{units.Tag, positionKeys}, server...) }

// databaseMark takes the place of Since in the stored form of a server that has a Database.
const databaseMark = math.MaxUint64

// Encode returns the stored form.
func (s *Server) Encode() []byte {
	b := wire.AppendShort(wire.AppendShort(nil, []byte(s.Owner)), []byte(s.Frozen))
	if s.Database == "" {
		b = binary.BigEndian.AppendUint64(b, uint64(s.Since))
	} else {
		b = wire.AppendShort(binary.BigEndian.AppendUint64(b, databaseMark), []byte(s.Database))
		b = binary.BigEndian.AppendUint32(b, s.DatabaseID)
	}
	b = append(binary.BigEndian.AppendUint64(b, uint64(s.Height)), s.Hash[:]...)
	if s.Anchor == nil {
		return b
	}
	if b = comet.AppendHeader(b, &s.Anchor.Header); s.Database != "" {
		return b
	}
	return comet.AppendSet(b, s.Anchor.Next)
}

// readServerHead reads a server without its header and validators.
func readServerHead(key []byte, r *wire.Reader) *Server {
	s := &Server{
		Name: string(key[2:]), Owner: string(r.Short(255, "owner")),
		Frozen: string(r.Short(255, "reason")), Since: r.I64(),
	}
	if uint64(s.Since) == databaseMark {
		s.Since, s.Database, s.DatabaseID = 0, string(r.Short(255, "database")), r.U32()
	}
	s.Height = r.I64()
	return s
}

func decodeServer(key, b []byte) *Server {
	r := wire.NewReader(b)
	s := readServerHead(key, r)
	if copy(s.Hash[:], r.Take(len(s.Hash))); r.Len() > 0 {
		if s.Anchor = (&comet.Anchor{Header: comet.DecodeHeader(r)}); s.Database == "" {
			s.Anchor.Next = comet.DecodeSet(r)
		}
	}
	invariant.Check(r.Done() == nil, "server %q does not decode", s.Name)
	return s
}

// Encode returns the stored form.
func (l *Link) Encode() []byte {
	b := canon.AppendU32(canon.AppendString([]byte{byte(l.State), byte(l.Level)}, l.Detail), l.Source)
	for _, n := range []int64{l.Height, l.Time, l.Watermark, l.Updated, l.Named} {
		b = canon.AppendVarint(b, n)
	}
	b = append(append(canon.AppendUvarint(b, l.Rows), l.Header[:]...), l.Relay[:]...)
	if l.PausedAt != 0 || l.Accepted || l.Complete != 0 {
		b = canon.AppendBool(canon.AppendVarint(b, l.PausedAt), l.Accepted)
	}
	if l.Complete != 0 {
		b = canon.AppendVarint(b, l.Complete)
	}
	return b
}

func decodeLink(key, b []byte) *Link {
	r := canon.NewReader(b)
	l := &Link{
		Relation: binary.BigEndian.Uint32(key[2:]), Server: string(key[6:]),
		State: State(r.Byte()), Level: int(r.Byte()), Detail: r.String(), Source: r.U32(),
		Height: r.Varint(), Time: r.Varint(), Watermark: r.Varint(), Updated: r.Varint(),
		Named: r.Varint(), Rows: r.Uvarint(),
	}
	copy(l.Header[:], r.Take(len(l.Header)))
	if copy(l.Relay[:], r.Take(len(l.Relay))); r.Len() > 0 {
		if l.PausedAt, l.Accepted = r.Varint(), r.Bool(); r.Len() > 0 {
			l.Complete = r.Varint()
			invariant.Check(l.Complete != 0, "link %x stores an empty time", key)
		}
		invariant.Check(l.PausedAt != 0 || l.Accepted || l.Complete != 0,
			"link %x stores an empty extension", key)
	}
	invariant.Check(r.Close() == nil && l.State <= Dropped, "link %x does not decode", key)
	return l
}

// Encode returns the stored form.
func (p *Position) Encode() []byte {
	b := canon.AppendVarint(canon.AppendString(nil, p.Key), p.Base)
	b = append(append(b, p.Definition[:]...), p.Hash[:]...)
	if !p.ofView() {
		return b
	}
	for _, h := range p.viewHashes() {
		b = append(b, h[:]...)
	}
	return canon.AppendString(b, p.ComparedKey)
}

// LoadPosition reads a position from its Unit.
func LoadPosition(from Getter, server string) (p Position) {
	if b := from.Get(PositionKey(server)); b != nil {
		r := canon.NewReader(b)
		p.Key, p.Base = r.Bytes(), r.Varint()
		copy(p.Definition[:], r.Take(len(p.Definition)))
		if copy(p.Hash[:], r.Take(len(p.Hash))); r.Len() > 0 {
			for _, h := range p.viewHashes() {
				copy(h[:], r.Take(len(h)))
			}
			p.ComparedKey = r.Bytes()
			invariant.Check(p.ofView(), "the position of %q stores hashes without a build", server)
		}
		invariant.Check(r.Close() == nil, "the position of %q does not decode", server)
	}
	return p
}

// LoadServer returns a server, or nil.
func LoadServer(r Getter, name string) *Server { return load(r, ServerKey(name), decodeServer) }

// Load returns a link, or nil.
func Load(r Getter, relation uint32, server string) *Link {
	return load(r, Key(relation, server), decodeLink)
}

// Servers returns all servers in the order of their names.
func Servers(r Reader) []*Server { return scan(r, ServerKey(""), Key(0, ""), decodeServer) }

// ServerCounts returns the number of servers that each role owns.
func ServerCounts(r Reader) map[string]int {
	counts := map[string]int{}
	r.Scan(ServerKey(""), Key(0, ""), func(key, value []byte) bool {
		counts[readServerHead(key, wire.NewReader(value)).Owner]++
		return true
	})
	return counts
}

// ServerOwnedBy returns the name of a server that a role owns, or "".
func ServerOwnedBy(r Reader, role string) (name string) {
	r.Scan(ServerKey(""), Key(0, ""), func(key, value []byte) bool {
		if s := readServerHead(key, wire.NewReader(value)); s.Owner == role {
			name = s.Name
		}
		return name == ""
	})
	return name
}

// All returns all links in the order of their relations and servers.
func All(r Reader) []*Link { return scan(r, Key(0, ""), PositionKey(""), decodeLink) }

// Of returns the links of a relation.
func Of(r Reader, relation uint32) []*Link {
	return scan(r, Key(relation, ""), Key(relation+1, ""), decodeLink)
}

// Watermark returns the least watermark among the links of a stream.
func Watermark(r Reader, stream uint32) int64 {
	least, found := int64(window.None), false
	for _, l := range Of(r, stream) {
		if l.State != Dropped && (!found || l.Watermark < least) {
			least, found = l.Watermark, true
		}
	}
	return least
}

func load[T any](r Getter, key []byte, decode func(key, value []byte) *T) *T {
	if b := r.Get(key); b != nil {
		return decode(key, b)
	}
	return nil
}

func scan[T any](r Reader, lo, hi []byte, decode func(key, value []byte) *T) (all []*T) {
	r.Scan(lo, hi, func(key, value []byte) bool {
		all = append(all, decode(key, value))
		return true
	})
	return all
}
