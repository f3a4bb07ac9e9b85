package rules

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// SetQuery adds what the query itself does. An input that it reads past the views decides the
// answer, and the rules then have another hash than those of the views.
func (r *Rules) SetQuery(text string, bound plan.Node) {
	tokens, err := parse.Tokens(text)
	r.Computes = err != nil || !onlySelects(tokens) || r.followsSettings(bound)
	named := map[string]bool{}
	for _, t := range tokens {
		named[t.Text] = named[t.Text] || isName(t)
	}
	direct := map[uint32]bool{}
	for _, read := range plan.Readings(bound) {
		// Functions, policies and views with security_invoker also read as the current user.
		if def := r.reached[read.Relation].Relation; def != nil && read.By == "" && !def.System() {
			parent := r.reached[def.Of]
			if err != nil || named[def.Name] || parent.Exists() && named[parent.Named().Name] {
				direct[def.ID], direct[def.Of] = def.Kind != catalog.Enum, true
			}
		}
	}
	for i := range r.Objects {
		if rule := &r.Objects[i]; direct[rule.id] && !rule.Decides {
			rule.Decides = true
			r.Hash = sha256.Sum256(binary.BigEndian.AppendUint32(r.Hash[:], uint32(i)))
		}
	}
}

// followsSettings reports whether a plain view may have been computed in a time zone or a style
// that the author of the query has chosen. The rules are the same under all of those.
func (r *Rules) followsSettings(bound plan.Node) (found bool) {
	if !slices.ContainsFunc(r.Objects, func(rule Rule) bool {
		def := r.reached[rule.id].Relation
		return def != nil && def.Kind == catalog.PlainView
	}) {
		return false
	}
	plan.Walk(bound, func(n plan.Node) {
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				call, ok := e.(*expr.Call)
				found = found || ok && call != call.WithoutSettings()
				return !found
			})
		}
	})
	return found
}

func isName(t parse.Token) bool { return t.Kind == parse.Word || t.Kind == parse.Quoted }

// oneOf returns a test for the given keywords and signs.
func oneOf(words ...string) func(parse.Token) bool {
	return func(t parse.Token) bool {
		return (t.Kind == parse.Word || t.Kind == parse.Sign) && slices.Contains(words, t.Text)
	}
}

// skip removes the first token if it is one of the words.
func skip(tokens []parse.Token, words ...string) (rest []parse.Token, found bool) {
	if len(tokens) > 0 && oneOf(words...)(tokens[0]) {
		return tokens[1:], true
	}
	return tokens, false
}

// onlySelects reports whether a query only filters, projects and orders the rows of one relation.
// It accepts a few forms, so that no new syntax can pass for one of them.
func onlySelects(tokens []parse.Token) bool {
	for set := true; set; { // SET STATEMENT ... FOR
		if tokens, set = skip(tokens, "set"); set {
			tokens = tokens[slices.IndexFunc(tokens, oneOf("for"))+1:]
		}
	}
	tokens, ok := skipWith(tokens)
	if !ok {
		return false
	}
	if tokens, ok = skip(tokens, "table"); !ok {
		if tokens, ok = skip(tokens, "select"); !ok {
			return false
		}
		tokens, _ = skip(tokens, "distinct", "all")
		for more := true; more; {
			tokens, more = skip(skipReference(tokens), ",")
		}
		if tokens, ok = skip(tokens, "from"); !ok {
			return false
		}
	}
	tokens = skipReference(tokens)
	_, clause := skip(tokens, "where", "order", "limit", "offset", "fetch", "height", ";")
	return len(tokens) == 0 || clause && !slices.ContainsFunc(tokens,
		oneOf("select", "table", "values", "group", "having", "qualify"))
}

// skipWith removes a WITH clause, as in the proof of one key, unless it does more than to select.
func skipWith(tokens []parse.Token) (rest []parse.Token, ok bool) {
	for tokens, more := skip(tokens, "with"); ; tokens, more = skip(tokens, ",") {
		if !more {
			return tokens, true
		}
		if len(tokens) < 3 || !isName(tokens[0]) || !oneOf("as")(tokens[1]) || !oneOf("(")(tokens[2]) {
			return nil, false
		}
		end := 3
		for depth := 1; depth > 0 && end < len(tokens); end++ {
			if oneOf("(")(tokens[end]) {
				depth++
			} else if oneOf(")")(tokens[end]) {
				depth--
			}
		}
		// Without nesting, the time is linear.
		body := tokens[3:max(3, end-1)]
		if slices.ContainsFunc(body, oneOf("with")) || !onlySelects(body) {
			return nil, false
		}
		tokens = tokens[end:]
	}
}

// skipReference removes a name, which may be qualified or a star, and its alias.
func skipReference(tokens []parse.Token) []parse.Token {
	isPlain := func() bool {
		return len(tokens) > 0 && isName(tokens[0]) && !tokens[0].Reserved &&
			!oneOf("isnull", "notnull")(tokens[0])
	}
	for more := true; more; {
		if rest, star := skip(tokens, "*"); star || !isPlain() {
			return rest
		}
		tokens, more = skip(tokens[1:], ".")
	}
	if tokens, _ = skip(tokens, "as"); isPlain() { // the alias can be the OF of AS OF HEIGHT
		return tokens[1:]
	}
	return tokens
}
