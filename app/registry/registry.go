package registry

import (
	"encoding/binary"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/ledger/comet"
	"weir/ledger/wire"
)

// Kinds of keys. They follow those of package auth; comet.EpochKey begins with 0x40.
const (
	kindDatabase  = 0x41 // name -> Database
	kindSigner    = 0x42 // organisation -> its present signer, u64 of KeysRefilled
	kindRecipient = 0x43 // signer -> the public key that goes with it
	kindAccepted  = 0x44 // organisation, name of a database that it has accepted -> 1
	kindChange    = 0x45 // organisation, u64 height, subject -> Change
	kindCount     = 0x46 // -> u32 databases ever offered; absent while the registry is empty

	// Only the state of a private database has these.
	kindOwnName  = auth.KindOwnName // -> name
	kindMirrored = 0x48             // role that the network has -> 1
)

// RecipientSize is the size of an X-Wing public key.
const RecipientSize = 1216

// Registry is a view of the auth unit.
type Registry struct{ *replicated.Overlay }

// Database is a private database, or the offer of one.
type Database struct {
	ID     uint32
	Name   string
	Roster // empty once it is dropped
	// Votes has the latest vote of each organisation since the roster changed, ascending. While the
	// database is an offer, they are its acceptances.
	Votes []Vote
	// Former are the organisations that have left. They cannot return, since roles never do.
	Former []string
	// Epoch and Stream are 0 until all have accepted and have keys.
	Epoch, Stream uint32
	// The parameters with which it begins.
	Protocol, TxBytes uint32
	Wasm              bool
	// Base is the batch of the stream that ends the snapshot which all members have confirmed, or 0.
	// Releases has the votes for a later one, ascending.
	Base     uint64
	Releases []Release
	// Erased is the last block that has deleted entries with erased rows from the stream, or 0.
	Erased int64
}

// Release asks the network to forget the batches before one, in favour of a snapshot.
type Release struct {
	Org          string
	Before, Base uint64
	Erased       bool // they have erased rows, so backups of the network must forget them too
}

// Roster lists the organisations of a database, ascending.
type Roster struct{ Members, Observers []string }

// Vote asks for a roster, or with an empty one for the end of the database.
type Vote struct {
	Org string
	Roster
}

// All returns the members and the observers.
func (r Roster) All() []string {
	return slices.Sorted(slices.Values(slices.Concat(r.Members, r.Observers)))
}

// Has reports whether an organisation is a member or an observer.
func (r Roster) Has(org string) bool {
	return slices.Contains(r.Members, org) || slices.Contains(r.Observers, org)
}

// Equal reports whether two rosters are the same.
func (r Roster) Equal(other Roster) bool {
	return slices.Equal(r.Members, other.Members) && slices.Equal(r.Observers, other.Observers)
}

// Without returns the roster without the organisations for which gone is true.
func (r Roster) Without(gone func(org string) bool) Roster {
	return Roster{
		slices.DeleteFunc(slices.Clone(r.Members), gone),
		slices.DeleteFunc(slices.Clone(r.Observers), gone),
	}
}

func (r Roster) append(b []byte) []byte {
	return appendNames(appendNames(b, r.Members), r.Observers)
}

// VoteOf returns the vote of an organisation, or nil.
func (d *Database) VoteOf(org string) *Vote {
	if i := slices.IndexFunc(d.Votes, func(v Vote) bool { return v.Org == org }); i >= 0 {
		return &d.Votes[i]
	}
	return nil
}

// HasAccepted reports whether an organisation is in the database by its own choice, or has asked to
// be.
func (d *Database) HasAccepted(org string) bool {
	return d.Epoch > 0 && d.Has(org) || d.VoteOf(org) != nil
}

// acceptors lists the organisations of HasAccepted, some of them twice.
func (d *Database) acceptors() (orgs []string) {
	if d.Epoch > 0 {
		orgs = d.All()
	}
	for _, v := range d.Votes {
		orgs = append(orgs, v.Org)
	}
	return orgs
}

// StreamPrefix begins the name of each database's stream.
const StreamPrefix = "weir_database_"

// StreamName returns the name of the network's stream that orders the database's entries.
func (d *Database) StreamName() string {
	return StreamPrefix + strconv.FormatUint(uint64(d.ID), 10)
}

func key(kind byte, name string) []byte { return append([]byte{kind}, name...) }

func orgPrefix(kind byte, org string) []byte { return canon.AppendString([]byte{kind}, org) }

// Used reports whether the registry has anything. It costs no work.
func (r Registry) Used() bool { return r.Peek([]byte{kindCount}) }

func (r Registry) count() uint32 {
	if b := r.Get([]byte{kindCount}); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

func (r Registry) setCount(n uint32) { r.Set([]byte{kindCount}, canon.AppendU32(nil, n)) }

// NewID returns an id that no database has had.
func (r Registry) NewID() uint32 {
	id := r.count() + 1
	r.setCount(id)
	return id
}

// Database returns the database of that name, or nil.
func (r Registry) Database(name string) *Database {
	b := r.Get(key(kindDatabase, name))
	if b == nil {
		return nil
	}
	in := canon.NewReader(b)
	d := &Database{
		Name: name, ID: in.U32(), Epoch: in.U32(), Stream: in.U32(), Protocol: in.U32(),
		TxBytes: in.U32(), Wasm: in.Bool(), Former: readNames(in),
		Roster: Roster{readNames(in), readNames(in)},
	}
	for range in.Count() {
		d.Votes = append(d.Votes, Vote{in.String(), Roster{readNames(in), readNames(in)}})
	}
	d.Base, d.Erased = in.Uvarint(), int64(in.Uvarint())
	for range in.Count() {
		d.Releases = append(d.Releases, Release{in.String(), in.Uvarint(), in.Uvarint(), in.Bool()})
	}
	mustClose(in)
	return d
}

// Databases returns all databases, sorted by name.
func (r Registry) Databases() (all []*Database) {
	for _, k := range r.Keys([]byte{kindDatabase}) {
		all = append(all, r.Database(string(k[1:])))
	}
	return all
}

// Put stores a database.
func (r Registry) Put(d *Database) {
	r.Remove(d.Name)
	var b []byte
	for _, n := range []uint32{d.ID, d.Epoch, d.Stream, d.Protocol, d.TxBytes} {
		b = canon.AppendU32(b, n)
	}
	b = d.append(appendNames(canon.AppendBool(b, d.Wasm), d.Former))
	b = canon.AppendUvarint(b, uint64(len(d.Votes)))
	for _, v := range d.Votes {
		b = v.append(canon.AppendString(b, v.Org))
	}
	b = canon.AppendUvarint(canon.AppendUvarint(b, d.Base), uint64(d.Erased))
	b = canon.AppendUvarint(b, uint64(len(d.Releases)))
	for _, v := range d.Releases {
		b = canon.AppendUvarint(canon.AppendUvarint(canon.AppendString(b, v.Org), v.Before), v.Base)
		b = canon.AppendBool(b, v.Erased)
	}
	r.Set(key(kindDatabase, d.Name), b)
	for _, org := range d.acceptors() {
		r.Set(append(orgPrefix(kindAccepted, org), d.Name...), []byte{1})
	}
}

// Remove deletes a database if it exists, and so frees its name.
func (r Registry) Remove(name string) {
	if old := r.Database(name); old != nil {
		r.Delete(key(kindDatabase, name))
		for _, org := range old.acceptors() {
			r.Delete(append(orgPrefix(kindAccepted, org), name...))
		}
	}
}

// Accepted returns the names of the databases that an organisation has accepted, ascending.
func (r Registry) Accepted(org string) (names []string) {
	prefix := orgPrefix(kindAccepted, org)
	for _, k := range r.Keys(prefix) {
		names = append(names, string(k[len(prefix):]))
	}
	return names
}

// Acceptors returns the organisations that have accepted any database.
func (r Registry) Acceptors() (orgs []string) {
	for from := []byte{kindAccepted}; from != nil; {
		lo := from
		from = nil
		r.Scan(lo, []byte{kindAccepted + 1}, func(k, _ []byte) bool {
			org := canon.NewReader(k[1:]).String()
			orgs, from = append(orgs, org), append(orgPrefix(kindAccepted, org), 0xff) // names are ASCII
			return false
		})
	}
	return orgs
}

// Dropped reports whether a database has begun, and no longer exists.
func (r Registry) Dropped(id uint32) bool {
	if !r.HasEpoch(id, 1) {
		return false
	}
	d := r.Database(r.Epoch(id, 1).Name)
	return d == nil || d.ID != id
}

// HasEpoch reports whether an epoch has begun.
func (r Registry) HasEpoch(id, epoch uint32) bool { return r.Get(comet.EpochKey(id, epoch)) != nil }

// Epoch returns an epoch that exists.
func (r Registry) Epoch(id, epoch uint32) *comet.Database {
	in := wire.NewReader(r.Get(comet.EpochKey(id, epoch)))
	d := comet.DecodeDatabase(in)
	invariant.Check(in.Done() == nil, "epoch %d of database %d is broken", epoch, id)
	return &d
}

// PutEpoch stores an epoch.
func (r Registry) PutEpoch(d *comet.Database) {
	r.Set(comet.EpochKey(d.ID, d.Epoch), d.Append(nil))
}

// Signer returns the key with which an organisation signs the headers of its databases.
func (r Registry) Signer(org string) (signer auth.Key, found bool) {
	b := r.Get(key(kindSigner, org))
	copy(signer[:], b)
	return signer, b != nil
}

// Recipient returns the public key for which the holder of a signer decrypts, or nil if the signer
// was never registered.
func (r Registry) Recipient(signer auth.Key) []byte {
	return r.Get(key(kindRecipient, string(signer[:])))
}

// KeysRefilled returns the time at which the token bucket that limits an organisation's new keys is
// full again, or 0.
func (r Registry) KeysRefilled(org string) int64 {
	if b := r.Get(key(kindSigner, org)); b != nil {
		return int64(binary.BigEndian.Uint64(b[len(auth.Key{}):]))
	}
	return 0
}

// SetKey registers the keys of an organisation.
func (r Registry) SetKey(org string, signer auth.Key, recipient []byte, refilled int64) {
	r.Set(key(kindSigner, org), binary.BigEndian.AppendUint64(signer[:], uint64(refilled)))
	r.Set(key(kindRecipient, string(signer[:])), recipient)
	r.setCount(r.count())
}

// KeyClaim returns what a signer signs in order to be registered. Without it, one organisation
// could register the key of another first.
func KeyClaim(org string, recipient []byte) []byte {
	return append(canon.AppendString([]byte("weir/database/key/1"), org), recipient...)
}

// Written interprets a key that a block has written. It returns the name of the database that has
// changed, or of the organisation whose key has, or neither.
func Written(k []byte) (database, org string) {
	switch k[0] {
	case kindDatabase:
		return string(k[1:]), ""
	case kindSigner:
		return "", string(k[1:])
	}
	return "", ""
}

// OwnName returns the name of the private database whose state this is, or "" for a network. For a
// network it costs no work.
func (r Registry) OwnName() string {
	if !r.Peek([]byte{kindOwnName}) {
		return ""
	}
	return string(r.Get([]byte{kindOwnName}))
}

// SetOwnName marks the state as that of a private database.
func (r Registry) SetOwnName(name string) { r.Set([]byte{kindOwnName}, []byte(name)) }

func mirroredKey(role string) []byte { return append([]byte{kindMirrored}, role...) }

// Mirrored reports whether a role of a private database is the copy of one that the network has.
func (r Registry) Mirrored(role string) bool { return r.Get(mirroredKey(role)) != nil }

// SetMirrored records what Mirrored reports.
func (r Registry) SetMirrored(role string, mirrored bool) {
	if mirrored {
		r.Set(mirroredKey(role), []byte{1})
	} else if r.Mirrored(role) {
		r.Delete(mirroredKey(role))
	}
}

func appendNames(b []byte, names []string) []byte {
	b = canon.AppendUvarint(b, uint64(len(names)))
	for _, name := range names {
		b = canon.AppendString(b, name)
	}
	return b
}

func readNames(in *canon.Reader) (names []string) {
	for range in.Count() {
		names = append(names, in.String())
	}
	return names
}

func mustClose(in *canon.Reader) {
	err := in.Close()
	invariant.Check(err == nil, "a record of the registry is broken: %v", err)
}
