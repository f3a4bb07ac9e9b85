package migrate_test

import (
	"hash/crc32"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
)

// choices gives each choice its own seed, so that two applications can share most of them.
type choices func(choice int) uint64

// related returns the choices of two applications that differ in a part of them.
func related(seed uint64) (a, b choices) {
	return func(int) uint64 { return 2 * seed }, func(choice int) uint64 {
		same := rand.New(rand.NewPCG(seed, uint64(choice))).Uint64N(2+seed%7) != 0
		if same == (seed%2 == 0) {
			return 2 * seed
		}
		return 2*seed + 1
	}
}

// drawing turns the sections of testdata/generator.sql into statements for one schema.
type drawing struct {
	seed          choices
	schema, other string
	spelling      uint64            // decides which names are long or need quotes; 0 for none
	aliases       map[string]string // the names that the choices have given
	made          int               // choices so far
}

var (
	choice    = regexp.MustCompile(`«(?:(\w+)=)?([^«»]*)»`)
	reference = regexp.MustCompile(`'[@&]\w+'|[@&#]\w+`)
	remark    = regexp.MustCompile(`(?m)^--.*\n`)
)

// draw returns the statements of some sections.
func (d *drawing) draw(sections ...string) (list []string) {
	templates, err := os.ReadFile("testdata/generator.sql")
	if err != nil {
		panic(err)
	}
	var text string
	for _, name := range sections {
		_, rest, _ := strings.Cut(string(templates), "\n== "+name+"\n")
		section, _, _ := strings.Cut(rest, "\n== ")
		text += remark.ReplaceAllString(section, "") + "\n"
	}
	text = strings.ReplaceAll(text, "SCHEMA_NAME", texts.QuoteIdent(d.schema))
	for strings.Contains(text, "«") {
		text = choice.ReplaceAllStringFunc(text, d.choose)
	}
	for statement := range strings.SplitSeq(reference.ReplaceAllStringFunc(text, d.refer), ";\n") {
		if statement = strings.TrimSpace(statement); statement != "" {
			list = append(list, statement)
		}
	}
	return list
}

func (d *drawing) choose(text string) string {
	m := choice.FindStringSubmatch(text)
	options := strings.Split(m[2], "|")
	d.made++
	option := options[rand.New(rand.NewPCG(d.seed(d.made), uint64(d.made))).IntN(len(options))]
	if d.aliases == nil {
		d.aliases = map[string]string{}
	}
	if m[1] != "" {
		d.aliases[m[1]] = option
		return "#" + m[1]
	}
	return option
}

func (d *drawing) refer(text string) string {
	switch text[0] {
	case '\'':
		return sqlquote.Literal(d.refer(strings.Trim(text, "'")))
	case '@':
		return texts.QuoteIdent(d.schema) + "." + d.name(text[1:])
	case '&':
		return texts.QuoteIdent(d.other) + "." + d.name(text[1:])
	}
	return d.name(text[1:])
}

func (d *drawing) price() string { return d.name("price") }

func (d *drawing) name(word string) string {
	if alias := d.aliases[word]; alias != "" {
		word = alias
	}
	return texts.QuoteIdent(spell(word, d.spelling))
}

// withCompanions matches the names that must leave room for a suffix, such as _errors.
var withCompanions = regexp.MustCompile(`^(readings|usage|consumption|bills|total|hourly|journal|` +
	`clicks|payments|summary|daily|closed|large|both|south)$`)

// spell returns a name for a word. Long names differ only at their ends, so the names that Weir
// derives from them collide.
func spell(word string, spelling uint64) string {
	r := rand.New(rand.NewPCG(spelling, uint64(crc32.ChecksumIEEE([]byte(word)))))
	room := catalog.MaxNameBytes - len(word)
	if withCompanions.MatchString(word) {
		room -= len("_corrections")
	}
	switch n := r.IntN(8); {
	case spelling == 0 || n > 3:
		return word
	case n == 0:
		return strings.Repeat("l", room) + word
	case n == 1:
		return strings.Repeat("é", room/2) + word
	case n == 2:
		return strings.ToUpper(word)
	}
	return word + []string{` it's`, `."x"`, ` (a, b)`, `\n`, ` --`, ` USING btree`, `;%s`}[r.IntN(7)]
}
