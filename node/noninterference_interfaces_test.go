package node_test

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/app/members"
)

// TestNonInterferenceOfInterfaces sends each reader's probes of every interface to two networks
// that differ in their secrets, including the numbers of their rows. The answers must be equal, and
// must not contain the marker. It fails for an interface that has no probe.
func TestNonInterferenceOfInterfaces(t *testing.T) {
	end := time.Now().Add(*twinTime)
	for seed := *twinSeed; seed == *twinSeed || time.Now().Before(end); seed++ {
		if !t.Run(fmt.Sprint("seed", seed), func(t *testing.T) { searchInterfaces(t, seed) }) {
			return
		}
	}
}

// interfaceProbe is a line of interfacesFile.
type interfaceProbe struct {
	name, text string
	varies     bool // only the SQLSTATEs of the answers are compared
	oneReader  bool // a seed sends it for only one of the readers
}

const interfacesFile = "testdata/noninterference/interfaces.txt"

var probeLine = regexp.MustCompile(`(?m)^([^#\n].*?) ([=~])(?: (.*))?$`)

// interfaceProbes returns the probes of all interfaces. routes are those that the node serves.
func interfaceProbes(t *testing.T, routes []string) (all []interfaceProbe) {
	relations := slices.Concat(systemRelations(t),
		declaredIn(t, "pgcatalog/*.go", `Name += "(weir_\w+)"`))
	for _, table := range members.Tables {
		relations = append(relations, table.Name)
	}
	needed := slices.Concat(routes,
		declaredIn(t, "../stream/sql/statement/*.go", `func \((?:\w+ )?\*?(\w+)\) Tag\(`),
		commandsIn(t, "commands/connection.go", "statement"),
		commandsIn(t, "replication/commands.go", "command"),
		commandsIn(t, "replication/statements.go", "statement"))
	probed := map[string]bool{}
	for _, m := range probeLine.FindAllStringSubmatch(string(sure(os.ReadFile(interfacesFile))), -1) {
		p := interfaceProbe{name: m[1], varies: m[2] == "~", text: m[3]}
		if slices.Contains(relations, p.name) && p.text == "" {
			p.text = "TABLE " + p.name
		} else if !slices.Contains(needed, p.name) && !slices.Contains(relations, p.name) {
			t.Errorf("%s has a probe of %q, which is no interface", interfacesFile, p.name)
		}
		all, probed[p.name] = append(all, p), true
	}
	for _, name := range needed {
		if !probed[name] {
			t.Errorf("%s needs a line \"%s = PROBE\"", interfacesFile, name)
		}
	}
	for _, name := range relations {
		if !probed[name] {
			// Most of PostgreSQL's many catalogs are the same for all readers.
			all = append(all, interfaceProbe{
				name: name, text: "TABLE " + name, oneReader: !strings.HasPrefix(name, "weir_"),
			})
		}
	}
	return all
}

// declaredIn returns what a pattern captures in source files.
func declaredIn(t *testing.T, glob, pattern string) (out []string) {
	for _, file := range sure(filepath.Glob(glob)) {
		text := string(sure(os.ReadFile(file)))
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			out = append(out, m[1])
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no %s", glob, pattern)
	}
	return out
}

// commandsIn returns the first words of the commands that a method tells apart.
func commandsIn(t *testing.T, file, method string) (out []string) {
	body := declaredIn(t, file, `(?s)\) `+method+`\((.*?)\n}`)[0]
	for _, m := range regexp.MustCompile(`case r\.Word\((.*?)\)`).FindAllStringSubmatch(body, -1) {
		out = append(out, strings.NewReplacer(`"`, "", ",", "").Replace(m[1]))
	}
	return out
}

// interfaceSlots has the choices for the slots of a probe, except for heights.
var interfaceSlots = map[string][]string{
	"{T}": {"orders", "keyless", "staff", "lapsed", "widened", "bills", "tariff"},
	"{S}": {"events", "loaded"},
	"{V}": {"failing", "hourly"},
	"{R}": {"{T}", "{T}", "{T}", "{S}", "{V}", "plain", "events_late", "orders_history"},
	"{Q}": {
		"SELECT id, v FROM {R}", "SELECT count(*) FROM {R}", "SELECT * FROM {R} AS OF HEIGHT {H}",
		"SELECT v::int FROM {R} AS OF HEIGHT {H}", "SELECT count(*) FROM {R} AS OF HEIGHT {H}",
	},
}

// fillSlots draws the slots of a probe. A height becomes {H} and its index among the given number.
func (g *twinGen) fillSlots(text string, heights int) string {
	return twinSlot.ReplaceAllStringFunc(text, func(slot string) string {
		switch slot {
		case "{H}":
			return fmt.Sprintf("{H%d}", g.IntN(heights))
		case "{N}":
			return fmt.Sprintf("{H%d}", heights-1)
		}
		return g.fillSlots(g.pick(interfaceSlots[slot]...), heights)
	})
}

func searchInterfaces(t *testing.T, seed uint64) {
	g := &twinGen{Rand: rand.New(rand.NewPCG(seed, 0))}
	// Probes compare the secret numbers with 30.
	pair := [2]*secretive{newSecretive(t, 2+g.IntN(25)), newSecretive(t, 31+g.IntN(25))}
	ask := func(reader string, p interfaceProbe) (got [2]string) {
		var both sync.WaitGroup
		for k, w := range pair {
			both.Go(func() { got[k] = w.ask(reader, p) })
		}
		both.Wait()
		return got
	}
	for _, text := range ownersControls {
		got := ask("weir", interfaceProbe{name: "Select", text: text})
		if got[0] == got[1] || errorInText.MatchString(got[0]) {
			t.Errorf("%s shows its owner no secret: %.300q", text, got)
		}
	}
	probes := interfaceProbes(t, pair[0].patterns)
	for _, p := range probes {
		// Each probe draws on its own, so that a new line does not change what the others ask.
		g.Rand = rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(p.name+p.text)))))
		readers := interfaceReaders
		if p.oneReader {
			readers = []string{g.pick(readers[1:]...)}
		}
		for _, reader := range readers {
			drawn := p
			drawn.text = g.fillSlots(p.text, len(pair[0].heights))
			if problem := leakIn(ask(reader, drawn), p.varies); problem != "" {
				t.Errorf("%s, as %q: %s\n%s", p.name, reader, drawn.text, problem)
			}
		}
	}
	t.Logf("%d probes", len(probes))
}

// ownersControls show that each kind of secret exists, and differs between the networks.
var ownersControls = []string{
	"SELECT count(*) FROM orders", "SELECT last_value FROM counter", "SELECT predict(forecast, 1)",
	"SELECT script FROM weir_scripts", "SELECT source, rows FROM weir_positions",
	"SELECT diagnosis FROM staff AS OF HEIGHT {H1}", "SELECT errors, late FROM weir_views",
}

// incidental matches what differs between any two networks: heights, times, hashes and keys. The
// secret times are in 2020.
var incidental = regexp.MustCompile(`(?i)(height|block|id:|"after"|"txs")"?:? ?\d+|` +
	`\b20(2[1-9]|[3-9]\d)-\d\d-\d\d[ T][0-9:.]+|[0-9a-f]{32,}`)

// leakIn describes what the answers of the two networks reveal, or returns "".
func leakIn(got [2]string, varies bool) string {
	if shows([]byte(got[0] + got[1])) {
		return fmt.Sprintf("shows a secret: %.300q", got[0])
	}
	if strings.Contains(got[0], "error 42601") {
		return "is malformed: " + got[0]
	}
	for k := range got {
		if got[k] = incidental.ReplaceAllString(maskTime(got[k]), "#"); varies {
			got[k] = fmt.Sprint(errorInText.FindAllString(got[k], -1))
		}
	}
	if got[0] == got[1] {
		return ""
	}
	at := 0
	for at < min(len(got[0]), len(got[1])) && got[0][at] == got[1][at] {
		at++
	}
	at = max(0, at-100)
	return fmt.Sprintf("differs: %.200q\n    and: %.200q", got[0][at:], got[1][at:])
}
