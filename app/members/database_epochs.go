package members

import (
	"encoding/hex"
	"slices"

	"weir/app/auth"
	"weir/app/registry"
	"weir/ledger/comet"
)

// Streams keeps the streams that order the entries of private databases.
type Streams interface {
	// Create returns the id of a new stream.
	Create(name string) uint32
	Drop(id uint32)
	// Forget deletes the batches before one, unless that is not kept or is the first that is.
	Forget(id uint32, before uint64) bool
}

// UpdateRegistry draws the consequences of a block for private databases, from its net changes to
// the auth unit. before is that unit after the previous block.
func (s *State) UpdateRegistry(before registry.Registry, streams Streams) {
	r := s.registry()
	var databases []string
	var subjects []auth.Subject
	for _, c := range s.Auth.Net() {
		name, org := registry.Written(c.Key)
		if subject, ok := auth.SubjectOf(c.Key); ok {
			subjects = append(subjects, subject)
			if c.Value == nil { // it may be an organisation that has been removed
				databases = append(databases, r.Accepted(subject.Role)...)
			}
		} else if name != "" {
			databases = append(databases, name)
		} else if org != "" {
			databases = append(databases, r.Accepted(org)...)
			if _, had := before.Signer(org); !had {
				subjects = append(subjects, s.subjectsOf(org)...)
			}
		}
	}
	for _, subject := range subjects {
		c := s.identity(subject, before)
		if _, needed := r.Signer(c.Org); needed || c.Role == "" {
			r.Record(s.Height, c)
		}
	}
	slices.Sort(databases)
	for _, name := range slices.Compact(databases) {
		if d := r.Database(name); d != nil && s.countVotes(d) {
			s.countReleases(d, streams)
			s.updateEpoch(d, streams)
		}
	}
	s.recordValidators()
}

// subjectsOf returns the roles of an organisation, their keys, and all gateway keys.
func (s *State) subjectsOf(org string) (list []auth.Subject) {
	for _, g := range auth.Gateways(s.Auth) {
		list = append(list, auth.Subject{Key: g.Key})
	}
	roles, err := auth.List(s.Auth)
	s.mustSucceed(rejection(err))
	for _, role := range roles {
		if role.Org != org {
			continue
		}
		keys, err := auth.KeysOf(s.Auth, role.Name)
		s.mustSucceed(rejection(err))
		list = append(list, auth.Subject{Role: role.Name})
		for _, k := range keys {
			list = append(list, auth.Subject{Role: role.Name, Key: k.Key})
		}
	}
	return list
}

// identity returns what a subject is now.
func (s *State) identity(subject auth.Subject, before auth.Reader) *registry.Change {
	c, key := &registry.Change{Subject: subject}, text(hex.EncodeToString(subject.Key[:]))
	if subject.Role == "" {
		node, _ := auth.GatewayOf(s.Auth, subject.Key)
		row := s.Row(&Nodes, text(node))
		if c.Removed = row == nil; !c.Removed {
			c.Org, c.Names, c.Number = row[nodeOrg].S, []string{node}, uint32(row[NodeNumber].I)
		}
		return c
	}
	role, rej := s.info(subject.Role)
	was, _ := auth.LoadMembership(before, subject.Role)
	if row := s.Row(&Keys, text(subject.Role), key); row != nil {
		c.Stolen = !row[keyStolen].IsNull()
	}
	switch {
	case rej != nil:
		c.Org, c.Removed = was.Org, true
	case subject.Key == auth.Key{}:
		c.Org, c.Rights, c.Names = role.Org, role.Rights, role.Gateways
		c.RowsPerMinute, c.StampBits = role.RowsPerMinute, role.StampBits
	default:
		k, found, _ := auth.LoadKey(s.Auth, subject.Role, subject.Key)
		c.Org, c.Names, c.Removed = role.Org, k.Writers, !found
		c.Stolen = c.Stolen || !found && was.Absent // readmit withdraws approvals too
		if k.Admin {
			c.Rights = auth.Admin
		}
	}
	return c
}

// countVotes gives a database the roster that has passed, if its newcomers have keys, and takes out
// the organisations that the network has removed. It returns false for an offer that stays one.
func (s *State) countVotes(d *registry.Database) (begun bool) {
	r := s.registry()
	gone := func(org string) bool { return s.checkMember(org) != nil }
	lacksKey := func(org string) bool {
		_, found := r.Signer(org)
		return !found || gone(org)
	}
	if d.Epoch == 0 && slices.ContainsFunc(d.All(), gone) { // the others have accepted something else
		r.Remove(d.Name)
		return false
	}
	begun = d.Epoch > 0
	for _, v := range d.Votes {
		if passes(d, v.Roster) && !slices.ContainsFunc(newcomers(d, v.Roster), lacksKey) {
			setRoster(d, v.Roster)
			begun = true
			break
		}
	}
	// An absent organisation keeps its place, since none that has left can return.
	removed := func(org string) bool { return gone(org) && !s.isAbsent(org) }
	if slices.ContainsFunc(d.All(), removed) {
		setRoster(d, d.Without(removed))
	}
	return begun
}

// updateEpoch begins or ends a database, or begins an epoch if its signers have changed.
func (s *State) updateEpoch(d *registry.Database, streams Streams) {
	r := s.registry()
	if d.Epoch > 0 && slices.Equal(r.Epoch(d.ID, d.Epoch).Members, s.signersOf(d)) {
		r.Put(d)
		return
	}
	s.nextEpoch(d, s.Now, streams)
}

// recoverySkew is how many microseconds the last header of a database may be ahead of the last
// block before a recovery. The next block, which is lost, was at least a millisecond later.
const recoverySkew = 500

// RenewEpochs begins an epoch of each database in a recovery block. The members may have signed
// headers that follow from lost blocks, and no epoch of the successor must cover those.
func (s *State) RenewEpochs(streams Streams) {
	for _, d := range s.registry().Databases() {
		if d.Epoch > 0 {
			s.nextEpoch(d, s.Now+recoverySkew-comet.MaxSkew, streams)
		}
	}
}

func (s *State) signersOf(d *registry.Database) (list []comet.Member) {
	for _, org := range d.All() {
		signer, _ := s.registry().Signer(org)
		list = append(list,
			comet.Member{Org: org, Signer: signer, Observer: slices.Contains(d.Observers, org)})
	}
	return list
}

// nextEpoch ends the present epoch at a time, and begins another unless no members are left.
func (s *State) nextEpoch(d *registry.Database, until int64, streams Streams) {
	r := s.registry()
	next := &comet.Database{
		ID: d.ID, Epoch: d.Epoch + 1, Name: d.Name, Height: s.Height, Since: s.Now,
		Hash: comet.DatabaseHash(s.Domain().GenesisHash, d.ID, d.Name), Members: s.signersOf(d),
	}
	if d.Epoch > 0 {
		last := r.Epoch(d.ID, d.Epoch)
		last.Until, next.Hash = until, last.Hash // a recovery changes the network's hash
		r.PutEpoch(last)
		for _, m := range last.Members {
			s.mustSucceed(rejection(auth.RevokeGrant(s.Auth, d.Stream, m.Org, auth.Insert)))
		}
	}
	r.PutSigners(d.Name, s.Height,
		registry.Signers{ID: d.ID, ChainID: next.ChainID(), Set: next.Set()})
	if len(d.Members) == 0 {
		streams.Drop(d.Stream)
		r.Remove(d.Name)
		return
	}
	if d.Epoch++; d.Stream == 0 {
		d.Stream = streams.Create(d.StreamName())
		auth.MakePrivate(s.Auth, d.Stream) // so that no view can depend on it
	}
	for _, org := range d.All() {
		_, err := auth.AddGrant(s.Auth, d.Stream, org, auth.Insert, nil, s.TxLimits())
		s.mustSucceed(rejection(err))
	}
	r.PutEpoch(next)
	r.Put(d)
}
