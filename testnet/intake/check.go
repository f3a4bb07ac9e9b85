package intake

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

var seed = flag.Uint64("seed", 1, "the seed of the rows and the kills")

// kills is the number of kills while the rows are sent into one relation.
const kills = 4

// Input is what a program needs to send the rows.
type Input struct {
	Dir      string // an empty directory for its files
	URL      string
	Home     string // of the network, with the key named weir
	Relation string
	Rows     []Row
	pieces   []piece
}

// Arguments returns the URL, the home, the relation and the path of a file for a program that
// refuses a whole write for one bad row. The program writes each paragraph of the file by itself.
// Each line is a row, with its values URL-encoded and separated by commas.
func (in Input) Arguments(t *testing.T) []string {
	t.Helper()
	var text bytes.Buffer
	for _, p := range in.pieces {
		for _, r := range p.rows {
			for i := range r {
				r[i] = url.QueryEscape(r[i])
			}
			fmt.Fprintln(&text, strings.Join(r[:], ","))
		}
		fmt.Fprintln(&text)
	}
	path := filepath.Join(in.Dir, "pieces")
	must(t, os.WriteFile(path, text.Bytes(), 0o600))
	return []string{in.URL, in.Home, in.Relation, path}
}

// Way is a program that sends rows. If a write is refused for its data, it prints "refused" and the
// label of the first row. Or it keeps rows aside in Input.Dir, in the files *bad* or aside/*.
type Way struct {
	// Command returns the program, which continues where an earlier run has ended.
	Command func(*testing.T, Input) *exec.Cmd
	// Finished matches the output of a run that has come to the end of the rows.
	Finished string
	// Survives is set for a cluster that restarts its own tasks. Then only the node is killed.
	Survives bool
	// Follows is set for a program that waits for more. It is interrupted after the last row.
	Follows bool
}

// Check runs the search for one way in, on a network of the given weir executable.
func Check(t *testing.T, binary string, way Way) {
	t.Helper()
	longtest.Require(t, "kills a node and a program several times")
	for _, relation := range []string{"a_table", "a_stream"} {
		t.Run(relation, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(*seed, 0))
			s := &search{t: t, way: way, rng: rng, network: startNetwork(t, binary)}
			s.network.rows("CREATE TABLE a_table (" + definition + ", PRIMARY KEY (id))")
			s.network.rows("CREATE STREAM a_stream (" + definition + ")")
			pieces := draw(rng)
			s.in = Input{
				Dir: t.TempDir(), URL: fmt.Sprint("http://127.0.0.1:", s.network.port+1),
				Home: filepath.Join(s.network.home, "dev"), Relation: relation,
				Rows: allRows(pieces), pieces: pieces,
			}
			s.send()
			s.compare()
			if t.Failed() {
				t.Logf("seed %d:\n%s", *seed, s.output)
			}
		})
	}
}

type search struct {
	t       *testing.T
	way     Way
	rng     *rand.Rand
	network *network
	in      Input
	killAt  []int  // the numbers of stored rows at which the remaining kills are due, ascending
	output  []byte // of all runs
}

// send runs the program until it has finished.
func (s *search) send() {
	for range kills {
		s.killAt = append(s.killAt, 1+s.rng.IntN(len(s.in.Rows)*2/3))
	}
	slices.Sort(s.killAt)
	// A run may end at each kill, and at none other.
	for range kills + 1 {
		out := s.run()
		if s.output = append(s.output, out...); regexp.MustCompile(s.way.Finished).Match(out) {
			return
		}
	}
	s.t.Fatalf("the program does not finish with seed %d:\n%s", *seed, s.output)
}

// run runs the program once, and returns its output.
func (s *search) run() []byte {
	var out bytes.Buffer
	cmd := s.way.Command(s.t, s.in)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &out, time.Second
	must(s.t, cmd.Start())
	defer func() { _ = cmd.Process.Kill() }() // in case the test fails first
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for len(s.killAt) > 0 && len(ended) == 0 {
		if s.stored() < s.killAt[0] {
			time.Sleep(5 * time.Millisecond)
			continue
		}
		if s.killAt = s.killAt[1:]; s.way.Survives || s.rng.IntN(3) == 0 {
			s.network.kill()
			s.network.start()
			continue
		}
		_ = cmd.Process.Kill() // it may have ended
		ended <- <-ended
	}
	for n := 0; s.way.Follows && len(ended) == 0; n++ {
		time.Sleep(100 * time.Millisecond)
		// A lost row would keep the program waiting.
		if s.stored()+len(s.aside()) >= len(s.in.Rows) || n == 3000 {
			_ = cmd.Process.Signal(os.Interrupt) // it may have ended
			break
		}
	}
	err := <-ended
	return fmt.Appendln(out.Bytes(), "ended:", err)
}

func (s *search) stored() int { return len(s.network.rows("SELECT label FROM " + s.in.Relation)) }

var (
	labels   = regexp.MustCompile(`row-\d+`)
	refusals = regexp.MustCompile(`refused (row-\d+)`)
)

// compare checks where each row has ended up.
func (s *search) compare() {
	places := map[string][]string{}
	stored := map[string]Row{}
	all := "SELECT " + strings.Join(Columns, ", ") + " FROM " + s.in.Relation
	for _, r := range s.network.rows(all) {
		places[r[label]], stored[r[label]] = append(places[r[label]], "stored"), r
	}
	for _, name := range s.aside() {
		places[name] = append(places[name], "aside")
	}
	for _, m := range refusals.FindAllSubmatch(s.output, -1) {
		// A program repeats a refusal when it runs again, and also reports the rows that are aside.
		if name := string(m[1]); places[name] == nil || places[name][0] == "stored" {
			places[name] = append(places[name], "refused")
		}
	}
	for _, p := range s.in.pieces {
		storable := !p.bad && (!p.duplicate || s.in.Relation == "a_stream")
		for _, r := range p.rows {
			switch at := places[r[label]]; {
			case len(at) != 1 || storable != (at[0] == "stored"):
				s.t.Errorf("%q is %v; storable: %v", r, at, storable)
			case storable && stored[r[label]] != r:
				s.t.Errorf("%q is stored as %q", r, stored[r[label]])
			}
		}
	}
}

// aside returns the labels of the rows that are kept in files or among the stream's rejected rows.
func (s *search) aside() (names []string) {
	for _, r := range s.network.rows("SELECT label FROM a_stream_rejected") {
		names = append(names, r[label])
	}
	for _, pattern := range []string{"*bad*", "aside/*"} {
		paths, err := filepath.Glob(filepath.Join(s.in.Dir, pattern))
		must(s.t, err)
		for _, path := range paths {
			text, err := os.ReadFile(path)
			must(s.t, err)
			for line := range strings.Lines(string(text)) {
				if name := labels.FindString(line); name != "" {
					names = append(names, name)
				}
			}
		}
	}
	return names
}
