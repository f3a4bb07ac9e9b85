package members

import (
	"encoding/hex"
	"slices"

	"weir/app/auth"
	"weir/app/registry"
	"weir/app/schema"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file has what differs in the state of a private database. Its organisations, their roles and
// all keys are copies of the network's, and it has no validators.

// Private reports whether this is the state of a private database.
func (s *State) Private() bool {
	return s.Rules.Supports(feature.PrivateDatabases) && s.registry().OwnName() != ""
}

// checkNotOfNetwork rejects in a private database the statements that govern its network.
func (s *State) checkNotOfNetwork(who auth.Member, stmt sql.Statement) *tx.Reject {
	// A change of a copy would not reach the role's logins, and the network's next one would undo it.
	mirrored := func(role string) bool { return s.Private() && s.registry().Mirrored(role) }
	refused := false
	switch st := stmt.(type) {
	case *sql.CreateDatabase, *sql.AlterDatabase, *sql.DropDatabase:
		refused = true
	case *sql.CreateRole:
		refused = who.Network && st.Joint == nil
	case *sql.DropRole:
		refused = who.Network && who.Parties == nil || slices.ContainsFunc(st.Names, mirrored)
	case *sql.AlterRole:
		refused = st.Joint == nil && st.Setting != "shares" && mirrored(st.Name)
	case *sql.Call:
		refused = !slices.Contains([]string{
			"propose", "vote", "create_closing_view", "close_period", "repeat_every",
		}, st.Name)
	}
	if !refused || !s.Private() {
		return nil
	}
	rej := tx.RejectSQL("0A000", "this "+stmt.Tag()+" cannot run in a private database")
	rej.Hint = "Run it in the database weir. Roles, keys and nodes are those of the network."
	return rej
}

// Mirror applies the network's changes at the start of a block.
func (s *State) Mirror(news *registry.News) {
	if !s.Private() {
		s.registry().SetOwnName(news.Name)
	}
	// Stolen keys come first. They withdraw approvals only while their role may approve, which a
	// later change in the same news can end.
	for _, stolen := range []bool{true, false} {
		for i := range news.Changes {
			if c := &news.Changes[i]; c.Stolen == stolen {
				s.mirrorChange(c, news)
			}
		}
	}
	// Leavers come last, since all earlier members may have left to newcomers. If the database could
	// admit none of those, the last leaver is refused and keeps its objects, but can send nothing.
	for _, org := range s.Rows(&Orgs) {
		if org[1].S != Gone && !news.Has(org[0].S) {
			_ = s.expel(org[0].S)
		}
	}
}

func (s *State) mirrorChange(c *registry.Change, news *registry.News) {
	if c.Role == "" {
		s.mirrorNode(c)
		return
	}
	if s.Row(&Orgs, text(c.Org)) == nil && !s.mirrorNewcomer(c.Org, news) {
		return
	}
	// A role that was created or dropped in this database keeps its name.
	taken, _ := auth.NameTaken(s.Auth, c.Role)
	role, rej := s.info(c.Role)
	switch {
	case taken && (rej != nil || role.Org != c.Org), !taken && c.Removed:
	case c.Key == auth.Key{}:
		s.mirrorRole(c)
	case taken:
		s.mirrorKey(c, role)
	}
}

// mirrorNewcomer admits an organisation, unless the members have given its name to a role or a
// schema here.
func (s *State) mirrorNewcomer(org string, news *registry.News) bool {
	if taken, _ := auth.NameTaken(s.Auth, org); taken ||
		schema.CheckOrganisation(s.Catalog, org, s.Rules) != nil {
		return false
	}
	state := Member
	if slices.Contains(news.Observers, org) {
		state = Observer
	}
	s.Put(&Orgs, text(org), text(state), number(s.Height))
	return true
}

func (s *State) mirrorNode(c *registry.Change) {
	key := hex.EncodeToString(c.Key[:])
	for _, row := range s.Rows(&Nodes) {
		if row[NodeKey].S == key {
			s.Delete(&Nodes, row[nodeName])
		}
	}
	if auth.PutGateway(s.Auth, c.Key, ""); !c.Removed {
		auth.PutGateway(s.Auth, c.Key, c.Names[0])
		s.Put(&Nodes, text(c.Names[0]), text(c.Org), text(key), value.Datum{},
			value.NewInt4(int32(c.Number)))
	}
}

// mirrorRole copies a role. One that the network has dropped may still own objects here, so it only
// loses its keys and rights.
func (s *State) mirrorRole(c *registry.Change) {
	role := auth.Info{Name: c.Role, Rights: c.Rights, Gateways: c.Names, Membership: auth.Membership{
		Org: c.Org, RowsPerMinute: c.RowsPerMinute, StampBits: c.StampBits,
	}}
	if c.Removed {
		role.Rights = auth.NoLogin
		keys, err := auth.KeysOf(s.Auth, c.Role)
		s.mustSucceed(rejection(err))
		for _, k := range keys {
			s.mirrorKey(&registry.Change{Subject: auth.Subject{Key: k.Key}, Removed: true}, &role)
		}
	}
	if old, rej := s.info(c.Role); rej == nil { // each database has its own
		role.Shares = old.Shares
	}
	auth.SaveInfo(s.Auth, role)
	s.registry().SetMirrored(c.Role, !c.Removed)
}

func (s *State) mirrorKey(c *registry.Change, of *auth.Info) {
	if !c.Removed {
		k := auth.RoleKey{Key: c.Key, Writers: c.Names, Admin: c.Rights.Has(auth.Admin)}
		auth.PutKey(s.Auth, of.Name, k)
		s.putKey(of.Name, k)
		return
	}
	row, rej := s.heldKey(of.Name, c.Key)
	if rej != nil {
		return
	}
	var since value.Datum
	if c.Stolen { // the network's heights mean nothing here
		since = row[keySince]
	}
	s.removeKey(of, row, c.Key, since)
}
