package parse

import "weir/protocol/feature"

// cutRetained takes FROM RETAINED, and FROM WINDOW or FROM HEIGHT, out of CREATE MATERIALIZED VIEW.
func (c *cutter) cutRetained() error {
	at := 0
	if c.words(0, "explain") {
		for at < len(c.toks) && !c.toks[at].is("create") {
			at++
		}
	}
	if !c.words(at, "create", "materialized", "view") {
		return nil
	}
	if c.rules.Supports(feature.FromWindow) {
		if err := c.cutCutover(at + 3); err != nil {
			return err
		}
	}
	for i := at + 3; i < len(c.toks) && !c.toks[i].is("as"); i++ {
		if c.words(i, "from", "retained") {
			c.cut(i, i+2)
			c.clauses.Retained = true
			return nil
		}
	}
	return nil
}
