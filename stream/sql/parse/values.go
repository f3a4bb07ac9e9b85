package parse

import (
	"github.com/multigres/multigres/go/common/parser"

	"weir/stream/cost"
)

// Span is a range of bytes in a text.
type Span struct{ Start, End int }

// Outline is the place of a statement in a text that is too long to be parsed at once.
type Outline struct {
	Span
	// Rows is set for INSERT ... VALUES with nothing after the rows, no parameters and no subqueries.
	// It cuts the list into runs of whole rows. The text before the first run, followed by any run, is
	// a statement.
	Rows []Span
}

// Outlines finds the statements of a text, in constant memory beside its result. A run of rows ends
// with the row that brings it to runBytes. ok is false if the text has a lexical error or is too
// long or too costly to read, which Parse then reports.
func Outlines(text string, runBytes int) (out []Outline, ok bool) {
	if len(text) > MaxTextBytes {
		return nil, false
	}
	plain, err := plainBackticks(text)
	if err != nil {
		return nil, false
	}
	meter := cost.New(cost.MaxWork)
	over := meter.Run(func() { out, ok = outlines(plain, runBytes, meter) })
	return out, ok && over == nil
}

// outlines charges only for the inputs that take quadratic time.
func outlines(text string, runBytes int, meter *cost.Meter) (out []Outline, ok bool) {
	payContinuations(text, meter)
	payBadEscapes(text, meter)
	lx, s := parser.NewLexer(text), valuesScanner{runBytes: runBytes}
	for {
		t := lx.NextToken()
		if lx.HasErrors() || t.Type == parser.INVALID {
			return nil, false
		}
		if t.Type != ';' && t.Type != parser.EOF {
			end := min(lx.GetPosition(), len(text))
			payToken(text, token{kind: t.Type, start: t.Position, end: end}, meter)
			s.scan(t.Type, t.Position, end)
			continue
		}
		if s.state != atStart {
			if s.state != afterRow {
				s.Rows = nil
			}
			out = append(out, s.Outline)
		}
		if t.Type == parser.EOF {
			return out, true
		}
		s = valuesScanner{runBytes: runBytes}
	}
}

// valuesScanner recognises INSERT ... VALUES in the tokens of one statement.
type valuesScanner struct {
	Outline
	runBytes int
	state    valuesState
	depth    int // open parentheses and brackets
	commas   int // in the current row
	width    int // values in the first row
}

type valuesState uint8

const (
	atStart valuesState = iota
	inHead
	beforeRow
	inRow
	afterRow
	otherStatement
)

func (s *valuesScanner) scan(kind, start, end int) {
	s.End = end
	switch kind {
	case '(', '[':
		s.depth++
	case ')', ']':
		s.depth--
	}
	next := otherStatement
	switch {
	case s.state == atStart:
		if s.Start = start; kind == parser.INSERT {
			next = inHead
		}
	case kind == parser.SELECT || kind == parser.TABLE || kind == parser.WITH || kind == parser.PARAM:
	case s.state == inHead && (kind != parser.VALUES || s.depth == 0):
		if next = inHead; kind == parser.VALUES {
			next = beforeRow
		}
	case s.state == beforeRow && kind == '(':
		if n := len(s.Rows); n == 0 || s.Rows[n-1].End-s.Rows[n-1].Start >= s.runBytes {
			s.Rows = append(s.Rows, Span{Start: start})
		}
		next, s.commas = inRow, 0
	case s.state == inRow && s.depth > 0:
		if next = inRow; kind == ',' && s.depth == 1 {
			s.commas++
		}
	case s.state == inRow && (s.width == 0 || s.width == s.commas+1):
		next, s.width, s.Rows[len(s.Rows)-1].End = afterRow, s.commas+1, end
	case s.state == afterRow && kind == ',':
		next = beforeRow
	}
	s.state = next
}
