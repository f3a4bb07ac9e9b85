package sqldiff

import (
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// In the grammar files, a rule is a name on its own line, followed by indented productions:
//
//	3 text       a production of weight 3
//	= a | b      a production of weight 1 for each value, taken literally
//
// The text of a production may contain:
//
//	<rule>       also <rule?>, which is optional, and <rule,>, a list of one to three
//	<^rule>      expanded before the others, since it brings names into scope
//	<@hook>      text that depends on the schema or the scope; see hooks.go
//	<int>, <T>   an expression of the named type, or of the current type
//	(:a|b:)      one of the alternatives
//	#flag        sets a flag on the statement; see flags
//
// It may begin with [a !b +c -d]. The production then applies only where the context has the word a
// and lacks b, and its parts are expanded in a context with c and without d.
//
//go:embed grammar
var grammarFiles embed.FS

// flags describe properties of a statement that affect the comparison.
type flags uint16

const (
	reads     flags = 1 << iota // it is read-only
	ordered                     // the order of its rows is defined
	lazy                        // whether it fails depends on the plan
	defines                     // it may change the schema
	joined                      // it writes values of a join, which must match each row at most once
	reordered                   // PostgreSQL checks its unique keys row by row, in physical order
	calls                       // it calls a function of Weir's library, which may have more overloads
	leases                      // it takes sequence values that the node has cached
	cascades                    // Weir may drop additional views with a column, with a notice
	upserts                     // it has ON CONFLICT DO UPDATE
	notSQLite                   // SQLite lacks it, or gives it another meaning
	refused                     // in scripts only: Weir does not support it
	extended                    // in scripts only: it is sent with the extended protocol
)

var flagNames = map[string]flags{
	"read": reads, "ordered": ordered, "lazy": lazy, "ddl": defines, "joined": joined,
	"update": reordered, "call": calls, "lease": leases, "refused": refused,
	"cascade": cascades, "upsert": upserts, "extended": extended, "postgres": notSQLite,
}

type production struct {
	rule, text string
	weight     int
	flags      flags
	parts      []part
	context    []string // the words in its brackets
}

// appliesIn reports whether a context meets the conditions of the production.
func (p *production) appliesIn(context []string) bool {
	return !slices.ContainsFunc(p.context, func(word string) bool {
		name, absent := strings.CutPrefix(word, "!")
		return word[0] != '+' && word[0] != '-' && slices.Contains(context, name) == absent
	})
}

// inner returns the context of the production's parts.
func (p *production) inner(context []string) []string {
	for _, word := range p.context {
		switch word[0] {
		case '+':
			context = append(slices.Clip(context), word[1:])
		case '-':
			removed := func(w string) bool { return w == word[1:] }
			context = slices.DeleteFunc(slices.Clone(context), removed)
		}
	}
	return context
}

// part is either a choice of texts or a symbol.
type part struct {
	texts                 []string
	symbol                string
	first, optional, list bool
}

type grammar map[string][]*production

var (
	flagPattern = regexp.MustCompile(` #([a-z]+)`)
	partPattern = regexp.MustCompile(`<(\^?)(@?[a-zT](?:[a-z_.][a-z0-9_.]*)?)([?,]?)>|\(:(.*?):\)`)
)

// The files of each grammar.
const (
	programGrammar = "grammar/*.txt"
	sessionGrammar = "grammar/session/*.txt"
	policyGrammar  = "grammar/policies/*.txt"
	routineGrammar = "grammar/routines/*.txt"
	restoreGrammar = "grammar/restore/*.txt"
	viewGrammar    = "grammar/views/*.txt"
)

func loadGrammar(pattern string) (grammar, error) {
	names, err := fs.Glob(grammarFiles, pattern)
	if err != nil {
		return nil, err
	}
	g := grammar{}
	for _, name := range names {
		text, err := grammarFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if err := g.read(string(text)); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	for _, productions := range g {
		for _, p := range productions {
			if i := slices.IndexFunc(p.parts, g.undefined); i >= 0 {
				return nil, fmt.Errorf("rule %s uses the undefined <%s>", p.rule, p.parts[i].symbol)
			}
		}
	}
	return g, nil
}

// without removes the productions for which pattern matches "rule: text", unless that would leave a
// rule without any.
func (g grammar) without(pattern *regexp.Regexp) {
	for rule, all := range g {
		kept := slices.DeleteFunc(slices.Clone(all), func(p *production) bool {
			return pattern.MatchString(rule + ": " + p.text)
		})
		if len(kept) > 0 {
			g[rule] = kept
		}
	}
}

func (g grammar) undefined(p part) bool {
	return p.symbol != "" && g[p.symbol] == nil && hooks[p.symbol] == nil && types[p.symbol] == nil &&
		p.symbol != "T"
}

func (g grammar) read(text string) error {
	var rule string
	for line := range strings.Lines(text) {
		head, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case head == "" || head == "--":
		case line[0] != '\t':
			rule = head
		case head == "=":
			for value := range strings.SplitSeq(rest, " | ") {
				if value == "(empty)" {
					value = ""
				}
				g[rule] = append(g[rule], &production{
					rule: rule, text: value, weight: 1, parts: []part{{texts: []string{value}}},
				})
			}
		default:
			weight, err := strconv.Atoi(head)
			if err != nil {
				return fmt.Errorf("rule %s: the weight of %q: %w", rule, line, err)
			}
			g[rule] = append(g[rule], newProduction(rule, weight, rest))
		}
	}
	return nil
}

func flagsOf(text string) (f flags) {
	for _, m := range flagPattern.FindAllStringSubmatch(text, -1) {
		f |= flagNames[m[1]]
	}
	return f
}

func newProduction(rule string, weight int, text string) *production {
	p := &production{rule: rule, text: text, weight: weight, flags: flagsOf(text)}
	text = flagPattern.ReplaceAllString(text, "")
	if words, rest, ok := strings.Cut(text, "] "); ok && text[0] == '[' {
		p.context, text = strings.Fields(words[1:]), rest
	}
	for {
		at := partPattern.FindStringIndex(text)
		if at == nil {
			p.parts = append(p.parts, part{texts: []string{text}})
			return p
		}
		p.parts = append(p.parts, part{texts: []string{text[:at[0]]}})
		if m := partPattern.FindStringSubmatch(text); m[2] == "" {
			p.parts = append(p.parts, part{texts: strings.Split(m[4], "|")})
		} else {
			p.parts = append(p.parts, part{
				symbol: m[2], first: m[1] != "" || slices.Contains(settingHooks, m[2]),
				optional: m[3] == "?", list: m[3] == ",",
			})
		}
		text = text[at[1]:]
	}
}
