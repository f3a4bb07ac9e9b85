package verify

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"weir/client/verify/comet"
)

// namesShown is the maximum number of genesis validators that are listed by name.
const namesShown = 8

// ReliedOn returns the assumptions on which the result depends, as sentences.
func (r *Report) ReliedOn() []string {
	if r.Database != nil {
		return r.databaseReliedOn()
	}
	out := []string{r.rootText()}
	if g := r.root.Genesis; g != nil && g.Predecessor != nil {
		out = append(out, fmt.Sprintf("your decision that this network succeeds chain %s after its %s: "+
			"the validators of that chain have not signed this", g.Predecessor.Genesis.ChainID,
			g.Predecessor.Last.String()))
	}
	if len(r.Relied) > 0 {
		out = append(out, r.changesText(), r.signedText())
	}
	if top := r.top(); top != nil && top.Height != r.Height+1 {
		out = append(out, fmt.Sprintf("header %d of %s: it is in the header tree of header %d, so the "+
			"keys that signed it do not matter", r.Height+1, formatTime(r.HeaderTime),
			top.Height))
	}
	if len(r.Relied) > 0 {
		h := &r.signed.Header
		out = append(out,
			"less than 1/3 of the voting power of each validator set was dishonest during its term",
			fmt.Sprintf("anyone who holds more than 2/3 of the keys of %s could have forged this: compare "+
				"%d:%s with an organisation that you know, or give a newer header with --trust",
				r.ago(r.Relied[0].Last), h.Height, h.Hash()))
	}
	if len(r.Imports.Servers) > 0 {
		out = append(out, fmt.Sprintf("more than 2/3 of the validators of each linked network, or of "+
			"the members of a linked database, for the rows imported from it: %q",
			strings.Join(r.Imports.Servers, ", ")))
	}
	if !r.SQLChecked {
		out = append(out, "the SQL text was not checked: the proof is for the plan in the file")
	}
	return out
}

// top returns the header at which the header chain ends, or nil if no signed header was verified.
func (r *Report) top() *comet.Header {
	if r.signed == nil {
		return nil
	}
	return &r.signed.Header
}

// Newest returns the height, hash and time of the newest header that the file proves.
func (r *Report) Newest() (height int64, hash comet.Hash, at time.Time) {
	if top := r.top(); top != nil {
		return top.Height, top.Hash(), headerTime(top.Time)
	}
	return r.Height + 1, r.HeaderHash, r.HeaderTime
}

func (r *Report) rootText() string {
	g := r.root.Genesis
	if g == nil {
		return fmt.Sprintf("header %d:%s of chain %s, which you trust", r.root.Height, r.root.Hash,
			r.ChainID)
	}
	text := "genesis " + g.Hash.String() + " of chain " + r.ChainID
	if g.Time != (comet.Time{}) {
		text += ", " + headerTime(g.Time).Format("2 January 2006")
	}
	text += ": " + count(len(g.Set), "validator")
	var names []string
	for _, n := range g.Names[:min(len(g.Names), namesShown)] {
		names = append(names, quoteValidator(n))
	}
	if more := len(g.Names) - len(names); more > 0 {
		names = append(names, fmt.Sprint(more, " more"))
	}
	if len(names) > 0 {
		text += " (" + strings.Join(names, ", ") + ")"
	}
	return text
}

// quoteValidator formats a validator name from the genesis file. It quotes any name with unusual
// characters, so that a name cannot imitate the surrounding text.
func quoteValidator(name string) string {
	for _, c := range name {
		if c < '0' && c != '-' && c != '.' || c > '9' && c < 'A' || c > 'Z' && c < 'a' && c != '_' ||
			c > 'z' {
			return strconv.QuoteToASCII(name)
		}
	}
	return name
}

// QuoteName formats the name of a schema, relation or role in ASCII. It quotes all but the plainest
// names, so that different names never look alike, and none can imitate the surrounding text.
func QuoteName(name string) string {
	if name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
		return strconv.QuoteToASCII(name)
	}
	return name
}

// QuoteIn is QuoteName for an object, with its schema unless that is empty.
func QuoteIn(schema, name string) string {
	if schema == "" {
		return QuoteName(name)
	}
	return QuoteName(schema) + "." + QuoteName(name)
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

func (r *Report) changesText() string {
	n := len(r.Relied) - 1
	if n == 0 {
		return "no change of validators since"
	}
	text, left := count(n, "change")+" of validators since", "left office"
	if r.long { // a long link skips some changes
		text, left = fmt.Sprint(n, " or more changes of validators since"), "signed last"
	}
	when := r.ago(r.Relied[0].Last)
	if !strings.HasSuffix(when, "ago") {
		when = "on " + when
	}
	return fmt.Sprintf("%s; the oldest set that this rests on %s %s", text, left, when)
}

// signedText describes who signed the last header of the chain.
func (r *Report) signedText() string {
	set := r.Relied[len(r.Relied)-1]
	text := fmt.Sprintf("header %d of %s: ", r.signed.Header.Height,
		formatTime(headerTime(r.signed.Header.Time)))
	signed := 0
	for i := range r.signed.Commit.Signatures {
		if r.signed.Commit.Signatures[i].Flag == comet.FlagCommit {
			signed++
		}
	}
	text += fmt.Sprintf("%d of %s signed", signed, count(set.Validators, "validator"))
	if set.Equal {
		return fmt.Sprintf("%s, %d were needed", text, set.Validators*2/3+1)
	}
	return text + ", who have more than 2/3 of the voting power"
}

// Signer is a validator that signed a header. Name is its name in the genesis file, or empty.
type Signer struct {
	Address comet.Address
	Name    string
}

// Signers returns the validators whose signatures on the newest header are in the file, and the
// size of the validator set. A file contains only as many signatures as are needed, and none if the
// header is itself the trust root.
func (r *Report) Signers() (by []Signer, of int) {
	if r.signed == nil || r.root.Names(&r.signed.Header) { // its commit has not been verified
		return nil, 0
	}
	for i := range r.signed.Commit.Signatures {
		if s := &r.signed.Commit.Signatures[i]; s.Flag == comet.FlagCommit {
			who := Signer{Address: s.Address}
			if g := r.root.Genesis; g != nil {
				who.Name = g.Named[s.Address]
			}
			by = append(by, who)
		}
	}
	return by, len(r.signed.Commit.Signatures)
}

// formatTime formats a time for people.
func formatTime(t time.Time) string { return t.Format("2 January 2006, 15:04 UTC") }

// ago formats a time relative to the caller's clock, or as a date if the caller provided no current
// time.
func (r *Report) ago(t comet.Time) string {
	at := headerTime(t)
	switch past := r.now.Sub(at); {
	case r.now.IsZero() || past < 0:
		return at.Format("2 January 2006")
	case past < 2*time.Minute:
		return "a minute ago"
	case past < 2*time.Hour:
		return fmt.Sprint(int(past/time.Minute), " minutes ago")
	case past < 48*time.Hour:
		return fmt.Sprint(int(past/time.Hour), " hours ago")
	default:
		return fmt.Sprint(int(past/(24*time.Hour)), " days ago")
	}
}
