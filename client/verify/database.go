package verify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// verifyChain verifies the file's headers from a trust root of the network.
func (e *Evidence) verifyChain(trusted *comet.Root, opts *Options, rep *Report) (err error) {
	c := e.Chain.Certificate
	if c != nil {
		return e.verifyDatabaseChain(trusted, opts, rep)
	}
	if opts.Database != "" || len(opts.SignedBy) > 0 {
		return refusal.New(refusal.Chain, "the file is not from a private database")
	}
	if rep.root, err = e.ownRoot(trusted); err != nil {
		return err
	}
	if e.Old != nil && rep.root.Names(e.StateHeader()) { // what is above it does not matter
		return nil
	}
	rep.signed = &e.Chain.Final
	if rep.Relied, err = e.Chain.Verify(rep.root); err == nil && e.Old != nil {
		err = e.Old.verifyAncestor(&e.Chain.Final.Header)
	}
	return err
}

// verifyDatabaseChain is verifyChain for a private database. The reader must have asked for that
// one, since any member can create a database whose tables look like those of another.
func (e *Evidence) verifyDatabaseChain(
	trusted *comet.Root, opts *Options, rep *Report,
) (err error) {
	c := e.Chain.Certificate
	switch {
	case opts.Database != "" && opts.Database != c.Database.Name:
		return refusal.New(refusal.Chain, "the file is from the private database %q, not %q",
			c.Database.Name, opts.Database)
	case opts.Database != c.Database.Name:
		return refusal.New(refusal.Chain, "the file is from the private database %q of %s: if that is "+
			"the one you mean, verify it with --database", c.Database.Name, quoteNames(c.Database.Orgs()))
	case e.GenesisHash != c.Database.Hash || e.Old != nil || len(e.Predecessors) > 0:
		return refusal.New(refusal.Chain, "the file does not fit its certificate")
	}
	network := &Evidence{
		ChainID: c.Network.Final.Header.ChainID, GenesisHash: c.GenesisHash, Chain: c.Network,
	}
	if rep.root, err = network.ownRoot(trusted); err != nil {
		return err
	}
	rep.signed, rep.Database, rep.certificate = &e.Chain.Final, &c.Database, c
	rep.Relied, err = e.Chain.VerifyDatabase(rep.root)
	// With sets that it rests on, this refusal means that all else has been verified.
	rep.Alone = refusal.CodeOf(err) == refusal.Power && rep.Relied != nil
	if err != nil && !rep.Alone {
		return err
	}
	signers := rep.DatabaseSigners()
	for _, org := range opts.SignedBy {
		if !slices.Contains(signers, org) {
			return refusal.New(refusal.Power, "%s has not signed the answer", QuoteName(org))
		}
	}
	if rep.Alone && len(opts.SignedBy) == 0 && !opts.AllowAlone {
		return refusal.New(refusal.Power, "of the members %s, only %s has signed the answer: if that "+
			"word is enough for you, verify it with --signed-by", quoteNames(c.Database.Orgs()),
			cmp.Or(quoteNames(signers), "none"))
	}
	return nil
}

// OwnRoot returns the header that a chain would need as its trust root to rest on no validators.
// For a private database that is the network's header in its certificate.
func OwnRoot(c *comet.Chain) comet.Root {
	if c.Certificate != nil {
		c = &c.Certificate.Network
	}
	return comet.Root{Height: c.Final.Header.Height, Hash: c.Final.Header.Hash()}
}

// OwnRoot is like the function of that name, for the state in a file.
func (e *Evidence) OwnRoot() comet.Root {
	if e.Old != nil {
		return comet.Root{Height: e.Old.Header.Height, Hash: e.Old.Header.Hash()}
	}
	return OwnRoot(&e.Chain)
}

// OwnRootOf is Evidence.OwnRoot for the proof of a query, in either form. It also returns the
// private database that the file claims to be from, if any.
func OwnRootOf(file []byte) (root comet.Root, database string, err error) {
	e, err := decodeHeaders(file)
	if err != nil {
		return root, "", err
	}
	if c := e.Chain.Certificate; c != nil {
		database = c.Database.Name
	}
	return e.OwnRoot(), database, nil
}

// VerifyDatabase verifies a chain of the named private database from a trust root of its network.
func VerifyDatabase(c *comet.Chain, root *comet.Root, name string) error {
	e := &Evidence{Chain: *c}
	if c.Certificate != nil {
		e.GenesisHash = c.Certificate.Database.Hash
	}
	return e.verifyChain(root, &Options{Database: name}, new(Report))
}

func quoteNames(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = QuoteName(name)
	}
	return strings.Join(quoted, ", ")
}

// DatabaseSigners returns the members of Database that have signed the answer's header.
func (r *Report) DatabaseSigners() (orgs []string) {
	for _, m := range r.Database.Members {
		address := (&comet.Validator{Key: m.Signer}).Address()
		for _, s := range r.signed.Commit.Signatures {
			if s.Flag == comet.FlagCommit && s.Address == address {
				orgs = append(orgs, m.Org)
			}
		}
	}
	return orgs
}

// databaseReliedOn is ReliedOn for a private database: its members for the answer, and the network
// for who they are.
func (r *Report) databaseReliedOn() []string {
	d, top := r.Database, &r.certificate.Network.Final
	own := fmt.Sprintf("the private database %s of %s: header %d of %s is signed by %s, and the "+
		"network has not checked it", QuoteName(d.Name), quoteNames(d.Orgs()), r.Height+1,
		formatTime(r.HeaderTime), quoteNames(r.DatabaseSigners()))
	if len(d.Orgs()) == 1 {
		own += ", so this is only that member's word"
	} else if r.Alone {
		own += ". The others have not signed, so this is only the signers' word"
	}
	network := *r
	network.Database, network.signed, network.long = nil, top, r.certificate.Network.Long()
	network.ChainID, network.Height = top.Header.ChainID, top.Header.Height-1
	return append([]string{own}, network.ReliedOn()...)
}
