package parse

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
)

// Inline replaces the parameters $1, $2, ... of a text by literals, which the caller has written
// so that they stand for the same values (a quoted string with a cast, or NULL). The result is
// what a session signs on behalf of a client that sent values apart from the text. A parameter
// without a literal is 08P01; the limits of the text hold for the result too.
func Inline(text string, literals []string) (string, error) {
	p, err := FindParameters(text)
	if err != nil {
		return "", err
	}
	return p.Inline(literals)
}

// Parameters is a text with the positions of its parameters.
type Parameters struct {
	text string
	uses []parameterUse
}

type parameterUse struct {
	start, end  int
	number      int  // from 1
	subscripted bool // a subscript follows, which would become a part of a literal's type
}

// FindParameters does the part of Inline that does not depend on the values.
func FindParameters(text string) (*Parameters, error) {
	toks, err := lex(text)
	if err != nil {
		return nil, err
	}
	p := &Parameters{text: text}
	for i, t := range toks {
		if t.kind == parser.PARAM {
			n, _ := strconv.Atoi(text[t.start+1 : t.end])
			subscripted := i+1 < len(toks) && toks[i+1].punct('[')
			p.uses = append(p.uses, parameterUse{t.start, t.end, n, subscripted})
		}
	}
	return p, nil
}

// Inline is the function Inline for the text of p.
func (p *Parameters) Inline(literals []string) (string, error) {
	size := len(p.text)
	for _, u := range p.uses {
		if u.number < 1 || u.number > len(literals) {
			return "", &Error{
				SQLState: "08P01",
				Message:  "the statement has more parameters than values were given for",
				Position: position(p.text, u.start),
			}
		}
		if size += len(literals[u.number-1]) - (u.end - u.start); u.subscripted {
			size += len("()")
		}
	}
	if size > MaxTextBytes {
		return "", &Error{
			SQLState: stateProgramLimit,
			Message:  "the SQL text with its parameters is longer than the limit",
		}
	}
	var b strings.Builder
	b.Grow(size)
	at := 0
	for _, u := range p.uses {
		if b.WriteString(p.text[at:u.start]); u.subscripted {
			b.WriteString("(" + literals[u.number-1] + ")")
		} else {
			b.WriteString(literals[u.number-1])
		}
		at = u.end
	}
	b.WriteString(p.text[at:])
	return b.String(), nil
}
