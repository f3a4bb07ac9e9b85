package verdict

import (
	"encoding/hex"
	"fmt"
	"slices"

	"weir/app/attestation"
	"weir/client/api"
	"weir/client/verify"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Attested says for whom validators have computed an answer.
type Attested struct {
	Role     string   `json:"role"`
	Subject  string   `json:"subject,omitempty"`
	TimeZone string   `json:"time_zone"`
	Policies []Policy `json:"policies,omitempty"`
	// Scope says in a phrase whose rows the answer has.
	Scope string `json:"scope"`
}

// Policy names the policies of a relation that have restricted a role.
type Policy struct {
	Relation string   `json:"relation"` // quoted as in Object
	Role     string   `json:"role"`
	Names    []string `json:"names"`
}

// String describes the restriction in a phrase.
func (p Policy) String() string {
	return fmt.Sprintf("%s restricts %s with the policies %v", p.Relation, verify.QuoteName(p.Role),
		quoteNames(p.Names))
}

func (a *Attested) isFor(role, subject string) bool {
	return (role == "" || role == a.Role) && (subject == "" || subject == a.Subject)
}

func attestedOf(d *attestation.Document) *Attested {
	who := verify.QuoteName(d.Role)
	if d.Subject != "" {
		who = "customer " + verify.QuoteName(d.Subject) + " of role " + who
	}
	a := &Attested{Role: d.Role, Subject: d.Subject, Scope: "only the rows that " + who + " may see"}
	for _, p := range d.Policies {
		a.Policies = append(a.Policies,
			Policy{verify.QuoteIn(p.Schema, p.Relation), p.Role, append([]string{}, p.Names...)})
	}
	return a
}

// addAttested completes a verdict from the document of an answer as of a height.
func (v *Verdict) addAttested(d *attestation.Document, height int64) {
	v.Attested, v.Dialect = attestedOf(d), ""
	v.ReliedOn = append(v.ReliedOn,
		"the validators for executing the query: the answer has "+v.Attested.Scope)
	if !slices.Equal(d.Path, []string{catalog.PublicName}) {
		v.setSearchPath(d.Path)
	}
	for _, s := range d.Settings {
		if s.Name == value.TimeZone {
			v.Attested.TimeZone = s.Value
		}
		if s.Value != (value.Settings{}).Get(s.Name) {
			v.addSetting(s.Name, s.Value)
		}
	}
	for _, o := range d.Uses {
		v.Objects = append(v.Objects,
			Object{o.Kind, verify.QuoteIn(o.Schema, o.Name), verify.QuoteName(o.Owner)})
	}
	for _, m := range d.Models {
		v.Models = append(v.Models, Model{Version: hex.EncodeToString(m.Hash[:]), View: m.View})
	}
	v.addCaveats(d)
	v.Answer = api.Result{Height: height, Rows: append([][]*string{}, d.Rows...)}
	for _, c := range d.Columns {
		v.Answer.Columns = append(v.Answer.Columns, api.Column(c))
	}
}

func (v *Verdict) addCaveats(d *attestation.Document) {
	for _, c := range d.Failed {
		v.Errors += *c.Number
		v.Warnings = append(v.Warnings, fmt.Sprintf("materialized view %s has left out %s that failed",
			verify.QuoteIn(c.Schema, c.Relation), rowsText(c.Number)))
	}
	for _, c := range d.Late {
		rows := rowsText(c.Number)
		if c.Number != nil { // a view counts changes together where it cannot tell them apart
			rows = "up to " + rows
		}
		v.Warnings = append(v.Warnings, fmt.Sprintf("materialized view %s has left out %s that came late",
			verify.QuoteIn(c.Schema, c.Relation), rows))
	}
	for _, c := range d.Expired {
		text := verify.QuoteIn(c.Schema, c.Relation) + " lacks rows that have expired or been erased"
		if c.Number != nil {
			text += fmt.Sprint(", all below offset ", *c.Number)
		}
		v.CompleteFrom = append(v.CompleteFrom, text)
	}
}

func rowsText(n *uint64) string {
	switch {
	case n == nil:
		return "rows"
	case *n == 1:
		return "1 row"
	}
	return fmt.Sprint(*n, " rows")
}
