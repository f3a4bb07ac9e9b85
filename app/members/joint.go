package members

import (
	"cmp"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/sql"
	"weir/stream/value"
)

const (
	// DefaultJointShare is the percentage of each member's resources that a joint role gets.
	DefaultJointShare = 20
	// MaxPledged is the percentage of its resources that an organisation can give to joint roles.
	MaxPledged = 80
)

// Joint returns the view of the state that package joint uses.
func (s *State) Joint() joint.Context {
	return joint.Context{
		Auth: s.Auth, Network: s.relation(&Orgs).Def.Owner, Budget: s.Budget, Rules: s.Rules,
		Scope: s.Scope,
	}
}

// jointRole returns the definition of a joint role, or nil.
func (s *State) jointRole(name string) *auth.Joint {
	j, err := auth.LoadJoint(s.Auth, name)
	invariant.Check(err == nil, "joint role %q cannot be read: %v", name, err)
	return j
}

// requireParty rejects a statement unless it is in a script that the party has approved.
func requireParty(who auth.Member, party string) *tx.Reject {
	if slices.Contains(who.Parties, party) {
		return nil
	}
	rej := tx.RejectSQL("42501", txt.Sprintf("the statement needs the approval of %q", party))
	rej.Hint, rej.Needs = "Propose it: weir vote propose, or CALL propose($$...$$).", party
	return rej
}

// createJoint executes CREATE ROLE ... JOINT.
func (s *State) createJoint(who auth.Member, c *sql.CreateRole) *tx.Reject {
	if rej := cmp.Or(s.checkNameFree(c.Name), s.CheckNameUnreserved(c.Name),
		s.checkNoGroupName(c.Name), s.checkGroupNameFree(c.Name)); rej != nil {
		return rej
	}
	return s.defineJoint(who, c.Name, &auth.Joint{Share: DefaultJointShare}, c.Joint)
}

// alterJoint executes ALTER ROLE ... JOINT.
func (s *State) alterJoint(who auth.Member, a *sql.AlterRole) *tx.Reject {
	old := s.jointRole(a.Name)
	if old == nil {
		return cmp.Or(s.CheckRole(a.Name),
			tx.RejectSQL("42809", txt.Sprintf("role %q is not a joint role", a.Name)))
	}
	if rej := requireParty(who, a.Name); rej != nil {
		return rej
	}
	if rej := joint.CheckLeaving(s.Defined, who, a.Name, old.Members, a.Joint.Members); rej != nil {
		return rej
	}
	return s.defineJoint(who, a.Name, old, a.Joint)
}

// defineJoint gives a joint role a new definition. Each member that is to give more of its
// resources than before must have approved, whatever the threshold.
func (s *State) defineJoint(
	who auth.Member, name string, old *auth.Joint, def *sql.Joint,
) *tx.Reject {
	if len(def.Members) < 2 && len(old.Members) != 1 { // all others may have left the network
		return tx.RejectSQL("22023", "a joint role needs at least two members")
	}
	j := auth.Joint{Members: def.Members, Approvals: def.Approvals}
	j.Share = cmp.Or(def.Share, old.Share)
	shares := auth.LoadShares(s.Auth)
	for _, org := range j.Members {
		row := s.Row(&Orgs, text(org))
		stays := row != nil && row[1].S == Absent && slices.Contains(old.Members, org)
		if !stays && (row == nil || row[1].S != Member) {
			return tx.RejectSQL("42704", txt.Sprintf("organisation %q does not exist", org))
		}
		pledged, roles := shares.Pledged(org)
		s.pay(roles + auth.MaxRoles)
		more := j.Share
		if slices.Contains(old.Members, org) {
			more -= old.Share
		} else if own := shares.Roles(org); own >= int(shares.Of(org, auth.MaxRoles)) {
			return tooManyRoles(org, own)
		}
		if more <= 0 {
			continue
		}
		if pledged+more > MaxPledged {
			rej := tx.RejectSQL("53400", txt.Sprintf("organisation %q would give %d%% of its resources to "+
				"joint roles, more than the fixed limit of %d%%", org, pledged+more, MaxPledged))
			rej.Hint = "Choose a lower share, or lower that of another joint role."
			return rej
		}
		if rej := requireParty(who, org); rej != nil {
			return rej
		}
	}
	s.putJoint(name, j)
	return s.syncGroup(name, old.Members, j.Members)
}

func (s *State) putJoint(name string, j auth.Joint) {
	auth.SaveJoint(s.Auth, name, j)
	s.Put(&JointRoles, text(name), texts(j.Members), value.NewInt4(int32(j.Approvals)),
		value.NewInt4(int32(j.Share)))
	if s.Rules.Has(legacy.MembersCannotReadJointObjects) {
		return
	}
	// The views of a former member can no longer read what the role owns.
	s.pay(s.Defined.Len())
	for _, r := range s.Defined.All() {
		if r.Of == 0 && r.Owner == name {
			s.Regrouped, s.Regranted = true, append(s.Regranted, r.ID)
		}
	}
}

// dropJoint executes DROP ROLE for a joint role, which must own nothing.
func (s *State) dropJoint(who auth.Member, name string) *tx.Reject {
	if rej := requireParty(who, name); rej != nil {
		return rej
	}
	if rej := s.dropSubRole(name, name); rej != nil {
		return rej
	}
	s.forgetJoint(name)
	return nil
}

func (s *State) forgetJoint(name string) {
	if s.hasGroup(name) {
		s.deleteRoles(name + groupSuffix)
	}
	auth.DeleteJoint(s.Auth, name)
	s.Delete(&JointRoles, text(name))
	s.endRecurring(name)
}

// leaveJointRoles removes a former organisation from its joint roles. A threshold falls only if the
// others could no longer meet it. It returns the roles that have no member left, and must go too.
func (s *State) leaveJointRoles(org string) (empty []string) {
	all := auth.JointRoles(s.Auth)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		j := all[name]
		switch at := slices.Index(j.Members, org); {
		case at < 0:
		case len(j.Members) == 1:
			s.forgetJoint(name)
			empty = append(empty, name)
		default:
			j.Members = slices.Delete(j.Members, at, at+1)
			j.Approvals = min(j.Approvals, len(j.Members))
			s.putJoint(name, j)
		}
	}
	return empty
}

// saveReaders stores the Readers of a new script, if it has any, behind a byte that is 1.
func (s *State) saveReaders(sc *Script) {
	if sc.Readers != nil {
		s.Auth.Set(auth.ReadersKey(sc.ID), append([]byte{1}, sc.Readers...))
	}
}

// AgreedReaders returns the Readers with which a script was proposed.
func (s *State) AgreedReaders(proposal int64) []byte {
	if b := s.Auth.Get(auth.ReadersKey(proposal)); b != nil {
		return b[1:]
	}
	return nil
}

func (s *State) forgetReaders(proposal int64) {
	if key := auth.ReadersKey(proposal); s.Auth.Peek(key) {
		s.Auth.Delete(key)
	}
}

// texts returns a value of type text[].
func texts(list []string) value.Datum {
	elems := make([]value.Datum, len(list))
	for i, s := range list {
		elems[i] = text(s)
	}
	return value.NewArray(value.Of(value.Text), elems)
}

// Texts returns the elements of a value of type text[] in a system table.
func Texts(d value.Datum) (list []string) {
	if d.IsNull() {
		return nil
	}
	for _, e := range value.ArrayElems(d) {
		list = append(list, e.S)
	}
	return list
}
