package members

import (
	"encoding/hex"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// OwnersTable is the table in which a network on protocol version 1 declares, before upgrading,
// which organisation each validator belongs to and which key that organisation votes with:
//
//	CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text)
//
// Validators are identified by address. The network does not upgrade unless each one has a row,
// because a single key with GOVERN would otherwise control all of it.
const OwnersTable = "protocol_owners"

var ownersColumns = []string{"validator", "organisation", "admin_key"}

// owner is the organisation and admin key of a validator.
type owner struct {
	org   string
	admin auth.Key
}

// owners reads OwnersTable into a map by address. ok is false if a validator has no valid row.
func (s *State) owners() (out map[string]owner, ok bool) {
	out = map[string]owner{}
	def := s.Catalog.Lookup(OwnersTable)
	if def == nil || !isOwners(def) || !s.governs(def) {
		return out, len(s.Founders) == 0
	}
	shape := s.Relations[def.ID].Shape
	s.Overlay(def.ID).Scan(nil, nil, func(_, entry []byte) bool {
		_, vals, err := shape.DecodeEntry(entry)
		invariant.Check(err == nil, "a row of %s is broken: %v", OwnersTable, err)
		key, err := hex.DecodeString(vals[2].S)
		if err == nil && tx.CheckKey(key) == nil && auth.CheckRoleName(vals[1].S, s.TxLimits()) == nil {
			out[txt.ToUpper(vals[0].S)] = owner{vals[1].S, auth.Key(key)}
		}
		return true
	})
	for _, f := range s.Founders {
		if _, named := out[AddressOf(f.Key)]; !named {
			return out, false
		}
	}
	return out, true
}

// governs reports whether a table's owner has the GOVERN privilege. The name alone proves nothing,
// since any role with CREATE can take it.
func (s *State) governs(def *catalog.Relation) bool {
	may, err := auth.Governs(s.Auth, def.Owner)
	invariant.Check(err == nil, "the role of an owner cannot be read: %v", err)
	return may
}

func isOwners(def *catalog.Relation) bool {
	if def.Kind != catalog.Table || !slices.Equal(def.Key, []int{0}) ||
		len(def.Columns) != len(ownersColumns) {
		return false
	}
	for i, name := range ownersColumns {
		if c := def.Columns[i]; c.Name != name || c.Type != value.Of(value.Text) {
			return false
		}
	}
	return true
}

// find returns the row of an ordinary table with the given key, or nil.
func (s *State) find(def *catalog.Relation, key value.Datum) []value.Datum {
	entry := s.Overlay(def.ID).Get(row.AppendKeyDatums(nil, []value.Datum{key}))
	if entry == nil {
		return nil
	}
	_, vals, err := s.Relations[def.ID].Shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a row of %s is broken: %v", def.Name, err)
	return vals
}

// LegacyUpgradeHeight returns the height at which a network on protocol version 1 upgrades to
// version, or 0 if its tables do not schedule that.
func (s *State) LegacyUpgradeHeight(version uint32) int64 {
	def := s.Catalog.Lookup(replicated.UpgradeTable)
	if def == nil || !replicated.IsUpgradeTable(def) || !s.governs(def) {
		return 0
	}
	vals := s.find(def, value.NewInt4(int32(version)))
	if vals == nil || vals[1].IsNull() {
		return 0
	}
	if _, ok := s.owners(); !ok {
		return 0
	}
	return vals[1].I
}

// Migrate creates the organisations of a network that upgrades from protocol version 1. They are
// those in OwnersTable or, if there are no validators, the roles with GOVERN. Other roles become
// sub-roles of the only organisation, or belong to the network if there are several.
func (s *State) Migrate() {
	owners, _ := s.owners()
	g := &auth.Genesis{Gateways: auth.Gateways(s.Auth), Roles: auth.Roles(s.Auth)}
	nodes := map[string][]string{} // by organisation
	for _, f := range s.Founders {
		if o := owners[AddressOf(f.Key)]; f.Node != "" {
			nodes[o.org] = append(nodes[o.org], f.Node)
		}
	}
	if len(owners) > 0 {
		s.reorganise(g, owners, nodes)
	}
	InstallGenesis(s, g, s.Founders)
}

// reorganise grants GOVERN to the organisations in owners, and revokes it from all other roles.
func (s *State) reorganise(g *auth.Genesis, owners map[string]owner, nodes map[string][]string) {
	admins := map[string][]auth.Key{}
	for _, v := range slices.Sorted(maps.Keys(owners)) {
		o := owners[v]
		admins[o.org] = append(admins[o.org], o.admin)
	}
	for _, org := range slices.Sorted(maps.Keys(admins)) {
		if !slices.ContainsFunc(g.Roles, func(r auth.Role) bool { return r.Name == org }) {
			g.Roles = append(g.Roles, auth.Role{Name: org, Gateways: nodes[org]})
		}
	}
	for i := range g.Roles {
		r := &g.Roles[i]
		keys, named := admins[r.Name]
		r.Rights = slices.DeleteFunc(r.Rights, func(n string) bool { return n == "GOVERN" })
		if named {
			r.Rights = []string{"CREATE", "GOVERN"}
			if len(admins) > 1 {
				r.Gateways = nodes[r.Name]
			}
		}
		auth.SetRole(s.Auth, *r)
		for _, k := range keys {
			auth.MakeAdmin(s.Auth, r.Name, k)
		}
	}
}

// ListLegacyKeys adds the keys that Migrate left out to weir_keys. Without a row there, a key can
// be neither dropped nor replaced.
func (s *State) ListLegacyKeys() {
	for _, r := range auth.Roles(s.Auth) {
		keys, err := auth.KeysOf(s.Auth, r.Name)
		s.mustSucceed(rejection(err))
		for _, k := range keys {
			if s.Row(&Keys, text(r.Name), text(hex.EncodeToString(k.Key[:]))) == nil {
				s.putKey(r.Name, k)
			}
		}
	}
}
