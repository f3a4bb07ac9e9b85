package blockfuzz

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// Generator turns kinds into statements that refer to each other's names and rows.
type Generator struct {
	serial int    // see $I
	nextID int    // see $F
	view   string // see $V
	ids    int    // see $T
}

// NewGenerator returns a generator for a network that has executed Schema.
func NewGenerator() *Generator { return &Generator{nextID: 1, view: "t", ids: 1000} }

// Schema returns the statements that create the relations on which all others work.
func Schema() []string { return slices.Clone(schema) }

// Small returns the statements of a random transaction with so few rows that an oracle can follow.
func (g *Generator) Small(r *rand.Rand) []string {
	groups := [][]kind{
		definitions, views, views, loads, loads, statements, statements, modules,
		models,
	}
	for {
		group := groups[r.IntN(len(groups))]
		if k := group[r.IntN(len(group))]; k.text != "" && len(k.text) < 16<<10 {
			g.serial++
			return g.expand(k, Step{
				Rel: r.IntN(len(relations)), Other: r.IntN(len(relations)),
				Rows: 1 + r.IntN(8), Width: 1 + r.IntN(8), Count: 1 + r.IntN(3),
			})
		}
	}
}

func (g *Generator) expand(k kind, s Step) []string {
	texts := k.expand(s.Count, "$R", names[s.Rel], "$O", names[s.Other],
		"$N", strconv.Itoa(s.Rows), "$W", strconv.Itoa(s.Width), "$K", strconv.Itoa(s.Count),
		"$I", strconv.Itoa(g.serial), "$F", strconv.Itoa(g.nextID), "$V", g.view,
		"$T", strconv.Itoa(g.ids))
	if strings.HasPrefix(k.text, view) {
		g.view = "v" + strconv.Itoa(g.serial)
	}
	if strings.Contains(k.text, "$F") {
		g.nextID = (g.nextID + max(s.Rows, s.Count+1)) % (1 << 30)
	}
	return texts
}
