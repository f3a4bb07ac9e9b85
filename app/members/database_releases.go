package members

import (
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/registry"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/value"
)

func init() { procedures["release_entries"] = releaseEntries }

// releaseEntries executes release_entries(database, before, base, erased), with which a member's
// node says that it has verified a snapshot in the database's stream.
func releaseEntries(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkOrganisation(who); rej != nil {
		return rej
	}
	d := s.registry().Database(args[0].S)
	vote := registry.Release{
		Org: who.Org, Before: uint64(args[1].I), Base: uint64(args[2].I), Erased: args[3].Bool(),
	}
	switch {
	case d == nil || d.Epoch == 0:
		return tx.RejectSQL("3D000", "database "+txt.Quote(args[0].S)+" does not exist")
	case !slices.Contains(d.Members, who.Org):
		return tx.RejectSQL("42501", "must be a member of database "+txt.Quote(d.Name))
	case args[1].I < 1 || args[2].I <= args[1].I:
		return tx.RejectSQL("22023", "the snapshot must follow the entries that it replaces")
	}
	s.Budget.Charge(streamWork, 0)
	d.Releases = append(slices.DeleteFunc(d.Releases, func(r registry.Release) bool {
		return r.Org == who.Org
	}), vote)
	slices.SortFunc(d.Releases, func(a, b registry.Release) int {
		return strings.Compare(a.Org, b.Org)
	})
	s.registry().Put(d)
	return nil
}

// countReleases shortens the stream of a database if all of its members have asked for the same.
func (s *State) countReleases(d *registry.Database, streams Streams) {
	d.Releases = slices.DeleteFunc(d.Releases, func(r registry.Release) bool {
		return !slices.Contains(d.Members, r.Org)
	})
	if len(d.Releases) == 0 || len(d.Releases) < len(d.Members) {
		return
	}
	first := d.Releases[0]
	if slices.ContainsFunc(d.Releases, func(r registry.Release) bool {
		return r.Before != first.Before || r.Base != first.Base || r.Erased != first.Erased
	}) {
		return
	}
	if streams.Forget(d.Stream, first.Before) {
		d.Base = first.Base
		if first.Erased {
			d.Erased = s.Height
		}
	}
	d.Releases = nil
}
