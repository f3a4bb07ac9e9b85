package attestation

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"weir/app/outcome"
	"weir/app/rules"
)

// Encode returns the canonical encoding. Its rows are last, so AppendRow can add more.
func (d *Document) Encode() []byte {
	var e encoder
	e.add("query", d.SQL)
	e.addNullable("role", &d.Role, nullIfEmpty(d.Subject))
	e.add("path", d.Path...)
	for _, s := range d.Settings {
		e.add("setting", s.Name, s.Value)
	}
	for _, p := range d.Policies {
		e.add("policy", append([]string{p.Schema, p.Relation, p.Role}, p.Names...)...)
	}
	for _, o := range d.Uses {
		e.add("uses", o.Kind, o.Schema, o.Name, o.Owner)
	}
	e.caveats("failed", d.Failed)
	e.caveats("late", d.Late)
	e.caveats("expired", d.Expired)
	for _, server := range d.Links {
		e.add("link", server)
	}
	for _, problem := range d.LinkProblems {
		e.add("link_problem", problem)
	}
	for _, m := range d.Models {
		e.addNullable("model", new(hex.EncodeToString(m.Hash[:])), nullIfEmpty(m.View))
	}
	e.add("rules", hex.EncodeToString(d.Rules.Hash[:]))
	for i := range d.Rules.Objects {
		e.rule(&d.Rules.Objects[i])
	}
	for i := range d.Rules.Objects {
		e.details(strconv.Itoa(i), &d.Rules.Objects[i])
	}
	if d.Rules.Computes {
		e.add("computes")
	}
	var columns []string
	for _, c := range d.Columns {
		columns = append(columns, c.Name, c.Type)
	}
	e.add("columns", columns...)
	for _, row := range d.Rows {
		e.b = AppendRow(e.b, row)
	}
	return e.b
}

// AppendRow adds a row to an encoded document.
func AppendRow(document []byte, row []*string) []byte {
	e := encoder{document}
	e.addNullable("row", row...)
	return e.b
}

type encoder struct{ b []byte }

func (e *encoder) begin(tag string, texts int) {
	e.b = outcome.AppendText(binary.BigEndian.AppendUint32(e.b, uint32(1+texts)), &tag)
}

func (e *encoder) add(tag string, texts ...string) {
	e.begin(tag, len(texts))
	for i := range texts {
		e.b = outcome.AppendText(e.b, &texts[i])
	}
}

func (e *encoder) addNullable(tag string, texts ...*string) {
	e.begin(tag, len(texts))
	for _, text := range texts {
		e.b = outcome.AppendText(e.b, text)
	}
}

func (e *encoder) caveats(tag string, list []Caveat) {
	for _, c := range list {
		var number *string
		if c.Number != nil {
			number = new(strconv.FormatUint(*c.Number, 10))
		}
		e.addNullable(tag, &c.Schema, &c.Relation, number)
	}
}

func (e *encoder) rule(r *rules.Rule) {
	e.add("rule", r.Kind, r.Schema, r.Name, r.Owner, r.SQL, truth(r.Formula), truth(r.Decides),
		truth(r.Network), strconv.Itoa(r.Approvals), strconv.FormatInt(r.Height, 10))
	e.add("members", r.Members...)
	var proposals []string
	for _, id := range r.Proposals {
		proposals = append(proposals, strconv.FormatInt(id, 10))
	}
	e.add("proposals", proposals...)
	e.add("approvers", r.Approvers...)
}

// details adds the records that only some rules have, which begin with the rule's number.
func (e *encoder) details(number string, r *rules.Rule) {
	for _, f := range r.Earlier {
		e.add("earlier",
			append([]string{number, f.SQL, strconv.FormatInt(f.Height, 10)}, f.Approvers...)...)
	}
	for _, w := range r.Writers {
		e.add("writer", number, w.Role, w.Through)
	}
	if r.Final {
		e.add("final", number)
	}
	if r.Former {
		e.add("former", number)
	}
	if r.Unknown {
		e.add("unknown", number)
	}
}

func truth(b bool) string {
	if b {
		return "t"
	}
	return "f"
}

func nullIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
