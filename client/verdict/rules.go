package verdict

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"weir/client/verify"
)

// Rules describes the definitions behind an answer.
type Rules struct {
	// Hash identifies their meaning, for Options.Rules.
	Hash    string `json:"hash"`
	Objects []Rule `json:"objects"`
	// Sole lists the roles that can change a formula behind the answer without anybody else.
	Sole []string `json:"sole,omitempty"`
	// Computes is set if the query does more than to filter, project and order one relation.
	Computes bool `json:"computes,omitempty"`
	// Summary says in sentences who controls the answer, and what a vote of the network can do.
	Summary []string `json:"summary"`
}

// Rule is one of those definitions. All names are quoted as in Object.
type Rule struct {
	Object
	// Formula is set for views, functions and models, and unset for what holds rows.
	Formula bool `json:"formula"`
	// Members are those of a joint owner, of which Approvals can change the object.
	Members   []string `json:"members,omitempty"`
	Approvals int      `json:"approvals,omitempty"`
	Network   bool     `json:"network,omitempty"` // only a vote of the network can change it
	// Height, Proposals and Approvers are as in rules.Rule.
	Height    int64    `json:"height,omitempty"`
	Proposals []int64  `json:"proposals,omitempty"`
	Approvers []string `json:"approvers,omitempty"`
	SQL       string   `json:"sql"`
	// Earlier are the formulas besides SQL from which rows can come, the newest first.
	Earlier []Formula `json:"earlier,omitempty"`
	// Writers says who can change the rows of a joint table without a script, and through what.
	Writers []string `json:"writers,omitempty"`
	Final   bool     `json:"final,omitempty"` // rows can only be added
	// Former is set if only earlier formulas, copies or closed rows use it, and Unknown if the
	// history lacks what has computed its earlier rows.
	Former  bool `json:"former,omitempty"`
	Unknown bool `json:"unknown,omitempty"`
	// Text says in a phrase who can change the object, and who has approved it.
	Text string `json:"text"`
}

// Formula is an earlier text of a view or a function, which was defined at Height.
type Formula struct {
	SQL       string   `json:"sql"`
	Height    int64    `json:"height"`
	Approvers []string `json:"approvers,omitempty"`
}

func (r *Rule) addDetails(from *verify.Rule) {
	for _, f := range from.Earlier {
		r.Earlier = append(r.Earlier, Formula{f.SQL, f.Height, quoteNames(f.Approvers)})
	}
	for _, w := range from.Writers {
		who := "every role"
		if w.Role != "" {
			who = verify.QuoteName(w.Role)
		}
		if w.Through != "" {
			who += " through " + verify.QuoteName(w.Through)
		}
		r.Writers = append(r.Writers, who)
	}
	r.Final, r.Former, r.Unknown = from.Final, from.Former, from.Unknown
}

func (r *Rule) describe() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s: ", r.Kind, r.Name)
	switch {
	case r.Network:
		b.WriteString("owned by the network")
	case len(r.Members) > 0 && r.Approvals == len(r.Members):
		fmt.Fprintf(&b, "owned by %s, which is all of %s", r.Owner, strings.Join(r.Members, ", "))
	case len(r.Members) > 0:
		fmt.Fprintf(&b, "owned by %s, which is any %d of %s", r.Owner, r.Approvals,
			strings.Join(r.Members, ", "))
	case r.Formula:
		fmt.Fprintf(&b, "%s alone can change it", r.Owner)
	case r.Kind == "type":
		fmt.Fprintf(&b, "owned by %s", r.Owner)
	default:
		fmt.Fprintf(&b, "%s controls its rows", r.Owner)
	}
	if len(r.Approvers) > 0 {
		fmt.Fprintf(&b, "; approved by %s in proposal %s", strings.Join(r.Approvers, ", "),
			strings.ReplaceAll(strings.Trim(fmt.Sprint(r.Proposals), "[]"), " ", ", "))
	}
	if r.Height > 0 {
		fmt.Fprintf(&b, "; last changed at height %d", r.Height)
	}
	for _, f := range r.Earlier {
		fmt.Fprintf(&b, "; rows can come from the earlier formula of height %d", f.Height)
	}
	if len(r.Writers) > 0 {
		fmt.Fprintf(&b, "; can be written by %s", strings.Join(r.Writers, ", "))
	}
	if r.Final {
		b.WriteString("; its rows are final")
	}
	if r.Former {
		b.WriteString("; only earlier formulas, copies or closed rows use it")
	}
	return b.String()
}

// rulesOf describes the rules of an answer that has rows from the servers of some links.
func rulesOf(rules *verify.Rules, servers []string) *Rules {
	if rules == nil {
		return nil
	}
	out := &Rules{Hash: hex.EncodeToString(rules.Hash[:]), Computes: rules.Computes}
	collective := false
	for i := range rules.Objects {
		r := &rules.Objects[i]
		rule := Rule{
			Object:  Object{r.Kind, verify.QuoteIn(r.Schema, r.Name), verify.QuoteName(r.Owner)},
			Formula: r.Formula, Members: quoteNames(r.Members), Approvals: r.Approvals, Network: r.Network,
			Height: r.Height, Proposals: r.Proposals, Approvers: quoteNames(r.Approvers), SQL: r.SQL,
		}
		switch {
		case r.Approvals == 1:
			out.Sole = append(out.Sole, rule.Members...)
		case r.Collective():
			collective = collective || r.Decides
		case rule.Formula:
			out.Sole = append(out.Sole, rule.Owner)
		}
		rule.addDetails(r)
		rule.Text = rule.describe()
		out.Objects = append(out.Objects, rule)
	}
	slices.Sort(out.Sole)
	out.Sole = slices.Compact(out.Sole)
	out.summarise(collective, rules.LacksWriters, servers)
	return out
}

// summarise sets Summary. collective is set if a collective owns an object that decides the answer.
func (r *Rules) summarise(collective, lacksWriters bool, servers []string) {
	say := func(sentence string) { r.Summary = append(r.Summary, sentence) }
	for _, role := range r.Sole {
		say(role + " alone controls a formula behind this answer, and can change it without " +
			"anybody's approval.")
	}
	for _, o := range r.Objects {
		if len(o.Writers) > 0 {
			say(fmt.Sprintf("Without anybody's approval, %s can write %s %s.",
				strings.Join(o.Writers, ", "), o.Kind, o.Name))
		}
		if o.Unknown {
			say(fmt.Sprintf("It is not known what has computed the earlier rows of %s %s, so the answer "+
				"meets no demand.", o.Kind, o.Name))
		}
	}
	if lacksWriters {
		say("The file does not prove who can write the joint tables, or what has filled them, " +
			"which needs protocol version 5.")
	}
	if collective && len(servers) > 0 {
		say("These rules do not cover the formulas behind the rows that are imported from " +
			strings.Join(quoteNames(servers), ", ") + ".")
	}
	if collective && r.Computes {
		say("The query itself computes or combines values, and nobody has approved that formula.")
	}
	if collective && r.Summary == nil {
		say("No single party can change a formula behind this answer.")
	}
	say("A vote of the network can still suspend or rebuild a view, remove a member, which may " +
		"lower a threshold, and upgrade the protocol.")
}

func quoteNames(list []string) (out []string) {
	for _, name := range list {
		out = append(out, verify.QuoteName(name))
	}
	return out
}
