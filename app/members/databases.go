package members

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"weir/app/auth"
	"weir/app/registry"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/ledger/comet"
	"weir/stream/sql"
	"weir/stream/value"
)

const (
	// MaxMemberships limits the private databases of all organisations together. A database counts
	// once for each member that has accepted it.
	MaxMemberships = 16384
	// databaseWork is the work of beginning an epoch when the block ends, and streamWork that of
	// creating or dropping a stream.
	databaseWork, streamWork = 200, 10_000
	// changeWork is the work of recording a role or a key.
	changeWork = 10
	// EntryOverhead is what a transaction of the network needs beyond one of a database within it.
	EntryOverhead = 2 << 10
	// An organisation can register MaxKeyBurst database keys at once, and then one for each
	// KeyInterval. Writers wait for the key of each new epoch, so a member that began one in every
	// block would stop the others.
	MaxKeyBurst, KeyInterval = 60, time.Minute
)

// SharedNames are the names under which clients reach the network's own database.
var SharedNames = []string{"weir", "postgres"}

func init() { procedures["set_database_key"] = setDatabaseKey }

func (s *State) registry() registry.Registry { return registry.Registry{Overlay: s.Auth} }

// checkOrganisation rejects a signer that does not act as a member organisation itself.
func (s *State) checkOrganisation(who auth.Member) *tx.Reject {
	if who.Role != who.Org || who.Stamp > 0 || who.Parties != nil {
		return tx.RejectSQL("42501", "permission denied: only an organisation can manage databases")
	}
	return s.checkMember(who.Org)
}

// createDatabase executes CREATE DATABASE. Each organisation accepts by running the same statement.
func createDatabase(s *State, who auth.Member, c *sql.CreateDatabase) *tx.Reject {
	roster := registry.Roster{Members: c.Members, Observers: c.Observers}
	if roster.Members == nil {
		roster.Members = []string{who.Org}
	}
	if rej := cmp.Or(s.checkOrganisation(who), s.checkRoster(roster, nil)); rej != nil {
		return rej
	}
	if !roster.Has(who.Org) {
		return tx.RejectSQL("22023", "the members must include your organisation, "+txt.Quote(who.Org))
	}
	d := s.registry().Database(c.Name)
	if d == nil {
		var rej *tx.Reject
		if d, rej = s.newDatabase(c.Name, roster); rej != nil {
			return rej
		}
	} else if !d.Equal(roster) || d.HasAccepted(who.Org) {
		rej := tx.RejectSQL("42P04", "database "+txt.Quote(c.Name)+" already exists")
		rej.Detail = "It is for " + txt.Quote(strings.Join(d.All(), ", ")) + "."
		return rej
	}
	return s.voteOnRoster(d, who.Org, roster, roster.All())
}

// checkRoster rejects a roster that a database cannot have. d is nil for a new one.
func (s *State) checkRoster(r registry.Roster, d *registry.Database) *tx.Reject {
	all := r.All()
	if len(all) > comet.MaxMembers {
		return tx.RejectSQL("54000", txt.Sprintf("a database can have at most %d members and observers",
			comet.MaxMembers))
	}
	for i, org := range all {
		if staysAbsent := d != nil && d.Has(org) && s.isAbsent(org); !staysAbsent &&
			s.checkMember(org) != nil {
			return tx.RejectSQL("42704", "organisation "+txt.Quote(org)+" does not exist")
		}
		if i > 0 && org == all[i-1] {
			return tx.RejectSQL("22023", txt.Quote(org)+" cannot be both a member and an observer")
		}
	}
	return nil
}

func (s *State) newDatabase(name string, r registry.Roster) (*registry.Database, *tx.Reject) {
	// Clients name the database after the user unless they are told another.
	isRole, err := auth.RoleExists(s.Auth, name)
	switch {
	case err != nil:
		return nil, rejection(err)
	case slices.Contains(SharedNames, name):
		return nil, tx.RejectSQL("42P04", txt.Quote(name)+" is a name of the shared database")
	case isRole: // after 42P04, tools would connect and so write to the shared database
		return nil, tx.RejectSQL("42939", txt.Quote(name)+" is reserved for the shared database, "+
			"as is the name of every role")
	case name == "" || len(name) > comet.MaxDatabaseName || strings.Trim(name, nameCharacters) != "":
		return nil, tx.RejectSQL("42602", txt.Sprintf("the name of a database has 1 to %d ASCII "+
			"letters, digits, hyphens and underscores", comet.MaxDatabaseName))
	}
	limit := min(s.Params.TxBytes, auth.ParametersOf(s.Rules.Version()).TxBytes)
	return &registry.Database{
		ID: s.registry().NewID(), Name: name, Roster: r, Protocol: s.Rules.Version(),
		TxBytes: max(limit-EntryOverhead, auth.MinTxBytes), Wasm: s.Params.Wasm != 0,
	}, nil
}

// nameCharacters are those that need no escaping in a URL, and cannot imitate one another.
const nameCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

// voteOnRoster replaces the vote of an organisation, which is counted when the block ends. It names
// those of the voters that have not cast the same.
func (s *State) voteOnRoster(d *registry.Database, org string, r registry.Roster, voters []string,
) *tx.Reject {
	if n := len(s.registry().Accepted(org)); !d.HasAccepted(org) &&
		n >= int(auth.LoadShares(s.Auth).Of(org, MaxMemberships)) {
		return tx.RejectSQL("53400", txt.Sprintf(
			"organisation %q is in %d databases, its share of the network's fixed limit", org, n))
	}
	s.Budget.Charge(streamWork, 0)
	d.Votes = slices.DeleteFunc(d.Votes, func(v registry.Vote) bool { return v.Org == org })
	d.Votes = append(d.Votes, registry.Vote{Org: org, Roster: r})
	slices.SortFunc(d.Votes, func(a, b registry.Vote) int { return strings.Compare(a.Org, b.Org) })
	s.registry().Put(d)
	if missing := dissenters(d, r, voters); len(missing) > 0 && !passes(d, r) {
		s.Notices = append(s.Notices, tx.Notice{SQLState: "00000", Message: txt.Sprintf(
			"database %q awaits the same statement from %s", d.Name, strings.Join(missing, ", "))})
	}
	return nil
}

// dissenters returns the organisations among orgs that have not voted for a roster.
func dissenters(d *registry.Database, r registry.Roster, orgs []string) []string {
	return slices.DeleteFunc(slices.Clone(orgs), func(org string) bool {
		v := d.VoteOf(org)
		return v != nil && v.Equal(r)
	})
}

// newcomers returns the organisations of a roster that a database does not have yet.
func newcomers(d *registry.Database, r registry.Roster) []string {
	if d.Epoch == 0 {
		return r.All()
	}
	return r.Without(d.Has).All()
}

// passes reports whether a roster has the votes that it needs. Dropping a database needs all of its
// members, and any other change more than half, so that neither of a pair can expel the other. A
// newcomer can read the past, so it also needs all members that stay, and its own vote.
func passes(d *registry.Database, r registry.Roster) bool {
	against, joining := len(dissenters(d, r, d.Members)), newcomers(d, r)
	if len(r.Members) == 0 {
		return against == 0
	}
	return 2*against < len(d.Members) &&
		(len(joining) == 0 || len(dissenters(d, r, slices.Concat(r.Members, joining))) == 0)
}

// ownDatabase returns a database that the signer may vote on. A session suffices for one that is
// only an offer, or has no other organisation.
func (s *State) ownDatabase(who auth.Member, name string) (*registry.Database, *tx.Reject) {
	d := s.registry().Database(name)
	if d == nil || len(d.Members) == 0 {
		return nil, tx.RejectSQL("3D000", "database "+txt.Quote(name)+" does not exist")
	}
	if who.Network {
		return d, nil
	}
	if rej := s.checkOrganisation(who); rej != nil {
		return nil, rej
	}
	if !d.Has(who.Org) && !slices.ContainsFunc(d.Votes, func(v registry.Vote) bool {
		return d.Has(v.Org) && v.Has(who.Org) // it has been invited
	}) {
		return nil, tx.RejectSQL("42501", "must be a member of database "+txt.Quote(name))
	}
	if d.Epoch > 0 && len(d.All()) > 1 {
		return d, rejection(who.CheckAdmin())
	}
	return d, nil
}

// dropDatabase executes DROP DATABASE. Any of its organisations can end an offer.
func dropDatabase(s *State, who auth.Member, st *sql.DropDatabase) *tx.Reject {
	d, rej := s.ownDatabase(who, st.Name)
	switch {
	case rej != nil && rej.SQLState == "3D000" && st.Exists:
		return nil
	case rej != nil:
		return rej
	case d.Epoch == 0:
		s.registry().Remove(d.Name)
		return nil
	case !slices.Contains(d.Members, who.Org):
		return tx.RejectSQL("42501", "must be a member of database "+txt.Quote(d.Name))
	}
	return s.voteOnRoster(d, who.Org, registry.Roster{}, d.Members)
}

// alterDatabase executes ALTER DATABASE. An organisation can leave by itself. A vote of the network
// can remove any, such as one of a pair that withholds its signatures, but can add none.
func alterDatabase(s *State, who auth.Member, st *sql.AlterDatabase) *tx.Reject {
	r := registry.Roster{Members: st.Members, Observers: st.Observers}
	d, rej := s.ownDatabase(who, st.Name)
	if rej = cmp.Or(rej, s.checkRoster(r, d)); rej != nil {
		return rej
	}
	joining := newcomers(d, r)
	leaves := d.Has(who.Org) && r.Equal(d.Without(func(org string) bool { return org == who.Org }))
	staying := d.Without(func(org string) bool { return !r.Has(org) })
	switch {
	case d.Epoch == 0:
		rej := tx.RejectSQL("55000", "database "+txt.Quote(d.Name)+" has not begun")
		rej.Hint = "Drop it, and create it with the other members."
		return rej
	case len(staying.Members) == 0:
		return tx.RejectSQL("22023", "at least one member must stay")
	case !staying.Equal(r.Without(func(org string) bool { return !d.Has(org) })):
		return tx.RejectSQL("0A000", "a member cannot become an observer, nor an observer a member")
	case slices.ContainsFunc(joining, func(org string) bool { return slices.Contains(d.Former, org) }):
		return tx.RejectSQL("0A000", "an organisation that has left a database cannot return")
	case who.Network && len(joining) > 0:
		return tx.RejectSQL("42501", "only the members of a database can add an organisation to it")
	case who.Network || leaves:
		s.Budget.Charge(streamWork, 0)
		setRoster(d, r)
		s.registry().Put(d)
		return nil
	}
	if rej := rejection(who.CheckAdmin()); rej != nil {
		return rej
	}
	voters := slices.Concat(staying.Members, joining)
	if len(joining) == 0 {
		voters = d.Members
	}
	return s.voteOnRoster(d, who.Org, r, voters)
}

// setRoster changes the organisations of a database, and so ends all votes.
func setRoster(d *registry.Database, r registry.Roster) {
	d.Former = append(d.Former, d.Without(r.Has).All()...)
	d.Roster, d.Votes = r, nil
}

// setDatabaseKey executes set_database_key(signer, recipient, signature). A node registers the
// first key of its organisation by itself. Replacing it needs an admin key, which a thief of the
// node does not have.
func setDatabaseKey(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkOrganisation(who); rej != nil {
		return rej
	}
	r := s.registry()
	if _, replaces := r.Signer(who.Org); replaces {
		if rej := rejection(who.CheckAdmin()); rej != nil {
			return rej
		}
	} else {
		s.Budget.Charge(changeWork*int64(len(s.subjectsOf(who.Org))), 0)
	}
	s.Budget.Charge(databaseWork*int64(1+len(r.Accepted(who.Org))), 0)
	signer, rej := readKey(args[0])
	if rej != nil {
		return rej
	}
	recipient, _ := hex.DecodeString(args[1].S) // an error leaves it short
	signature, _ := hex.DecodeString(args[2].S)
	refilled := max(r.KeysRefilled(who.Org), s.Now) + KeyInterval.Microseconds()
	switch {
	case len(recipient) != registry.RecipientSize || len(signature) != comet.SignatureSize ||
		!comet.VerifySignature((*[comet.KeySize]byte)(&signer), registry.KeyClaim(who.Org, recipient),
			(*[comet.SignatureSize]byte)(signature)):
		return tx.RejectSQL("22023", "this is not a database key of organisation "+txt.Quote(who.Org))
	case r.Recipient(signer) != nil:
		return tx.RejectSQL("42710", "the database key has been registered before")
	case refilled > s.Now+MaxKeyBurst*KeyInterval.Microseconds():
		rej := tx.RejectSQL("53400", txt.Sprintf(
			"organisation %q has replaced its database key too often", who.Org))
		rej.Hint = "Try again in a minute."
		return rej
	}
	r.SetKey(who.Org, signer, recipient, refilled)
	return nil
}
