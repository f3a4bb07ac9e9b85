package members

import (
	"encoding/hex"
	"slices"
	"strings"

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

// createDatabase executes CREATE DATABASE. Each member accepts by running the same statement.
func createDatabase(s *State, who auth.Member, c *sql.CreateDatabase) *tx.Reject {
	if rej := s.checkOrganisation(who); rej != nil {
		return rej
	}
	orgs, r := c.Members, s.registry()
	if orgs == nil {
		orgs = []string{who.Org}
	}
	if !slices.Contains(orgs, who.Org) {
		return tx.RejectSQL("22023", "the members must include your organisation, "+txt.Quote(who.Org))
	}
	d := r.Database(c.Name)
	if d == nil {
		var rej *tx.Reject
		if d, rej = s.newDatabase(c.Name, orgs); rej != nil {
			return rej
		}
	} else if !slices.Equal(d.Orgs(), orgs) || d.Member(who.Org).Accepted {
		rej := tx.RejectSQL("42P04", "database "+txt.Quote(c.Name)+" already exists")
		rej.Detail = "Its members are " + txt.Quote(strings.Join(d.Orgs(), ", ")) + "."
		return rej
	}
	if n := len(r.Accepted(who.Org)); n >= int(auth.LoadShares(s.Auth).Of(who.Org, MaxMemberships)) {
		return tx.RejectSQL("53400", txt.Sprintf(
			"organisation %q is in %d databases, its share of the network's fixed limit", who.Org, n))
	}
	s.Budget.Charge(streamWork, 0)
	d.Member(who.Org).Accepted = true
	r.Put(d)
	s.awaitOthers(d, "accept it", func(m registry.Member) bool { return m.Accepted })
	return nil
}

func (s *State) newDatabase(name string, orgs []string) (*registry.Database, *tx.Reject) {
	// Clients name the database after the user unless they are told another.
	isRole, err := auth.RoleExists(s.Auth, name)
	switch {
	case err != nil:
		return nil, rejection(err)
	case isRole || slices.Contains(SharedNames, name):
		return nil, tx.RejectSQL("42P04", txt.Quote(name)+" is a name of the shared database, "+
			"as is that of every role")
	case name == "" || len(name) > comet.MaxDatabaseName || strings.Trim(name, nameCharacters) != "":
		return nil, tx.RejectSQL("42602", txt.Sprintf("the name of a database has 1 to %d ASCII "+
			"letters, digits, hyphens and underscores", comet.MaxDatabaseName))
	case len(orgs) > comet.MaxMembers:
		return nil, tx.RejectSQL("54000", txt.Sprintf("a database can have at most %d members",
			comet.MaxMembers))
	}
	d := &registry.Database{
		ID: s.registry().NewID(), Name: name, Protocol: s.Rules.Version(), Wasm: s.Params.Wasm != 0,
		TxBytes: min(s.Params.TxBytes, auth.ParametersOf(s.Rules.Version()).TxBytes),
	}
	d.TxBytes = max(d.TxBytes-EntryOverhead, auth.MinTxBytes)
	for _, org := range orgs {
		if s.checkMember(org) != nil {
			return nil, tx.RejectSQL("42704", "organisation "+txt.Quote(org)+" does not exist")
		}
		d.Members = append(d.Members, registry.Member{Org: org})
	}
	return d, nil
}

// nameCharacters are those that need no escaping in a URL, and cannot imitate one another.
const nameCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

// awaitOthers tells the signer which members have yet to run the same statement.
func (s *State) awaitOthers(d *registry.Database, what string, done func(registry.Member) bool) {
	missing := registry.Database{Members: slices.DeleteFunc(slices.Clone(d.Members), done)}
	if len(missing.Members) > 0 {
		s.Notices = append(s.Notices, tx.Notice{SQLState: "00000", Message: txt.Sprintf(
			"database %q awaits %s, who %s by running the same statement", d.Name,
			strings.Join(missing.Orgs(), ", "), what)})
	}
}

// ownDatabase returns a database that the signer may vote on. A session suffices for one that is
// only an offer, or has no other member.
func (s *State) ownDatabase(who auth.Member, name string) (*registry.Database, *tx.Reject) {
	d := s.registry().Database(name)
	if d == nil || d.Members == nil {
		return nil, tx.RejectSQL("3D000", "database "+txt.Quote(name)+" does not exist")
	}
	s.Budget.Charge(streamWork, 0)
	if who.Network {
		return d, nil
	}
	if rej := s.checkOrganisation(who); rej != nil {
		return nil, rej
	}
	if d.Member(who.Org) == nil {
		return nil, tx.RejectSQL("42501", "must be a member of database "+txt.Quote(name))
	}
	if d.Epoch > 0 && len(d.Members) > 1 {
		return d, rejection(who.CheckAdmin())
	}
	return d, nil
}

// dropDatabase executes DROP DATABASE, which needs all members. Any of them can end an offer.
func dropDatabase(s *State, who auth.Member, st *sql.DropDatabase) *tx.Reject {
	d, rej := s.ownDatabase(who, st.Name)
	switch {
	case rej != nil && rej.SQLState == "3D000" && st.Exists:
		return nil
	case rej != nil:
		return rej
	}
	if d.Epoch == 0 || s.voteOnMembers(d, who.Org, nil) == len(d.Members) {
		d.Members = nil
	}
	s.registry().Put(d)
	s.awaitOthers(d, "agree", func(m registry.Member) bool { return m.Voted && m.Wants == nil })
	return nil
}

// alterDatabase executes ALTER DATABASE ... MEMBERS. A member can leave by itself. Removing another
// needs more than half of the members, or a vote of the network, so that neither member of a pair
// can expel the other, nor withhold its signatures for good.
func alterDatabase(s *State, who auth.Member, st *sql.AlterDatabase) *tx.Reject {
	d, rej := s.ownDatabase(who, st.Name)
	if rej != nil {
		return rej
	}
	if d.Epoch == 0 {
		rej := tx.RejectSQL("55000", "database "+txt.Quote(d.Name)+" has not begun")
		rej.Hint = "Drop it, and create it with the other members."
		return rej
	}
	if slices.ContainsFunc(st.Members, func(org string) bool { return d.Member(org) == nil }) {
		rej := tx.RejectSQL("0A000", "adding a member to a database is not supported")
		rej.Hint = "Create another database with all members."
		return rej
	}
	leaves := len(st.Members) == len(d.Members)-1 && !slices.Contains(st.Members, who.Org)
	if who.Network || leaves || 2*s.voteOnMembers(d, who.Org, st.Members) > len(d.Members) {
		retainMembers(d, st.Members)
	} else {
		s.awaitOthers(d, "can make a majority", func(m registry.Member) bool {
			return m.Voted && slices.Equal(m.Wants, st.Members)
		})
	}
	s.registry().Put(d)
	return nil
}

// voteOnMembers replaces the vote of a member, and returns how many have cast the same.
func (s *State) voteOnMembers(d *registry.Database, org string, wants []string) (n int) {
	own := d.Member(org)
	own.Voted, own.Wants = true, wants
	for _, m := range d.Members {
		if m.Voted && slices.Equal(m.Wants, wants) {
			n++
		}
	}
	return n
}

// retainMembers removes all other members, and all votes.
func retainMembers(d *registry.Database, orgs []string) {
	d.Members = nil
	for _, org := range orgs {
		d.Members = append(d.Members, registry.Member{Org: org, Accepted: true})
	}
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
	switch {
	case len(recipient) != registry.RecipientSize || len(signature) != comet.SignatureSize ||
		!comet.VerifySignature((*[comet.KeySize]byte)(&signer), registry.KeyClaim(who.Org, recipient),
			(*[comet.SignatureSize]byte)(signature)):
		return tx.RejectSQL("22023", "this is not a database key of organisation "+txt.Quote(who.Org))
	case r.Recipient(signer) != nil:
		return tx.RejectSQL("42710", "the database key has been registered before")
	}
	r.SetKey(who.Org, signer, recipient)
	return nil
}
