package parse

import "github.com/multigres/multigres/go/common/parser/ast"

// AlterWatermark is ALTER STREAM s SET WATERMARK FOR c AS expr [GLOBAL], whose clause is in
// Clauses.Watermarks, or ALTER STREAM s ADVANCE WATERMARK [FOR c] TO expr.
type AlterWatermark struct {
	Stream Name
	Column Name     // for ADVANCE; empty means all watermarks
	To     ast.Node // for ADVANCE; nil for SET
}

// cutAlterWatermark parses an AlterWatermark statement, which PostgreSQL's grammar does not have.
func (c *cutter) cutAlterWatermark() error {
	if !c.words(0, "alter", "stream") && !c.words(0, "alter", "source") {
		return nil
	}
	stream, at, err := c.relation(2)
	if isCrossDatabase(err) {
		return err
	} else if err != nil {
		return nil // the grammar reports the error
	}
	a := &AlterWatermark{Stream: stream}
	if c.words(at, "set", "watermark", "for") {
		c.clauses.AlterWatermark = a
		return c.readWatermark(at+1, len(c.toks))
	}
	if !c.words(at, "advance", "watermark") {
		return nil
	}
	if at += 2; c.words(at, "for") {
		if a.Column, err = c.name(at + 1); err != nil {
			return err
		}
		at += 2
	}
	if !c.words(at, "to") {
		return c.syntax(at)
	}
	c.clauses.AlterWatermark = a
	a.To, err = c.expression(c.toks[at+1:])
	return err
}
