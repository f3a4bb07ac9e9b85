package ddl

import (
	"cmp"

	"weir/app/link"
	"weir/app/registry"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
)

// A node reads a database with the privileges of a server's owner, and shows the rows to all
// members of this one. So nobody else may choose what that server stands for, or what it imports.

// createDatabaseServer pins the database that has a name now.
func (d *Runner) createDatabaseServer(name, database string) *tx.Reject {
	if rej := d.checkActsAlone(); rej != nil {
		return rej
	}
	own := registry.Registry{Overlay: d.s.System(units.KindAuth)}.OwnName()
	if database == cmp.Or(own, registry.SharedName) {
		return tx.RejectSQL("22023", "a database cannot be its own server")
	}
	s := &link.Server{Name: name, Owner: d.s.Member.Role, Database: database}
	if signers, known := d.s.Signers(database); signers != nil {
		s.DatabaseID = signers.ID
	} else if known {
		return tx.RejectSQL("3D000",
			txt.Sprintf("database %q does not exist, or has not begun", database))
	}
	d.s.System(units.KindLinks).Set(link.ServerKey(name), s.Encode())
	return nil
}

// checkActsAlone rejects scripts and votes, in which an organisation can be outvoted, and roles of
// another organisation that the signer has assumed.
func (d *Runner) checkActsAlone() *tx.Reject {
	if who := d.s.Member; who.Parties == nil && !who.Network && !who.Guest {
		return nil
	}
	rej := tx.RejectSQL("42501", "only an organisation's own roles can link to a database")
	rej.Hint = "Leave the server and the linked relation to one organisation, and read that " +
		"relation with a joint view."
	return rej
}

// mayLinkTo checks that the signer may choose a relation for a server to import.
func (d *Runner) mayLinkTo(s *link.Server) *tx.Reject {
	if s.Database == "" {
		return nil
	}
	return cmp.Or(d.checkActsAlone(), d.mayOwnServer(s))
}

// checkSameDatabase rejects an ALTER SERVER that would give a server another database, or none.
func checkSameDatabase(s *link.Server, database string) *tx.Reject {
	if database == s.Database {
		return nil
	}
	rej := tx.RejectSQL("0A000", txt.Sprintf("the database of server %q cannot change", s.Name))
	rej.Hint = "Create another server."
	return rej
}
