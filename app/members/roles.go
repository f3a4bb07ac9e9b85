package members

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/app/schema"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/sql"
	"weir/stream/value"
)

// rejection returns err as a *tx.Reject. No other error is possible, because the state is read from
// memory.
func rejection(err error) *tx.Reject {
	if err == nil {
		return nil
	}
	rej := tx.AsReject(err)
	invariant.Check(rej != nil, "replicated state cannot be read: %v", err)
	return rej
}

// info returns the description of a role, or PostgreSQL's error for an unknown role.
func (s *State) info(name string) (*auth.Info, *tx.Reject) {
	i, err := auth.LoadInfo(s.Auth, name)
	if rej := rejection(err); rej != nil {
		return nil, tx.RejectSQL("42704", "role "+txt.Quote(name)+" does not exist")
	}
	return &i, nil
}

// CheckRole rejects the name of a role that does not exist.
func (s *State) CheckRole(name string) *tx.Reject {
	_, rej := s.info(name)
	return rej
}

// ownRole returns the named role if the signer is an admin of the organisation that the role is or
// belongs to.
func (s *State) ownRole(who auth.Member, name value.Datum) (*auth.Info, *tx.Reject) {
	if rej := rejection(who.CheckAdmin()); rej != nil {
		return nil, rej
	}
	i, rej := s.info(name.S)
	if rej == nil && i.Org != who.Org {
		rej = foreignRole(i)
	}
	return i, rej
}

// foreignRole returns the rejection for changing a role that the signer does not control.
func foreignRole(i *auth.Info) *tx.Reject {
	of := "the network"
	if i.Joint() {
		of = "its members"
	} else if i.Org != "" {
		of = "organisation " + txt.Quote(i.Org)
	}
	return tx.RejectSQL("42501", "permission denied: role "+txt.Quote(i.Name)+" belongs to "+of)
}

// createRole executes CREATE ROLE. The network creates organisations, and an organisation creates
// its sub-roles.
func createRole(s *State, who auth.Member, c *sql.CreateRole) *tx.Reject {
	if c.Joint != nil {
		return s.createJoint(who, c)
	}
	if !who.Network {
		if rej := rejection(who.CheckAdmin()); rej != nil {
			return rej
		}
		if c.In != "" && c.In != who.Org {
			return foreignSubRole(c.In)
		}
		if len(c.Admins) > 0 {
			rej := tx.RejectSQL("42501", "only the network can create an organisation, which has admin keys")
			rej.Hint = "Propose it: CALL propose('CREATE ROLE ... ADMIN ...')."
			return rej
		}
	} else if c.In != "" || len(c.Groups) > 0 || c.NoLogin || len(c.Admins) == 0 {
		rej := tx.RejectSQL("42601", "the network creates organisations, which need an admin key")
		rej.Hint = "Write CREATE ROLE name ADMIN 'KEY'."
		return rej
	}
	if who.Network && s.isAbsent(c.Name) {
		return s.readmit(c)
	}
	if rej := s.checkNameFree(c.Name); rej != nil {
		return rej
	}
	all, err := auth.List(s.Auth)
	if rej := rejection(err); rej != nil {
		return rej
	}
	s.pay(len(all))
	if who.Network {
		if rej := schema.CheckOrganisation(s.Catalog, c.Name, s.Rules); rej != nil {
			return rej
		}
		return s.createOrganisation(c, all)
	}
	if rej := cmp.Or(s.CheckNameUnreserved(c.Name), s.checkNoGroupName(c.Name)); rej != nil {
		return rej
	}
	shares := auth.LoadShares(s.Auth)
	own := shares.Roles(who.Org)
	if len(all) >= auth.MaxRoles || own >= int(shares.Of(who.Org, auth.MaxRoles)) {
		return tooManyRoles(who.Org, own)
	}
	role := auth.Info{Name: c.Name, Membership: auth.Membership{Org: who.Org}}
	if c.NoLogin {
		role.Rights = auth.NoLogin
	}
	auth.SaveInfo(s.Auth, role)
	return s.joinGroups(who, c)
}

func foreignSubRole(org string) *tx.Reject {
	return tx.RejectSQL("42501", "permission denied: only organisation "+txt.Quote(org)+
		" can create its sub-roles")
}

func tooManyRoles(org string, own int) *tx.Reject {
	return tx.RejectSQL("53400", "organisation "+txt.Quote(org)+" has "+strconv.Itoa(own)+
		" roles, its share of those that the network can have")
}

// checkNameFree rejects a role name that is invalid, reserved, in use or formerly used.
func (s *State) checkNameFree(name string) *tx.Reject {
	if rej := rejection(auth.CheckRoleName(name, s.TxLimits())); rej != nil {
		return rej
	}
	if strings.Contains(name, "/") {
		return tx.RejectSQL("42602", "the name of a role cannot contain a slash, which ends it in the "+
			"names of producers")
	}
	if slices.Contains([]string{"public", "none", "network"}, name) || strings.HasPrefix(name, "pg_") {
		return tx.RejectSQL("42939", "role name "+txt.Quote(name)+" is reserved")
	}
	exists, err := auth.RoleExists(s.Auth, name)
	if rej := rejection(err); rej != nil {
		return rej
	}
	if exists {
		return tx.RejectSQL("42710", "role "+txt.Quote(name)+" already exists")
	}
	was, err := auth.NameTaken(s.Auth, name)
	if rej := rejection(err); rej != nil || !was {
		return rej
	}
	rej := tx.RejectSQL("42710", "role "+txt.Quote(name)+" existed before")
	rej.Hint = "Choose another name: rows written by the former role still carry this one. " +
		"From protocol version 4, a vote can give its objects to the new role."
	return rej
}

// createOrganisation creates an organisation with its admin keys.
func (s *State) createOrganisation(c *sql.CreateRole, all []auth.Info) *tx.Reject {
	if len(all) >= auth.MaxRoles {
		return tx.RejectSQL("53400",
			"the network has reached the fixed limit of "+strconv.Itoa(auth.MaxRoles)+" roles")
	}
	err := auth.ExpandGateways(s.Auth, s.gatewaysOf)
	invariant.Check(err == nil, "the gateways of roles cannot be named: %v", err)
	org := &auth.Info{
		Name: c.Name, Rights: auth.Create | auth.Govern, Membership: auth.Membership{Org: c.Name},
	}
	auth.SaveInfo(s.Auth, *org)
	return s.admit(org, c.Admins)
}

// admit makes an organisation a member, with the given admin keys.
func (s *State) admit(org *auth.Info, admins []string) *tx.Reject {
	s.Put(&Orgs, text(org.Name), text(Member), number(s.Height))
	for _, admin := range admins {
		key, rej := readKey(text(admin))
		if rej == nil {
			rej = s.giveFirstKey(org, key)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

// alterRole executes ALTER ROLE ... SET. An organisation configures its sub-roles, and the network
// configures organisations.
func alterRole(s *State, who auth.Member, a *sql.AlterRole) *tx.Reject {
	if a.Joint != nil {
		return s.alterJoint(who, a)
	}
	i, rej := s.info(a.Name)
	if rej != nil {
		return rej
	}
	switch {
	case who.Network && a.Setting == "organisation" && i.Org == "" && i.Name != who.Role &&
		!i.Rights.Has(auth.NoLogin) && s.Rules.Supports(feature.RoleAdoption):
		return s.adopt(i, a.Value)
	case who.Network && !i.Organisation():
		return foreignRole(i)
	case !who.Network:
		if i, rej = s.ownRole(who, text(a.Name)); rej != nil {
			return rej
		}
		if i.Organisation() {
			rej := tx.RejectSQL("42501", "only the network can set what an organisation may do")
			rej.Hint = "Propose it: CALL propose('ALTER ROLE ...')."
			return rej
		}
	}
	set, known := settings[a.Setting]
	if !known || !s.Rules.Supports(set.since) || set.network != who.Network && !set.both {
		rej := tx.RejectSQL("42704", "role "+txt.Quote(a.Name)+" has no setting "+
			txt.Quote(a.Setting))
		rej.Hint = "A sub-role has rows_per_minute, stamp_bits and may_create, an organisation " +
			"rows_per_minute and shares."
		return rej
	}
	n, rej := set.read(a)
	if rej != nil {
		return rej
	}
	set.write(i, n)
	if i.StampBits > 0 && i.Rights&^auth.NoLogin != 0 {
		return tx.RejectSQL("22023", "a role for which any key may act cannot create anything: reset "+
			"stamp_bits or may_create first")
	}
	auth.SaveInfo(s.Auth, *i)
	return nil
}

// setting is an attribute of a role. Its value is a number, and 0 after RESET.
type setting struct {
	since   feature.Since
	network bool // set by the network on organisations, rather than on sub-roles
	both    bool
	limit   uint64
	write   func(i *auth.Info, n uint64)
}

var settings = map[string]setting{
	"rows_per_minute": {
		both: true, limit: auth.MaxRowsPerMinute,
		write: func(i *auth.Info, n uint64) { i.RowsPerMinute = n },
	},
	"stamp_bits": {
		limit: auth.MaxStampBits, write: func(i *auth.Info, n uint64) { i.StampBits = uint8(n) },
	},
	"shares": {
		network: true, limit: auth.MaxShares, write: func(i *auth.Info, n uint64) { i.Shares = uint8(n) },
	},
	"may_create": {
		limit: 1,
		write: func(i *auth.Info, n uint64) {
			i.Rights = i.Rights&(auth.Modules|auth.Approve|auth.NoLogin) | auth.Rights(n)*auth.Create
		},
	},
	"may_approve": {
		since: feature.JointRoles, limit: 1,
		write: func(i *auth.Info, n uint64) {
			i.Rights = i.Rights&^auth.Approve | auth.Rights(n)*auth.Approve
		},
	},
	"nologin": {
		since: feature.RoleMembership, limit: 1,
		write: func(i *auth.Info, n uint64) {
			i.Rights = i.Rights&^auth.NoLogin | auth.Rights(n)*auth.NoLogin
		},
	},
	"may_create_wasm": {
		since: feature.Modules, limit: 1,
		write: func(i *auth.Info, n uint64) {
			i.Rights = i.Rights&^auth.Modules | auth.Rights(n)*auth.Modules
		},
	},
}

// read parses the value of a setting: on or off if its maximum is 1, and otherwise a number.
func (set *setting) read(a *sql.AlterRole) (uint64, *tx.Reject) {
	if a.Value == "" {
		return 0, nil
	}
	if set.limit == 1 {
		switch txt.ToLower(a.Value) {
		case "on", "true":
			return 1, nil
		case "off", "false":
			return 0, nil
		}
		return 0, tx.RejectSQL("22023", a.Setting+" must be on or off")
	}
	n, err := strconv.ParseUint(a.Value, 10, 64)
	if err != nil || n < 1 || n > set.limit {
		rej := tx.RejectSQL("22023", a.Setting+" must be a number from 1 to "+
			strconv.FormatUint(set.limit, 10))
		rej.Hint = "ALTER ROLE ... RESET " + a.Setting + " restores the default."
		return 0, rej
	}
	return n, nil
}
