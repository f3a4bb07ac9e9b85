package auth

import (
	"encoding/binary"
	"errors"
	"slices"

	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/feature"
)

// Reader is agreed state, read one key at a time. An error is trouble of this node.
type Reader interface {
	// Probe returns the value of key, which the caller must not change.
	Probe(key []byte) (value []byte, found bool, err error)
}

// State is agreed state that can be written. It may keep key and value.
type State interface {
	Reader
	Set(key, value []byte)
	Delete(key []byte)
}

// Kinds of keys, the first byte of each. They differ from those of app/lane, so that both can
// live in one unit.
const (
	kindRole       = 0x20 // role name -> rights and gateways
	kindKey        = 0x21 // u8 length and role name, key -> writers
	kindGateway    = 0x22 // key -> node name
	kindGrant      = 0x23 // u32 relation, role name -> rights and opened writers
	kindParameters = 0x24 // -> u64 per parameter, in the order of Parameters; see encode
	kindProtocol   = 0x25 // -> u32 protocol version
	kindDraft      = 0x26 // -> u32 draft of that version, absent for one that is frozen
	kindMembership = 0x27 // role name -> u64 rows per minute, u8 stamp bits, u8 shares, organisation
	kindBucket     = 0x28 // role name -> u64 rows left, i64 time of that
	kindPolicy     = 0x29 // -> name or query of the policy that says who validates
	kindProposals  = 0x2a // -> u64 number of the next proposal, then those that are open
	kindSubject    = 0x2b // u64 number of an open proposal -> what it refers to; see package members
	kindCleanup    = 0x2c // see Cleanup
	kindIDs        = 0x2d // organisation -> u32 ids that it has taken from the divided half
	kindJoint      = 0x2e // role name -> u16 approvals, u8 share, members as in a role's entry
	kindPins       = 0x2f // role name -> u32 ids; see package joint
	kindDue        = 0x30 // i64 time, u64 proposal that is to run then -> 1
	kindWatch      = 0x31 // u32 table, u64 proposal that lapses with a change of its rows -> 1
	kindDepends    = 0x32 // u64 proposal -> the definitions that it depends on; see package joint
	kindGranted    = 0x33 // role name -> the roles that have been granted to it, as in a role's entry
	kindGroups     = 0x34 // role name -> the same, together with those that it has through them
	kindDefaults   = 0x38 // role name -> its default privileges, as the names of an entry
	kindOffers     = 0x39 // role name -> the roles to which it is on offer, as in a role's entry
	kindSchedule   = 0x3a // u64 proposal -> its next run; see package members
	kindLapse      = 0x3b // u64 proposal -> why it has lapsed; for 0, see members.State.CloseLapsed
	kindReaders    = 0x3c // u64 proposal -> the readers of what it hands over; see package ddl
)

// RolePrefix returns the bytes that precede the name of a role in the key of its entry.
func RolePrefix() []byte { return roleKey("") }

func roleKey(role string) []byte { return append([]byte{kindRole}, role...) }

func memberKey(role string, key Key) []byte {
	b := append([]byte{kindKey, byte(len(role))}, role...)
	return append(b, key[:]...)
}

func gatewayKey(key Key) []byte { return append([]byte{kindGateway}, key[:]...) }

func grantKey(relation uint32, role string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kindGrant}, relation), role...)
}

// GrantPrefix starts the state keys of all grants on a relation.
func GrantPrefix(relation uint32) []byte { return grantKey(relation, "") }

var errCodec = errors.New("auth: a state value is not in its canonical form")

// entry is the value of a role, a key and a grant: u8 rights, u16 count, then u8 length and bytes
// of each name, ascending. A grant can end with privileges on columns; see hasColumns.
type entry struct {
	rights  Rights
	names   []string
	columns Columns
}

func (e entry) encode() []byte {
	b := binary.BigEndian.AppendUint16([]byte{byte(e.rights)}, uint16(len(e.names)))
	for _, n := range e.names {
		b = append(append(b, byte(len(n))), n...)
	}
	if e.columns != (Columns{}) {
		b[0] |= hasColumns
		b = e.columns.append(b)
	}
	return b
}

// decodeEntry is the inverse of encode, and refuses every other encoding.
func decodeEntry(b []byte) (e entry, err error) {
	if len(b) < 3 {
		return entry{}, errCodec
	}
	e.rights = Rights(b[0] &^ hasColumns)
	withColumns, ok := b[0]&hasColumns != 0, true
	count := int(binary.BigEndian.Uint16(b[1:]))
	b = b[3:]
	if count > len(b) {
		return entry{}, errCodec
	}
	for range count {
		if len(b) == 0 || int(b[0]) >= len(b) {
			return entry{}, errCodec
		}
		n := string(b[1 : 1+int(b[0])])
		if n == "" || len(e.names) > 0 && n <= e.names[len(e.names)-1] {
			return entry{}, errCodec
		}
		e.names, b = append(e.names, n), b[1+len(n):]
	}
	if withColumns {
		e.columns, b, ok = decodeColumns(b)
	}
	if !ok || len(b) > 0 {
		return entry{}, errCodec
	}
	return e, nil
}

func load(r Reader, key []byte) (e entry, found bool, err error) {
	v, found, err := r.Probe(key)
	if err != nil || !found {
		return entry{}, false, err
	}
	e, err = decodeEntry(v)
	return e, err == nil, err
}

// sorted returns the names ascending, each once.
func sorted(names []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Install writes a checked genesis state.
func Install(st State, g *Genesis) error {
	if err := g.Check(); err != nil {
		return err
	}
	SetProtocol(st, g.ProtocolVersion, g.Parameters)
	for _, gw := range g.Gateways {
		st.Set(gatewayKey(gw.Key), []byte(gw.Node))
	}
	lim := g.Parameters.TxLimits(protocol.For(g.ProtocolVersion))
	for _, r := range g.Roles {
		rights, err := parseRights(r.Rights)
		if err != nil {
			return err
		}
		st.Set(roleKey(r.Name), entry{rights: rights, names: sorted(r.Gateways)}.encode())
		for _, k := range r.Keys {
			if err := SetKey(st, r.Name, k, lim); err != nil {
				return err
			}
		}
	}
	return nil
}

// SetKey gives a role a key, or a key of it other writers. It returns a *tx.Reject for a key
// that may own nothing, for writers that may not be allowed, and for a role that does not exist.
func SetKey(st State, role string, k RoleKey, lim tx.Limits) error {
	if err := k.check(lim); err != nil {
		return err
	}
	if _, err := loadRole(st, role); err != nil {
		return err
	}
	if _, taken, err := st.Probe(gatewayKey(k.Key)); err != nil || taken {
		if err == nil {
			err = tx.Rejectf(tx.CodeBadKey, "the key is a gateway's")
		}
		return err
	}
	PutKey(st, role, k)
	return nil
}

// PutKey is SetKey without its checks.
func PutKey(st State, role string, k RoleKey) {
	e := entry{names: sorted(k.Writers)}
	if k.Admin {
		e.rights = Admin
	}
	st.Set(memberKey(role, k.Key), e.encode())
}

// RemoveKey takes a key from a role. A key that the role does not have is no fault.
func RemoveKey(st State, role string, key Key) { st.Delete(memberKey(role, key)) }

// SetProtocol writes the version of the rules, and the parameters in its form.
func SetProtocol(st State, version uint32, p Parameters) {
	st.Set([]byte{kindProtocol}, binary.BigEndian.AppendUint32(nil, version))
	if draft := protocol.DraftOf(version); draft != 0 {
		st.Set([]byte{kindDraft}, binary.BigEndian.AppendUint32(nil, draft))
	} else if _, was, _ := st.Probe([]byte{kindDraft}); was {
		st.Delete([]byte{kindDraft})
	}
	st.Set([]byte{kindParameters}, p.encode(protocol.For(version)))
}

// encode returns u64 per parameter, with their number before them where the rules have it. So code
// that knows version 1 alone refuses to open the state of a later one.
func (p *Parameters) encode(r protocol.Rules) []byte {
	var b []byte
	if r.Supports(feature.CountedParameters) {
		b = binary.BigEndian.AppendUint64(b, uint64(len(p.boundsOf(r))))
	}
	for _, v := range p.boundsOf(r) {
		b = binary.BigEndian.AppendUint64(b, v.value)
	}
	return b
}

// LoadParameters returns the parameters in state, which stand in the form of its version.
func LoadParameters(r Reader) (p Parameters, err error) {
	version, err := LoadProtocol(r)
	if err != nil {
		return Parameters{}, err
	}
	whole, found, err := r.Probe([]byte{kindParameters})
	if err != nil {
		return Parameters{}, err
	}
	v, by := whole, protocol.For(version)
	if by.Supports(feature.CountedParameters) && len(v) >= 8 {
		v = v[8:]
	}
	if !found || len(v) != 8*len(p.boundsOf(by)) {
		return Parameters{}, errCodec
	}
	defaults := DefaultParameters()
	later := defaults.bounds()
	at := func(i int) uint64 {
		if 8*i >= len(v) { // the version does not have the parameter
			return later[i].value
		}
		return binary.BigEndian.Uint64(v[8*i:])
	}
	p = Parameters{
		TxBytes: uint32(at(0)), BlockBytes: uint32(at(1)), BlockWork: at(2), StepRows: at(3),
		Views: uint32(at(4)), BatchRows: uint32(at(5)), ValidUntilAhead: at(6),
		SignerRecords: uint32(at(7)), CheckpointWork: at(8), CheckpointBlocks: at(9),
		IdleTimeoutMS: at(10), GatewayIdleMS: at(11), MaxAheadMS: at(12),
		DrainRows: uint32(at(13)), RawPayloadBytes: uint32(at(14)), BlockTxs: uint32(at(15)),
		BackfillRows: at(16), ViewWork: at(17), StepDebt: at(18),
		SegmentLeaves: uint32(at(19)), SegmentBytes: at(20), SegmentMS: at(21),
		ViewEntries: at(22), IdleBlocks: at(23), CallWork: at(24), EpochMS: at(25),
		EvidenceMS: at(26), PowerUnit: at(27), Seats: at(28), Pass: at(29), GreatPass: at(30),
		ReadyPower: at(31), OpenLoads: at(32), LoadBytes: at(33), Wasm: at(34),
	}
	if string(p.encode(by)) != string(whole) || p.Check() != nil {
		return Parameters{}, errCodec
	}
	return p, nil
}

// LoadProtocol returns the protocol version in state. The error says what to do where this code
// does not execute it.
func LoadProtocol(r Reader) (uint32, error) {
	v, found, err := r.Probe([]byte{kindProtocol})
	if err != nil {
		return 0, err
	}
	d, drafted, err := r.Probe([]byte{kindDraft})
	if err != nil {
		return 0, err
	}
	if !found || len(v) != 4 || drafted && len(d) != 4 {
		return 0, errCodec
	}
	draft := uint32(0)
	if drafted {
		draft = binary.BigEndian.Uint32(d)
	}
	version := binary.BigEndian.Uint32(v)
	return version, protocol.Known(version, draft)
}

// IsQuotaKey reports whether a key has the rest of a role's write quota. Unlike the other entries,
// that changes with ordinary writes.
func IsQuotaKey(key []byte) bool { return key[0] == kindBucket }

// KindOwnName is the key under which the state of a private database has its name; see package
// registry.
const KindOwnName = 0x47

// LoadRules returns the rules of a state, within its database.
func LoadRules(r Reader) (protocol.Rules, error) {
	version, err := LoadProtocol(r)
	if err != nil || !protocol.For(version).Supports(feature.PrivateDatabases) {
		return protocol.For(version), err
	}
	name, _, err := r.Probe([]byte{KindOwnName})
	return protocol.For(version).In(string(name)), err
}
