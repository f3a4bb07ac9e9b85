package wasm

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/tetratelabs/wazero"

	"weir/internal/longtest"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

// replay is a sequence of calls on one instance, without resets in between.
type replay struct {
	original     []byte
	Code         []byte
	Steps, Stack int64
	Calls        []replayedCall
}

type replayedCall struct {
	where, want string // want is empty if no result is specified
	Name        string
	Args        []w.Value
	Results     []string
}

// newReplay returns nil if the module is refused. limit is the work of each call.
func newReplay(code []byte, limit int64) (*replay, *instrument.Module) {
	info, err := instrument.Rewrite(code)
	if err != nil {
		return nil, nil
	}
	steps := (limit - entryWork) * StepsPerUnit
	return &replay{original: code, Code: info.Code, Steps: steps, Stack: instrument.StackSlots}, info
}

func (r *replay) add(info *instrument.Module, c replayedCall) {
	for _, e := range info.Exports {
		if e.Name == c.Name {
			for _, t := range e.Type.Results {
				c.Results = append(c.Results, t.String())
			}
			r.Calls = append(r.Calls, c)
		}
	}
}

func bitsOf(v w.Value) uint64 {
	text, _ := v.Value.(string)
	bits, _ := strconv.ParseUint(text, 10, 64)
	switch {
	case strings.HasPrefix(text, "nan") && v.Type == "f32":
		return 0x7fc00000
	case strings.HasPrefix(text, "nan"):
		return math.Float64bits(math.NaN())
	case strings.HasSuffix(v.Type, "ref") && text != "null":
		return bits + 1
	}
	return bits
}

// formatResults prints results as testdata/replay.mjs does.
func formatResults(types []string, values []uint64) string {
	var out []string
	for i, t := range types {
		bits := values[i]
		if strings.HasSuffix(t, "32") {
			bits = uint64(uint32(bits))
		}
		switch {
		case strings.HasSuffix(t, "ref") && bits == 0:
			out = append(out, "null")
		case strings.HasSuffix(t, "ref"):
			out = append(out, "ref")
		case t == "f32" && bits&^(1<<31) > 0x7f800000, t == "f64" && bits&^(1<<63) > 0x7ff<<52:
			out = append(out, "nan")
		default:
			out = append(out, strconv.FormatUint(bits, 10))
		}
	}
	return strings.Join(out, ",")
}

// run returns for each call its results, its steps and the stack counter.
func (r *replay) run(t testing.TB, engine wazero.RuntimeConfig) (outcomes []string) {
	m, _, err := load(r.original, math.MaxInt64, engine)
	if err != nil {
		t.Fatal(err)
	}
	defer m.runtime.Close(t.Context())
	in, _ := m.acquire()
	for _, c := range r.Calls {
		for i, arg := range c.Args {
			in.values[i] = bitsOf(arg)
		}
		in.begin(r.Steps/StepsPerUnit + entryWork)
		outcome := "trap"
		if err := in.call(c.Name); err == nil {
			outcome = formatResults(c.Results, in.values[:])
		} else if err.SQLState == StateInternal {
			t.Errorf("%s: %v", c.where, err)
		}
		outcomes = append(outcomes, fmt.Sprint(outcome, " ", r.Steps-int64(in.steps.Get()),
			int32(in.stack.Get())))
	}
	return outcomes
}

// compareEngines returns the outcomes on the interpreter, and checks that wazero's compiler and
// Node's engine have the same.
func compareEngines(t *testing.T, replays []*replay) (calls []replayedCall, outcomes []string) {
	var input bytes.Buffer
	for _, r := range replays {
		calls = append(calls, r.Calls...)
		outcomes = append(outcomes, r.run(t, wazero.NewRuntimeConfigInterpreter())...)
		if err := json.NewEncoder(&input).Encode(r); err != nil {
			t.Fatal(err)
		}
	}
	if !longtest.Enabled() { // the other engines take seconds
		return calls, outcomes
	}
	compare := func(t *testing.T, got []string) {
		if len(got) != len(outcomes) {
			t.Fatalf("%d outcomes instead of %d", len(got), len(outcomes))
		}
		for i, c := range calls {
			if got[i] != outcomes[i] {
				t.Errorf("%s: got %s, the interpreter %s", c.where, got[i], outcomes[i])
			}
		}
	}
	t.Run("compiler", func(t *testing.T) {
		var got []string
		for _, r := range replays {
			got = append(got, r.run(t, wazero.NewRuntimeConfig())...) // where there is one
		}
		compare(t, got)
	})
	t.Run("node", func(t *testing.T) {
		if _, err := exec.LookPath("node"); err != nil {
			t.Skip("node is not installed")
		}
		var stderr strings.Builder
		node := exec.Command("node", "testdata/replay.mjs")
		node.Stdin, node.Stderr = &input, &stderr
		out, err := node.Output()
		if err != nil {
			t.Fatal(err, stderr.String())
		}
		compare(t, strings.Split(strings.TrimSuffix(string(out), "\n"), "\n"))
	})
	return calls, outcomes
}

func suiteReplays(t *testing.T) (replays []*replay) {
	for _, s := range w.Suite(t) {
		var r *replay
		var info *instrument.Module
		if filepath.Base(s.Path) == "linking.json" { // modules that change each other
			continue
		}
		for _, c := range s.Commands {
			if c.Type == "module" {
				if r, info = newReplay(s.Module(t, c), 200_000); r != nil {
					replays = append(replays, r)
				}
			}
			if r == nil || c.Action.Type != "invoke" || c.Action.Module != "" {
				continue
			}
			call := replayedCall{Name: c.Action.Field, Args: c.Action.Args, want: "trap"}
			call.where = fmt.Sprintf("%s:%d %s", filepath.Base(s.Path), c.Line, call.Name)
			if c.Type == "assert_return" || c.Type == "action" {
				var types []string
				var values []uint64
				for _, v := range c.Expected {
					types, values = append(types, v.Type), append(values, bitsOf(v))
				}
				call.want = formatResults(types, values)
			}
			r.add(info, call)
		}
	}
	return replays
}

// deviations matches the assertions of the suite that instrumentation is meant to break: they
// observe the bits of a NaN, or exceed a limit.
var deviations = regexp.MustCompile(`reinterpret_f|copysign|nan|^float_memory.* i\d+\.load` +
	`|^(memory|table)_grow.* grow$|as-memory.grow-value`)

// TestSpecificationSuite runs WebAssembly's own tests on instrumented modules, in three engines
// if long tests are enabled.
// The digest pins results and steps, so it also compares platforms and versions of wazero.
func TestSpecificationSuite(t *testing.T) {
	replays := suiteReplays(t)
	calls, outcomes := compareEngines(t, replays)
	deviating := 0
	for i, c := range calls {
		if got, _, _ := strings.Cut(outcomes[i], " "); got != c.want {
			if deviating++; !deviations.MatchString(c.where) {
				t.Errorf("%s: got %s, want %s", c.where, outcomes[i], c.want)
			}
		}
	}
	digest := sha256.Sum256([]byte(strings.Join(outcomes, "\n")))
	got := fmt.Sprintf("%d modules, %d calls, %d deviate, %x",
		len(replays), len(calls), deviating, digest[:8])
	if want := "974 modules, 21896 calls, 70 deviate, 323a3c5e211ca9f2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestEnginesAgreeOnSuiteMutants reaches constructs that compilers do not emit. Its mutants come
// from the suite's small modules, including the invalid ones.
func TestEnginesAgreeOnSuiteMutants(t *testing.T) {
	longtest.Require(t, "runs three engines")
	const attempts = 3
	rng := rand.New(rand.NewPCG(11, 12))
	var replays []*replay
	for _, s := range w.Suite(t) {
		for _, c := range s.Commands {
			original := s.Module(t, c)
			if len(original) < 16 || len(original) > 1500 {
				continue
			}
			for i := range attempts {
				code := bytes.Clone(original)
				code[8+rng.IntN(len(code)-8)] = original[rng.IntN(len(code))] ^ byte(rng.IntN(2))
				where := fmt.Sprint(c.Filename, " mutant ", i)
				if _, _, err := Load(code, maxLimit); stateOf(err) == StateInternal {
					t.Errorf("%s: %v", where, err)
				} else if err == nil && i == 0 {
					r, info := newReplay(code, 200)
					exportCalls(r, info, where, rng)
					replays = append(replays, r)
				}
			}
		}
	}
	if len(replays) < 100 {
		t.Errorf("only %d mutants are accepted", len(replays))
	}
	compareEngines(t, replays)
}
