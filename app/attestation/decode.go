package attestation

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"strconv"

	"weir/app/outcome"
	"weir/app/rules"
)

// The errors of Decode.
var (
	ErrMalformed = errors.New("the document is malformed")
	ErrUnknown   = errors.New("the document has a record that this program does not know")
)

// Decode is the inverse of Encode.
func Decode(b []byte) (*Document, error) {
	d := &Document{}
	for rest := b; len(rest) > 0; {
		var r record
		if r, rest = cutRecord(rest); r == nil || len(b) > MaxBytes {
			return nil, ErrMalformed
		}
		if err := d.read(r.text(0), r[1:]); err != nil {
			return nil, err
		}
	}
	// Reading forgives missing, surplus and misplaced texts and records, which this finds.
	if !bytes.Equal(d.Encode(), b) {
		return nil, ErrMalformed
	}
	return d, nil
}

// cutRecord returns the first record, or nil if it is malformed.
func cutRecord(b []byte) (r record, rest []byte) {
	const countBytes = 4
	if len(b) < countBytes {
		return nil, nil
	}
	rest = b[countBytes:]
	for range binary.BigEndian.Uint32(b) {
		text, after, ok := outcome.CutText(rest)
		if !ok {
			return nil, nil
		}
		r, rest = append(r, text), after
	}
	return r, rest
}

// read adds a record to the document.
func (d *Document) read(tag string, r record) error {
	switch tag {
	case "query":
		d.SQL = r.text(0)
	case "role":
		d.Role, d.Subject = r.text(0), r.text(1)
	case "path":
		d.Path = r.from(0)
	case "setting":
		d.Settings = append(d.Settings, Setting{r.text(0), r.text(1)})
	case "policy":
		d.Policies = append(d.Policies, Policy{r.text(0), r.text(1), r.text(2), r.from(3)})
	case "uses":
		d.Uses = append(d.Uses, Object{r.text(0), r.text(1), r.text(2), r.text(3)})
	case "failed":
		d.Failed = append(d.Failed, Caveat{r.text(0), r.text(1), new(r.number(2))})
	case "late":
		d.Late = append(d.Late, r.caveat())
	case "expired":
		d.Expired = append(d.Expired, r.caveat())
	case "link":
		d.Links = append(d.Links, r.text(0))
	case "link_problem":
		d.LinkProblems = append(d.LinkProblems, r.text(0))
	case "model":
		d.Models = append(d.Models, Model{r.hash(0), r.text(1)})
	case "rules":
		d.Rules.Hash = r.hash(0)
	case "rule":
		d.Rules.Objects = append(d.Rules.Objects, r.rule())
	case "members", "proposals", "approvers":
		if len(d.Rules.Objects) == 0 {
			return ErrMalformed
		}
		r.addTo(&d.Rules.Objects[len(d.Rules.Objects)-1], tag)
	case "earlier", "writer", "final", "former", "unknown":
		if r.number(0) >= uint64(len(d.Rules.Objects)) {
			return ErrMalformed
		}
		r.addTo(&d.Rules.Objects[r.number(0)], tag)
	case "computes":
		d.Rules.Computes = true
	case "columns":
		for i := 0; i < len(r); i += 2 {
			d.Columns = append(d.Columns, outcome.Column{Name: r.text(i), Type: r.text(i + 1)})
		}
	case "row":
		if len(r) != len(d.Columns) {
			return ErrMalformed
		}
		d.Rows = append(d.Rows, r)
	default:
		return ErrUnknown
	}
	return nil
}

// record is a list of texts. Its methods return a zero value for what is missing or invalid.
type record []*string

func (r record) text(i int) string {
	if i >= len(r) || r[i] == nil {
		return ""
	}
	return *r[i]
}

func (r record) from(first int) (texts []string) {
	for i := first; i < len(r); i++ {
		texts = append(texts, r.text(i))
	}
	return texts
}

func (r record) number(i int) uint64 {
	n, _ := strconv.ParseUint(r.text(i), 10, 63)
	return n
}

func (r record) hash(i int) (h [sha256.Size]byte) {
	b, _ := hex.DecodeString(r.text(i))
	copy(h[:], b)
	return h
}

func (r record) caveat() Caveat {
	c := Caveat{Schema: r.text(0), Relation: r.text(1)}
	if r.text(2) != "" {
		c.Number = new(r.number(2))
	}
	return c
}

func (r record) rule() rules.Rule {
	return rules.Rule{
		Kind: r.text(0), Schema: r.text(1), Name: r.text(2), Owner: r.text(3), SQL: r.text(4),
		Formula: r.text(5) == "t", Decides: r.text(6) == "t", Network: r.text(7) == "t",
		Approvals: int(r.number(8)), Height: int64(r.number(9)),
	}
}

// addTo adds a record to the rule that it is about.
func (r record) addTo(rule *rules.Rule, tag string) {
	switch tag {
	case "members":
		rule.Members = r.from(0)
	case "approvers":
		rule.Approvers = r.from(0)
	case "earlier":
		rule.Earlier = append(rule.Earlier,
			rules.Formula{SQL: r.text(1), Height: int64(r.number(2)), Approvers: r.from(3)})
	case "writer":
		rule.Writers = append(rule.Writers, rules.Writer{Role: r.text(1), Through: r.text(2)})
	case "final":
		rule.Final = true
	case "former":
		rule.Former = true
	case "unknown":
		rule.Unknown = true
	default:
		for i := range r {
			rule.Proposals = append(rule.Proposals, int64(r.number(i)))
		}
	}
}
