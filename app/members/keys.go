package members

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/value"
)

// addKey executes add_key(role, key, [writers], [admin]). writers is a comma-separated list of
// names, or * for any. If the role already has the key, its writers are replaced.
func addKey(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	of, rej := s.ownRole(who, args[0])
	if rej != nil {
		return rej
	}
	k := auth.RoleKey{Writers: splitNames(args[2]), Admin: !args[3].IsNull() && args[3].Bool()}
	if k.Key, rej = readKey(args[1]); rej != nil {
		return rej
	}
	if k.Admin && !of.Organisation() {
		return tx.RejectSQL("22023", "role "+txt.Quote(of.Name)+" is a sub-role of "+
			txt.Quote(of.Org)+": only organisations have admin keys")
	}
	return s.giveKey(of, k)
}

// giveKey adds a key to a role, or updates an existing one.
func (s *State) giveKey(of *auth.Info, k auth.RoleKey) *tx.Reject {
	if rej := s.checkKeyFree(k.Key); rej != nil {
		return rej
	}
	old := s.Row(&Keys, text(of.Name), text(hex.EncodeToString(k.Key[:])))
	switch {
	case old != nil && !old[keyStolen].IsNull():
		return stolenKey(of.Name)
	case old != nil && old[keyAdmin].Bool() && !k.Admin:
		if rej := s.requireOtherAdmin(of, k.Key); rej != nil {
			return rej
		}
	case old == nil && s.CountOf(&Keys, text(of.Name)) >= auth.MaxKeysPerRole:
		return tx.Rejectf(tx.CodeTooManyKeys, "role %q has the fixed maximum of %d keys", of.Name,
			auth.MaxKeysPerRole)
	}
	if rej := rejection(auth.SetKey(s.Auth, of.Name, k, s.TxLimits())); rej != nil {
		return rej
	}
	s.putKey(of.Name, k)
	return nil
}

func stolenKey(role string) *tx.Reject {
	return tx.RejectSQL("22023", "the key was dropped as stolen from role "+txt.Quote(role)+
		" and cannot be added again")
}

// checkKeyFree rejects a key that already belongs to a gateway or a validator. Its holder would
// have two authorities that could not be revoked separately.
func (s *State) checkKeyFree(key auth.Key) *tx.Reject {
	node, err := auth.GatewayOf(s.Auth, key)
	if rej := rejection(err); rej != nil {
		return rej
	}
	if node != "" {
		return tx.Rejectf(tx.CodeBadKey, "the key is that of the gateway of node %q", node)
	}
	return s.checkNoValidator(key)
}

// giveFirstKey gives a new organisation an admin key. That may be registered as a gateway key,
// which any member can do without holding it. A validator, by contrast, has signed with its key.
func (s *State) giveFirstKey(org *auth.Info, key auth.Key) *tx.Reject {
	k := auth.RoleKey{Key: key, Admin: true}
	if s.Rules.Has(legacy.MemberTakesNewcomersName) {
		return s.giveKey(org, k)
	}
	if rej := s.checkNoValidator(key); rej != nil {
		return rej
	}
	// An organisation that returns after a recovery has a past.
	old := s.Row(&Keys, text(org.Name), text(hex.EncodeToString(key[:])))
	if old != nil && !old[keyStolen].IsNull() {
		return stolenKey(org.Name)
	}
	auth.PutKey(s.Auth, org.Name, k) // MaxProposal allows fewer keys than auth.MaxKeysPerRole
	s.putKey(org.Name, k)
	return nil
}

// gatewayAmong returns a node that has one of the hexadecimal keys as its gateway key, or "".
func (s *State) gatewayAmong(keys []string) (node string) {
	for i := 0; i < len(keys) && node == ""; i++ {
		if key, rej := readKey(text(keys[i])); rej == nil {
			node, _ = auth.GatewayOf(s.Auth, key)
		}
	}
	return node
}

func (s *State) checkNoValidator(key auth.Key) *tx.Reject {
	if v := AddressOf(key); s.Row(&Validators, text(v)) != nil {
		return tx.Rejectf(tx.CodeBadKey, "the key is that of validator %s", v)
	}
	return nil
}

// dropKey executes drop_key(role, key, [since]). since is the height at which the key was stolen.
// If it is given, the key's row is kept, so that readers can assess what it signed.
func dropKey(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	of, rej := s.ownRole(who, args[0])
	if rej != nil {
		return rej
	}
	key, rej := readKey(args[1])
	if rej != nil {
		return rej
	}
	row, rej := s.heldKey(of.Name, key)
	if rej != nil {
		return rej
	}
	if row[keyAdmin].Bool() {
		if rej := s.requireOtherAdmin(of, key); rej != nil {
			return rej
		}
	}
	since := args[2]
	if !since.IsNull() && (since.I < 1 || since.I > s.Height) {
		return tx.RejectSQL("22023", "since must be a height from 1 to "+
			strconv.FormatInt(s.Height, 10))
	}
	s.removeKey(of, row, key, since)
	return nil
}

// removeKey removes the key with the given row of weir_keys. since is that of dropKey.
func (s *State) removeKey(of *auth.Info, row []value.Datum, key auth.Key, since value.Datum) {
	auth.RemoveKey(s.Auth, of.Name, key)
	if since.IsNull() {
		s.Delete(&Keys, row[:2]...)
		return
	}
	row = slices.Clone(row)
	row[keyStolen] = since
	s.Put(&Keys, row...)
	if s.has(&Scripts) && (row[keyAdmin].Bool() || of.Rights.Has(auth.Approve)) {
		s.withdrawApprovals(of.Org)
	}
}

// replaceKey executes replace_key(role, old, new). The new key takes over the permissions of the
// old one, which is removed.
func replaceKey(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	of, rej := s.ownRole(who, args[0])
	if rej != nil {
		return rej
	}
	was, rej := readKey(args[1])
	if rej != nil {
		return rej
	}
	row, rej := s.heldKey(of.Name, was)
	if rej != nil {
		return rej
	}
	next, rej := readKey(args[2])
	if rej != nil {
		return rej
	}
	if s.Row(&Keys, text(of.Name), text(hex.EncodeToString(next[:]))) != nil {
		return tx.RejectSQL("42710", "role "+txt.Quote(of.Name)+" has the new key already")
	}
	old, _, err := auth.LoadKey(s.Auth, of.Name, was)
	if rej := rejection(err); rej != nil {
		return rej
	}
	old.Key = next
	auth.RemoveKey(s.Auth, of.Name, was)
	s.Delete(&Keys, row[:2]...)
	return s.giveKey(of, old)
}

// heldKey returns the weir_keys row of a key that the role currently has.
func (s *State) heldKey(role string, key auth.Key) ([]value.Datum, *tx.Reject) {
	row := s.Row(&Keys, text(role), text(hex.EncodeToString(key[:])))
	if row == nil || !row[keyStolen].IsNull() {
		rej := tx.RejectSQL("42704", "role "+txt.Quote(role)+" does not have the key")
		rej.Hint = "SELECT * FROM weir_keys lists the keys of all roles."
		return nil, rej
	}
	return row, nil
}

// requireOtherAdmin refuses to remove an organisation's last admin key, because nobody could add a
// new one.
func (s *State) requireOtherAdmin(of *auth.Info, except auth.Key) *tx.Reject {
	all, err := auth.KeysOf(s.Auth, of.Name)
	if rej := rejection(err); rej != nil {
		return rej
	}
	s.pay(len(all))
	if slices.ContainsFunc(all, func(k auth.RoleKey) bool { return k.Admin && k.Key != except }) {
		return nil
	}
	rej := tx.RejectSQL("55000", "organisation "+txt.Quote(of.Name)+" must keep one admin key")
	rej.Hint = "Add another one first, or call replace_key."
	return rej
}

// The columns of Keys that this package reads.
const (
	keyAdmin  = 2
	keySince  = 4
	keyStolen = 5
)

func (s *State) putKey(role string, k auth.RoleKey) {
	s.Put(&Keys, text(role), text(hex.EncodeToString(k.Key[:])), value.NewBool(k.Admin),
		text(strings.Join(slices.Sorted(slices.Values(k.Writers)), ",")), number(s.Height),
		value.Datum{})
}

// readKey parses a hexadecimal public key.
func readKey(d value.Datum) (key auth.Key, rej *tx.Reject) {
	if d.IsNull() || key.UnmarshalText([]byte(txt.ToLower(d.S))) != nil {
		return key, tx.Rejectf(tx.CodeBadKey, "a key must have %d hexadecimal digits", 2*tx.KeySize)
	}
	return key, rejection(tx.CheckKey(key[:]))
}

// splitNames splits a comma-separated list of names.
func splitNames(d value.Datum) (out []string) {
	if d.IsNull() {
		return nil
	}
	for name := range strings.SplitSeq(d.S, ",") {
		if name = strings.TrimSpace(name); name != "" {
			out = append(out, name)
		}
	}
	return out
}
