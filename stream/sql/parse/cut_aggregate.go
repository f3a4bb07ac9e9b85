package parse

import "github.com/multigres/multigres/go/common/parser"

// cutAggregate reads CREATE AGGREGATE f(...) RETURNS as CREATE FUNCTION. PostgreSQL's form of the
// statement has no RETURNS, and is left to the grammar.
func (c *cutter) cutAggregate() error {
	at := 1
	if c.words(1, "or", "replace") {
		at = 3
	}
	if !c.words(0, "create") || !c.words(at, "aggregate") {
		return nil
	}
	open := at + 2
	if c.punct(open, '.') {
		open += 2
	}
	if c.punct(open, '(') && c.words(c.closing(open)+1, "returns") {
		c.replace(at, "FUNCTION", parser.FUNCTION)
		c.clauses.Aggregate = true
	}
	return nil
}
