package parse

import "weir/protocol/feature"

// cutAlter reads ALTER MATERIALIZED VIEW v SUSPEND [WITHOUT BACKLOG] | RESUME [CASCADE] [FROM
// RETAINED | WITH GAP] | CANCEL REPLACEMENT, which is no statement of PostgreSQL's at all.
func (c *cutter) cutAlter() error {
	if !c.words(0, "alter", "materialized", "view") || len(c.toks) < 5 {
		return nil
	}
	view, at, err := c.relation(3)
	if isCrossDatabase(err) {
		return err
	} else if err != nil || at >= len(c.toks) {
		return nil // the grammar says what is wrong with it
	}
	verb := c.toks[at]
	cancel := c.words(at, "cancel", "replacement") && c.rules.Supports(feature.CancelAndGap)
	if !verb.is("suspend") && !verb.is("resume") && !cancel {
		return nil
	}
	a := &Alter{View: view, Resume: verb.is("resume"), Cancel: cancel}
	rest := at + 1
	if cancel {
		rest++
	} else if !a.Resume && c.words(rest, "without", "backlog") &&
		c.rules.Supports(feature.BacklogOptions) {
		a.NoBacklog = true
		rest += 2
	}
	if a.Resume && c.words(rest, "cascade") {
		a.Cascade = true
		rest++
	}
	if a.Resume && c.words(rest, "from", "retained") {
		a.Retained = true
		rest += 2
	} else if a.Resume && c.words(rest, "with", "gap") && c.rules.Supports(feature.CancelAndGap) {
		a.Gap = true
		rest += 2
	}
	if rest != len(c.toks) {
		return c.syntax(rest)
	}
	c.clauses.Alter = a
	return nil
}
