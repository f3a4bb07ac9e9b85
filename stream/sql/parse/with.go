package parse

import "weir/protocol"

// With inserts common table expressions before any that a statement already has, so that they
// shadow relations with the same names. ok is false if the statement cannot have a WITH clause.
func With(text, ctes string) (out string, ok bool) {
	toks, err := lex(text)
	if err == nil {
		_, _, toks, err = cutPrefix(text, toks, protocol.Rules{})
	}
	if err != nil || len(toks) == 0 {
		return "", false
	}
	at := 0
	if toks[0].is("create") || toks[0].is("explain") { // the query follows AS
		for at < len(toks) && !toks[at].is("as") {
			at++
		}
	}
	for ; at < len(toks); at++ {
		switch t := toks[at]; {
		case t.is("with"):
			end := t.end
			if at+1 < len(toks) && toks[at+1].is("recursive") {
				end = toks[at+1].end
			}
			return text[:end] + " " + ctes + "," + text[end:], true
		case t.is("select"), t.is("values"), t.is("table"), t.is("insert"), t.is("update"),
			t.is("delete"), t.is("merge") && at+1 < len(toks) && toks[at+1].is("into"):
			return text[:t.start] + "WITH " + ctes + " " + text[t.start:], true
		}
	}
	return "", false
}
