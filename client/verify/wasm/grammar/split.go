package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// actionsPerFunc is the number of actions per generated function. The compiler accepts a few
// thousand.
const actionsPerFunc = 100

// The start and end of the switch over all actions, as goyacc writes it.
const (
	switchBegins = "\tswitch yynt {\n"
	switchEnds   = "\t}\n\tgoto yystack /* stack new state and value */\n}\n"
)

var (
	lineComment = regexp.MustCompile(`(?m)^//line.*\n`)
	caseOfRule  = regexp.MustCompile(`(?m)^\tcase (\d+):\n`)
)

// An action is the code that runs when one of its rules is reduced.
type action struct {
	body  string
	rules []string
}

// split moves the actions of the needed rules into separate functions, which receive goyacc's
// variables under their original names. Identical actions are merged.
func split(source string, needed map[string]bool) (string, error) {
	before, rest, ok := strings.Cut(source, switchBegins)
	body, after, closed := strings.Cut(rest, switchEnds)
	if !ok || !closed {
		return "", errors.New("the output of goyacc has an unexpected form")
	}
	kept, others := actionsOf(lineComment.ReplaceAllString(body, ""), needed)
	var calls, functions strings.Builder
	for n := 0; len(kept) > 0; n++ {
		part := kept[:min(actionsPerFunc, len(kept))]
		kept = kept[len(part):]
		var rules []string
		fmt.Fprintf(&functions, "\nfunc yyAction%d(yynt, yypt int, yyS []yySymType, yyVAL *yySymType, "+
			"yylex yyLexer) int {\n\tvar yyDollar []yySymType\n\t_ = yyDollar\n%s", n, switchBegins)
		for _, a := range part {
			fmt.Fprintf(&functions, "\tcase %s:\n%s", strings.Join(a.rules, ", "), a.body)
			rules = append(rules, a.rules...)
		}
		functions.WriteString("\t}\n\treturn -1\n}\n")
		fmt.Fprintf(&calls, "\tcase %s:\n\t\tyyend = yyAction%d(yynt, yypt, yyS, &yyVAL, yylex)\n",
			strings.Join(rules, ", "), n)
	}
	functions.WriteString("\nvar _ = strings.Count // maybe no action that is left needs it\n")
	fmt.Fprintf(&calls, "\tcase %s:\n\t\tpanic(\"it is not a query\")\n", strings.Join(others, ", "))
	return before + "\tyyend := -1\n" + switchBegins + calls.String() +
		"\t}\n\tif yyend >= 0 {\n\t\treturn yyend\n" + switchEnds + after + functions.String(), nil
}

// actionsOf returns the needed actions in the body of the switch, and the numbers of the other
// rules.
func actionsOf(body string, needed map[string]bool) (kept []*action, others []string) {
	found := caseOfRule.FindAllStringSubmatchIndex(body, -1)
	same := map[string]*action{}
	for i, at := range found {
		end := len(body)
		if i+1 < len(found) {
			end = found[i+1][0]
		}
		rule, text := body[at[2]:at[3]], body[at[1]:end]
		switch {
		case !needed[rule]:
			others = append(others, rule)
		case same[text] == nil:
			same[text] = &action{text, []string{rule}}
			kept = append(kept, same[text])
		default:
			same[text].rules = append(same[text].rules, rule)
		}
	}
	return kept, others
}

var (
	tables    = regexp.MustCompile(`(?m)^var (yy\w+) = \[\.\.\.\]int\{([^}]*)\}`)
	intoTable = regexp.MustCompile(`\b(yy[A-Z]\w*)\[`)
	longer    = regexp.MustCompile(`\d{5,}`)
)

// narrow changes the element type of the parser tables to int16 where possible, and to int32
// otherwise. Go's int has 64 bits on WebAssembly, which would cost a megabyte.
func narrow(source string) string {
	isTable := map[string]bool{}
	source = tables.ReplaceAllStringFunc(source, func(table string) string {
		m := tables.FindStringSubmatch(table)
		isTable[m[1]] = true
		kind := "]int16{"
		if longer.MatchString(m[2]) {
			kind = "]int32{"
		}
		return strings.Replace(table, "]int{", kind, 1)
	})
	at := strings.Index(source, "func yyErrorMessage(")
	var out strings.Builder
	out.WriteString(source[:at])
	wrap(&out, source[at:], isTable)
	return out.String()
}

// wrap converts table reads to int: yyAct[n] becomes int(yyAct[n]).
func wrap(out *strings.Builder, code string, isTable map[string]bool) {
	for {
		m := intoTable.FindStringSubmatchIndex(code)
		if m == nil {
			out.WriteString(code)
			return
		}
		out.WriteString(code[:m[0]])
		if !isTable[code[m[2]:m[3]]] {
			out.WriteString(code[m[0]:m[1]])
			code = code[m[1]:]
			continue
		}
		end := m[1]
		for depth := 1; depth > 0; end++ {
			switch code[end] {
			case '[':
				depth++
			case ']':
				depth--
			}
		}
		out.WriteString("int(" + code[m[0]:m[1]])
		wrap(out, code[m[1]:end], isTable)
		out.WriteString(")")
		code = code[end:]
	}
}
