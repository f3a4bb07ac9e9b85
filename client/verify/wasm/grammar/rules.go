package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A grammar lists its rules in the order in which goyacc numbers them, starting at 1.
type grammar []rule

type rule struct {
	name  string
	parts []string
}

var (
	comments = regexp.MustCompile(`(?s)/\*.*?\*/`)
	symbols  = regexp.MustCompile(`'[^']+'|\w+\s*:|%prec\s+\S+|\w+|[|;{]`)
)

// rulesOf parses the rules of a yacc file.
func rulesOf(text string) (g grammar) {
	text = comments.ReplaceAllString(strings.Split(text, "\n%%\n")[1], "")
	var now rule
	for text != "" {
		at := symbols.FindStringIndex(text)
		if at == nil {
			break
		}
		symbol := text[at[0]:at[1]]
		text = text[at[1]:]
		switch {
		case symbol == "{":
			text = text[endOfAction(text):]
		case symbol == "|":
			g = append(g, now)
			now.parts = nil
		case symbol == ";":
			g = append(g, now)
			now = rule{}
		case strings.HasSuffix(symbol, ":"):
			if now.name != "" { // the semicolon may be missing
				g = append(g, now)
			}
			now = rule{name: strings.TrimSpace(strings.TrimSuffix(symbol, ":"))}
		case !strings.HasPrefix(symbol, "%"):
			now.parts = append(now.parts, symbol)
		}
	}
	return g
}

// inAction matches braces, and the literals and comments in which braces do not count.
var inAction = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)+'|//.*|[{}]` + "|`[^`]*`")

// endOfAction returns the offset after the brace that closes an action. text starts after the
// opening brace.
func endOfAction(text string) int {
	at := 0
	for depth := 1; depth > 0; {
		m := inAction.FindStringIndex(text[at:])
		if m == nil {
			return len(text)
		}
		switch text[at+m[0]] {
		case '{':
			depth++
		case '}':
			depth--
		}
		at += m[1]
	}
	return at
}

var lengths = regexp.MustCompile(`(?s)var yyR2 = \[\.\.\.\]int\{\s*\d+,(.*?),\s*\}`)

// check compares the number of rules and their lengths with the tables of the generated parser.
func (g grammar) check(parser string) error {
	table := lengths.FindStringSubmatch(parser)
	if table == nil {
		return errors.New("the output of goyacc has an unexpected form")
	}
	want := strings.Split(table[1], ",")
	for i, r := range g {
		if i == len(want) || strings.TrimSpace(want[i]) != strconv.Itoa(len(r.parts)) {
			return fmt.Errorf("rule %d is read as %v", i+1, r)
		}
	}
	if len(g) != len(want) {
		return fmt.Errorf("%d rules are read, not %d", len(g), len(want))
	}
	return nil
}

// needed returns the numbers of the reachable rules, given that the nonterminal statement may
// expand only to the nonterminal only.
func (g grammar) needed(statement, only string) (map[string]bool, error) {
	byName := map[string][]int{}
	for i, r := range g {
		byName[r.name] = append(byName[r.name], i)
	}
	if len(byName[only]) == 0 || len(byName[statement]) == 0 {
		return nil, fmt.Errorf("the grammar has no %s of %s", only, statement)
	}
	out, seen := map[string]bool{}, map[string]bool{}
	for todo := []string{g[0].name}; len(todo) > 0; {
		name := todo[0]
		if todo = todo[1:]; seen[name] {
			continue
		}
		seen[name] = true
		for _, i := range byName[name] {
			out[strconv.Itoa(i+1)] = true
			if name != statement || slices.Equal(g[i].parts, []string{only}) {
				todo = append(todo, g[i].parts...)
			}
		}
	}
	return out, nil
}
