package parse

import (
	"slices"

	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/cost"
)

// cutter takes the streaming clauses out of one statement. Cut tokens leave toks; their bytes in
// text become spaces (or a PostgreSQL word of at most the same length).
type cutter struct {
	source  string
	toks    []token
	text    []byte // the whole text up to the end of the statement
	clauses Clauses
	rules   protocol.Rules
	meter   *cost.Meter
	// tryCasts is set if the protocol version has TRY_CAST, which rules may lack: see FunctionBody.
	tryCasts bool
}

// cutAll runs the cutters of the protocol version. Each looks for one clause and leaves others
// alone.
func (c *cutter) cutAll() error {
	for _, clause := range []struct {
		cut   func() error
		since feature.Since
	}{
		{c.cutAtomic, feature.Routines},
		{c.cutUpload, feature.Models},
		{c.cutStatementSet, feature.FlinkSQL},
		{c.cutComments, feature.FlinkSQL},
		{c.cutAggregate, feature.FunctionKinds},
		{c.cutCreateModel, feature.Models},
		{c.cutDropModel, feature.Models},
		{c.cutGrantOnModel, feature.Models},
		{c.cutModelFunctions, feature.Models},
		{c.cutAlter, 0},
		{c.cutErase, 0},
		{c.cutReplace, 0},
		{c.cutRetained, 0},
		{c.cutAlterWatermark, 0},
		{c.cutExplain, 0},
		{c.cutAsOf, 0},
		{c.cutEmit, 0},
		{c.cutStream, 0},
		{c.cutDropStream, 0},
		{c.cutLink, feature.Links},
		{c.cutVersioning, 0},
		{c.cutWatermark, 0},
		{c.cutTableFunctions, 0},
		{c.cutLateralTable, feature.LateralTable},
		{c.cutWriters, 0},
		{c.cutViewKey, 0},
		{c.cutLateness, 0},
		{c.cutMatch, 0},
		{c.cutPortion, feature.HistoryCorrections},
		{c.cutPeriods, feature.SystemTimePeriods},
		{c.cutAsofJoin, 0},
		{c.cutJoint, feature.JointRoles},
		{c.cutAdmins, 0},
		{c.cutExcept, 0},
		{c.cutNulls, 0},
		{c.cutFlush, 0},
	} {
		if !c.rules.Supports(clause.since) {
			continue
		}
		if err := clause.cut(); err != nil {
			return err
		}
		if c.clauses.Whole() {
			return nil
		}
	}
	return nil
}

// words reports whether the unquoted words stand at token i.
func (c *cutter) words(i int, words ...string) bool {
	if i < 0 || i+len(words) > len(c.toks) {
		return false
	}
	for k, w := range words {
		if !c.toks[i+k].is(w) {
			return false
		}
	}
	return true
}

// punct reports whether the character stands at token i.
func (c *cutter) punct(i int, ch byte) bool {
	return i >= 0 && i < len(c.toks) && c.toks[i].punct(ch)
}

// cut removes tokens [i, j) and blanks the text from the first to the last of them.
func (c *cutter) cut(i, j int) {
	blank(c.text[c.toks[i].start:c.toks[j-1].end])
	c.meter.PaySearch(len(c.toks) - i)
	c.toks = slices.Delete(c.toks, i, j)
}

// replace overwrites token i by a word that is not longer.
func (c *cutter) replace(i int, word string, kind int) {
	t := &c.toks[i]
	blank(c.text[t.start:t.end])
	copy(c.text[t.start:], word)
	t.end, t.str, t.kind, t.keyword = t.start+len(word), txt.ToLower(word), kind, true
}

// closing returns the index of the parenthesis that closes the one at i, -1 if there is none.
func (c *cutter) closing(i int) int {
	depth := 0
	defer func(from int) { c.meter.PaySearch(2 * (i - from)) }(i)
	for ; i < len(c.toks); i++ {
		switch {
		case c.toks[i].punct('('):
			depth++
		case c.toks[i].punct(')'):
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return -1
}

// syntax is a syntax error at token i, or at the end of the statement.
func (c *cutter) syntax(i int) error {
	if i >= len(c.toks) {
		return &Error{
			SQLState: stateSyntax,
			Message:  "syntax error at end of input",
			Position: position(c.source, len(c.text)),
		}
	}
	return syntaxAt(c.source, c.toks[i], "syntax error")
}

// name reads a name at token i.
func (c *cutter) name(i int) (Name, error) {
	if i >= len(c.toks) || !c.toks[i].word() || c.toks[i].keyword && reserved(c.toks[i].str) {
		return Name{}, c.syntax(i)
	}
	return Name{Name: c.toks[i].str, At: c.toks[i].start}, nil
}
