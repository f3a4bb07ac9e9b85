package verdict

import (
	"bytes"
	"encoding/hex"
	"errors"
	"slices"

	"weir/app/attestation"
	"weir/app/rules"
	"weir/client/statement"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// NewStatement returns the page for the attested answer to a request. Like Inspect, it establishes
// no trust.
func NewStatement(r statement.Request, proof []byte) ([]byte, error) {
	own, database, err := verify.OwnRootOf(proof)
	if err != nil {
		return nil, err
	}
	v, err := readStatement(r, proof, own, verify.Options{Database: database, AllowAlone: true})
	if err != nil {
		return nil, err
	}
	return v.Statement.Page(proof), nil
}

// verifyStatement verifies the proof in a page, and that the page displays exactly that.
func verifyStatement(file []byte, root comet.Root, o verify.Options) (*Verdict, error) {
	page := statement.Normalise(file)
	r, proof, err := statement.Unwrap(page)
	if errors.Is(err, statement.ErrNewer) {
		return nil, refusal.New(refusal.Version, "%v", err)
	} else if err != nil {
		return nil, refusal.New(refusal.Malformed, "%v", err)
	}
	v, err := readStatement(r, proof, root, o)
	if err == nil && !bytes.Equal(page, v.Statement.Page(proof)) {
		return nil, refusal.New(refusal.Malformed, "the page differs from what its proof shows: it was "+
			"edited, or saved again by a browser")
	}
	return v, err
}

func readStatement(r statement.Request, proof []byte, root comet.Root, o verify.Options) (
	*Verdict, error,
) {
	demand := o.Demand
	o.Demand = verify.Demand{} // it concerns the rules as of the close, and not those of today
	rep, err := verify.VerifyAttested(proof, root, o)
	if err != nil {
		return nil, err
	}
	d := rep.Attested
	if d.SQL != r.SQL() {
		return nil, refusal.New(refusal.SQL, "the proof is not for this statement")
	}
	origin := statement.Origin{
		ChainID: rep.ChainID, Genesis: rep.Genesis[:], Role: d.Role, Subject: d.Subject,
	}
	tables, err := closingTables(d, r)
	if err != nil {
		return nil, err
	}
	origin.Owner, origin.Approvers = tables.Owner, tables.Approvers
	v := render(rep)
	if db := v.Database; db != nil {
		origin.Database, origin.Members, origin.SignedBy = db.Name, db.Members, db.SignedBy
		origin.Alone = db.Alone
	}
	if v.Statement, err = statement.Parse(r, origin, d.Rows); err != nil {
		return nil, refusal.New(refusal.SQL, "%v", err)
	}
	return v, checkClosedRules(v.Statement, demand)
}

// closingTables returns one rule for the tables of a closing view, with the approvers of them all.
// It refuses other tables of those names, which their owner could have filled with anything.
func closingTables(d *attestation.Document, r statement.Request) (all rules.Rule, _ error) {
	for i, suffix := range statement.Tables {
		at := slices.IndexFunc(d.Rules.Objects, func(o rules.Rule) bool {
			return o.Schema == r.Schema && o.Name == r.View+suffix && o.Collective() && o.Final
		})
		if at < 0 {
			return all, refusal.New(refusal.Rules, "%s is not a joint table with final rows",
				verify.QuoteIn(r.Schema, r.View+suffix))
		}
		table := &d.Rules.Objects[at]
		if i == 0 {
			all.Owner, all.Approvers = table.Owner, slices.Clone(table.Approvers)
		}
		all.Approvers = slices.DeleteFunc(all.Approvers, func(org string) bool {
			return !slices.Contains(table.Approvers, org)
		})
	}
	return all, nil
}

// checkClosedRules applies a demand to the formulas as of the close, and to the tables that have
// recorded them.
func checkClosedRules(s *statement.Statement, demand verify.Demand) error {
	closed := rules.Rules{Objects: []rules.Rule{{
		Kind: "closing view", Schema: s.Schema, Name: s.View, Owner: s.Owner, Approvers: s.Approvers,
		Decides: true,
	}}}
	hash, _ := hex.DecodeString(s.Closing.Rules) // any other text meets no demand
	copy(closed.Hash[:], hash)
	for _, f := range s.Formulas {
		closed.Objects = append(closed.Objects, rules.Rule{
			Kind: f.Kind, Schema: f.Schema, Name: f.Name, Owner: f.Owner, Approvers: f.Approvers,
			Decides: f.Decides, Unknown: f.Kind == rules.UnknownKind,
		})
	}
	return demand.Check(&closed)
}
