package ddl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/app/link"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/ledger/comet"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// server executes CREATE, ALTER or DROP SERVER.
func (d *Runner) server(st *sql.Server) (rej *tx.Reject) {
	for _, name := range st.Names {
		s := link.LoadServer(d.s.System(units.KindLinks), name)
		switch create := st.Action == sql.CreateServer; {
		case st.Optional && create == (s != nil):
		case create && s != nil:
			rej = tx.RejectSQL("42710", txt.Sprintf("server %q already exists", name))
		case create:
			rej = d.createServer(name, st)
		case s == nil:
			rej = unknownServer(name)
		case st.Action == sql.AlterServer:
			rej = d.alterServer(s, st)
		default:
			rej = d.dropServer(s)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

func unknownServer(name string) *tx.Reject {
	return tx.RejectSQL("42704", txt.Sprintf("server %q does not exist", name))
}

func (d *Runner) createServer(name string, st *sql.Server) *tx.Reject {
	if rej := writeset.Refusal(d.s.Member.CheckCreate()); rej != nil {
		return rej
	}
	if !catalog.ValidServerName(name) {
		return tx.RejectSQL("42602", fmt.Sprintf("the name of a server has at most %d lower-case "+
			"letters, digits, underscores and hyphens", link.MaxNameBytes))
	}
	if len(d.s.System(units.KindLinks).Keys(link.ServerKey(""))) >= link.MaxServers {
		return tx.RejectSQL("54000",
			fmt.Sprintf("a network can have at most %d servers", link.MaxServers))
	}
	if rej := d.checkServerQuota(); rej != nil {
		return rej
	}
	if st.Database != "" {
		return d.createDatabaseServer(name, st.Database)
	}
	return d.putServer(name, d.s.Member.Role, st.Trust)
}

// checkServerQuota checks that the signer may have another server.
func (d *Runner) checkServerQuota() *tx.Reject {
	if d.s.X.Rules.Has(legacy.MemberUsesUpLimits) { // reading the servers is charged
		return nil
	}
	role, servers := d.s.Member.Role, link.ServerCounts(d.s.System(units.KindLinks))
	servers[role]++
	return d.checkQuota(quota{"servers", link.MaxServers}, servers, role, 1)
}

func (d *Runner) putServer(name, owner, trust string) *tx.Reject {
	root, err := comet.ParseRoot(strings.TrimSpace(trust))
	if err != nil {
		rej := tx.RejectSQL("22023", "trust must be the HEIGHT:HASH of a header")
		rej.Hint = "weir link trust prints one."
		return rej
	}
	s := &link.Server{
		Name: name, Owner: owner, Since: root.Height, Height: root.Height,
		Hash: root.Hash,
	}
	d.s.System(units.KindLinks).Set(link.ServerKey(name), s.Encode())
	return nil
}

// alterServer replaces the trusted header, or forgets that of a database. Any organisation may rely
// on the server, so with several of them this needs a vote.
func (d *Runner) alterServer(s *link.Server, st *sql.Server) *tx.Reject {
	if rej := checkSameDatabase(s, st.Database); rej != nil {
		return rej
	}
	if !d.s.Member.Network && len(d.s.Schemas().Orgs) > 1 {
		rej := tx.RejectSQL("42501", "ALTER SERVER needs a vote in a network of several organisations")
		rej.Hint = "Propose the statement with weir vote propose."
		return rej
	}
	if rej := d.mayOwnServer(s); rej != nil {
		return rej
	}
	unit := d.s.System(units.KindLinks)
	for _, l := range link.All(unit) {
		if l.Server == s.Name {
			if l.State != link.Dropped {
				l.Unpin(d.s.Now)
			}
			l.Height, l.Header = 0, comet.Hash{} // the new header may be on another branch
			unit.Set(link.Key(l.Relation, l.Server), l.Encode())
		}
	}
	if s.Database == "" {
		return d.putServer(s.Name, s.Owner, st.Trust)
	}
	fresh := link.Server{Owner: s.Owner, Database: s.Database, DatabaseID: s.DatabaseID}
	unit.Set(link.ServerKey(s.Name), fresh.Encode())
	return nil
}

func (d *Runner) mayOwnServer(s *link.Server) *tx.Reject {
	if d.s.Member.Network {
		return nil
	}
	return d.s.MayOwn(&catalog.Relation{Name: "server " + s.Name, Owner: s.Owner})
}

// dropServer drops a server that no relation has rows of, so that its name cannot come to stand for
// another network.
func (d *Runner) dropServer(s *link.Server) *tx.Reject {
	unit := d.s.System(units.KindLinks)
	for _, l := range link.All(unit) {
		if def := d.s.Catalog().ByID(l.Relation); def != nil && l.Server == s.Name {
			return tx.RejectSQL("2BP01", txt.Sprintf("cannot drop server %s because %q depends on it",
				s.Name, def.Name))
		}
	}
	unit.Delete(link.ServerKey(s.Name))
	return d.mayOwnServer(s)
}

// addLinks links a relation to servers. An existing link keeps its position, but accepts a source
// that has been replaced.
func (d *Runner) addLinks(def *catalog.Relation, servers []string) *tx.Reject {
	if len(servers) == 0 {
		return nil
	}
	unit, added := d.s.System(units.KindLinks), 0
	for _, name := range servers {
		s := link.LoadServer(unit, name)
		if s == nil {
			return unknownServer(name)
		}
		if rej := d.mayLinkTo(s); rej != nil {
			return rej
		}
		l := link.Load(unit, def.ID, name)
		if l == nil {
			l = link.NewLink(def, name)
			added++
		}
		l.Accept(d.s.Now)
		unit.Set(link.Key(def.ID, name), l.Encode())
	}
	if rej := d.checkAgreedServers(def); rej != nil {
		return rej
	}
	links := usage{}
	for _, l := range link.All(unit) {
		links[cmp.Or(d.s.Catalog().ByID(l.Relation), def).Owner]++
	}
	if links.total() > link.MaxLinks {
		return tx.RejectSQL("54000", fmt.Sprintf("a network can have at most %d links", link.MaxLinks))
	}
	return d.checkQuota(quota{"links", link.MaxLinks}, links, def.Owner, added)
}

func (d *Runner) alterLink(st *sql.AlterLink) *tx.Reject {
	def, unit := d.s.Catalog().ByID(st.Relation), d.s.System(units.KindLinks)
	if rej := d.s.MayOwn(def); rej != nil {
		return rej
	}
	if !st.Drop {
		return d.addLinks(def, st.Servers)
	}
	for _, name := range st.Servers {
		l := link.Load(unit, def.ID, name)
		if l == nil {
			return tx.RejectSQL("42704", txt.Sprintf("%q does not import from %q", def.Name, name))
		}
		l.State, l.Detail = link.Dropped, ""
		unit.Set(link.Key(def.ID, name), l.Encode())
	}
	if watermark := link.Watermark(unit, def.ID); len(def.Watermarks) > 0 {
		d.addStep(func(b Block) { b.AdvanceWatermark(def.ID, 0, watermark) })
	}
	return nil
}

// checkLinked rejects a statement that has changed the columns or the rows of a linked relation, or
// made a foreign key refer to one.
func (d *Runner) checkLinked(before *catalog.Catalog) *tx.Reject {
	if !d.s.X.Rules.Supports(feature.Links) || before == d.s.Catalog() {
		return nil
	}
	for _, old := range before.All() {
		if !old.Linked() {
			continue
		}
		now := d.s.Catalog().ByID(old.ID)
		if now != nil && now != old && (now.Storage != old.Storage || len(now.References) > 0 ||
			!slices.Equal(now.Key, old.Key) ||
			!slices.EqualFunc(now.Columns, old.Columns, func(a, b catalog.Column) bool {
				return a.Name == b.Name && a.Type == b.Type && len(a.Default) == 0
			})) {
			return writeset.ReadOnlyLink(old)
		}
		if now != nil && len(d.s.Catalog().ReferredBy(old.ID)) > 0 {
			// An import deletes and inserts an updated row, and must not wait for local rows.
			return tx.RejectSQL("0A000",
				txt.Sprintf("a foreign key cannot refer to the linked table %q", now.Name))
		}
	}
	return nil
}
