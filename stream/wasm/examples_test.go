package wasm

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"weir/internal/longtest"
	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

// languages names the modules that examples/wasm/build.sh builds.
var languages = []string{"rust", "assemblyscript"}

func example(t testing.TB, language string) []byte {
	return w.Read(t, "testdata/"+language+".wasm")
}

// uninstrumented instantiates a module as it is.
func uninstrumented(t testing.TB, code []byte, engine wazero.RuntimeConfig) api.Module {
	runtime := wazero.NewRuntimeWithConfig(t.Context(), engine)
	t.Cleanup(func() { runtime.Close(context.Background()) })
	_, err := runtime.NewHostModuleBuilder("weir").NewFunctionBuilder().
		WithFunc(func(_, _, _ uint32) { panic("weir.fail") }).Export("fail").Instantiate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	module, err := runtime.Instantiate(t.Context(), code)
	if err != nil {
		t.Fatal(err)
	}
	return module
}

func TestLuhn(t *testing.T) {
	for _, language := range languages {
		code := example(t, language)
		f := mustBind(t, mustLoad(t, code), "luhn", boolean, int8)
		for n, want := range map[int64]string{79927398713: "t", 79927398714: "f", -1: "22023"} {
			d, _, err := f.Call([]value.Datum{value.NewInt8(n)}, callLimit)
			if stateOf(err) != want && value.Format(d) != want ||
				err != nil && err.Msg != "card number is negative" {
				t.Errorf("%s: luhn(%d) = %v, %v", language, n, d, err)
			}
		}
		plain := uninstrumented(t, code, wazero.NewRuntimeConfig()).ExportedFunction("luhn")
		rng := rand.New(rand.NewPCG(3, 4))
		for range 1000 {
			n := rng.Int64() >> rng.IntN(63)
			results, _ := plain.Call(t.Context(), uint64(n))
			want := int64(uint32(results[0]))
			if d, _, err := f.Call([]value.Datum{value.NewInt8(n)}, callLimit); d.I != want {
				t.Fatalf("%s: luhn(%d) = %v, %v; uninstrumented %d", language, n, d, err, want)
			}
		}
	}
}

// Concurrent callers share instances in an arbitrary order, and must all see the same work.
func TestSlug(t *testing.T) {
	words, letters := regexp.MustCompile("[0-9A-Za-z]+"), []rune("aZ9 -é@[😀")
	for _, language := range languages {
		f := mustBind(t, mustLoad(t, example(t, language)), "slug", text, text)
		var works [4]int64
		var group sync.WaitGroup
		for caller := range works {
			group.Go(func() {
				rng := rand.New(rand.NewPCG(5, 6))
				for range 200 {
					s := make([]rune, rng.IntN(1<<rng.IntN(10)))
					for i := range s {
						s[i] = letters[rng.IntN(len(letters))]
					}
					want := strings.ToLower(strings.Join(words.FindAllString(string(s), -1), "-"))
					d, work, err := f.Call([]value.Datum{value.NewText(string(s))}, callLimit)
					if works[caller] += work; err != nil || d.S != want || d.IsNull() != (want == "") {
						t.Errorf("%s: slug(%q) = %v, %v", language, string(s), d, err)
					}
				}
			})
		}
		if group.Wait(); works != [4]int64{works[0], works[0], works[0], works[0]} {
			t.Errorf("%s: callers spent %v", language, works)
		}
	}
}

func vwap(t testing.TB, language string) *Aggregate {
	s := Signature{Args: []value.Type{int8, int4}, Result: float8, Strict: true}
	a, _, err := mustLoad(t, example(t, language)).Aggregate("vwap", s, callLimit)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestVWAPWithRetractions(t *testing.T) {
	for _, language := range languages {
		a, rng := vwap(t, language), rand.New(rand.NewPCG(7, 8))
		sums, terms := a.NewSums(), a.NewSums()
		var turnover, volume int64
		apply := func(price, quantity, weight int64) {
			for _, q := range []value.Datum{value.NewInt4(int32(quantity)), value.NullDatum} {
				if _, err := a.Map(terms, []value.Datum{value.NewInt8(price), q}, callLimit); err != nil {
					t.Fatal(err)
				}
				for i, term := range terms {
					if weight < 0 {
						term = term.Neg()
					}
					for range max(weight, -weight) {
						sums[i] = sums[i].Add(term)
					}
				}
			}
			turnover, volume = turnover+price*quantity*weight, volume+quantity*weight
			want := value.NullDatum
			if volume != 0 {
				want = value.NewFloat(value.Float8, float64(turnover)/float64(volume))
			}
			if got, _, err := a.Final(sums, callLimit); got != want || err != nil {
				t.Fatalf("%s: got %v, %v; want %v", language, got, err, want)
			}
		}
		rows := make([][3]int64, 100)
		for i := range rows {
			rows[i] = [3]int64{rng.Int64N(2e6) - 1e6, 1 + rng.Int64N(1000), 1 + rng.Int64N(3)}
			apply(rows[i][0], rows[i][1], rows[i][2])
		}
		for _, i := range rng.Perm(len(rows)) {
			apply(rows[i][0], rows[i][1], -rows[i][2])
		}
	}
}

// exportCalls calls each export with arguments that are small enough to be addresses.
func exportCalls(r *replay, info *instrument.Module, where string, rng *rand.Rand) {
	for _, e := range info.Exports {
		c := replayedCall{where: where + " " + e.Name, Name: e.Name}
		for _, t := range e.Type.Params {
			arg := w.Value{Type: t.String(), Value: strconv.Itoa(rng.IntN(1500))}
			if strings.HasSuffix(arg.Type, "ref") {
				arg.Value = "null"
			}
			c.Args = append(c.Args, arg)
		}
		r.add(info, c)
	}
}

// TestEnginesAgreeOnMutants changes bytes of the examples. Each mutant that is accepted must
// compile in every engine, and compute the same there.
func TestEnginesAgreeOnMutants(t *testing.T) {
	longtest.Require(t, "runs three engines")
	rng := rand.New(rand.NewPCG(9, 10))
	var replays []*replay
	for _, language := range languages {
		original := example(t, language)
		for i, found := 0, 0; found < 50; i++ {
			code := append([]byte{}, original...)
			for range min(i, 2) {
				code[rng.IntN(len(code))] ^= 1 << rng.IntN(8)
			}
			if _, _, err := Load(code, maxLimit); stateOf(err) == StateInternal {
				t.Fatalf("%s %d: %v", language, i, err)
			} else if err == nil {
				r, info := newReplay(code, 2000)
				exportCalls(r, info, fmt.Sprint(language, " ", i), rng)
				replays, found = append(replays, r), found+1
			}
		}
	}
	compareEngines(t, replays)
}

// FuzzLoad checks that no module panics or exposes a disagreement between the validator and the
// engine, and that a repeated call has the same result and work.
func FuzzLoad(f *testing.F) {
	for _, language := range languages {
		f.Add(example(f, language))
	}
	for _, h := range hostileCalls() {
		if code := h.module.Bytes(); len(code) < 2000 {
			f.Add(code)
		}
	}
	f.Fuzz(func(t *testing.T, code []byte) {
		m, _, err := Load(code, 200_000)
		if stateOf(err) == StateInternal {
			t.Fatal(err)
		} else if err != nil {
			return
		}
		for _, e := range m.Exports() {
			var outcomes [2]string
			for i := range outcomes {
				work, err := m.run(500, func(in *instance) *value.Error {
					clear(in.values[:])
					err := in.call(e.Name)
					if r := e.Type.Results; err == nil && len(r) > 0 {
						outcomes[i] = formatResults([]string{r[0].String()}, in.values[:])
					}
					return err
				})
				if outcomes[i] += fmt.Sprint(" ", work, err); stateOf(err) == StateInternal {
					t.Fatal(err)
				}
			}
			if outcomes[0] != outcomes[1] {
				t.Fatalf("%s: %q", e.Name, outcomes)
			}
		}
	})
}

func BenchmarkCall(b *testing.B) {
	scalar := func(name string, f *Scalar, args ...value.Datum) {
		b.Run(name, func(b *testing.B) {
			perUnit(b, func() int64 { _, work, _ := f.Call(args, callLimit); return work })
		})
	}
	title := value.NewText("The Quick Brown Fox, 2nd Edition")
	scalar("identity/bigint", mustBind(b, identities(b), "i64", int8, int8), value.NewInt8(1))
	scalar("identity/text", mustBind(b, identities(b), "memory", text, text), title)
	for _, language := range languages {
		code := example(b, language)
		m, a := mustLoad(b, code), vwap(b, language)
		scalar(language+"/luhn", mustBind(b, m, "luhn", boolean, int8), value.NewInt8(4111111111111111))
		scalar(language+"/slug", mustBind(b, m, "slug", text, text), title)
		b.Run(language+"/vwap", func(b *testing.B) {
			terms, row := a.NewSums(), []value.Datum{value.NewInt8(995), value.NewInt4(3)}
			perUnit(b, func() int64 { work, _ := a.Map(terms, row, callLimit); return work })
		})
		b.Run(language+"/load", func(b *testing.B) {
			perUnit(b, func() int64 { _, work, _ := Load(code, maxLimit); return work })
		})
	}
}

// BenchmarkInstrumentation runs Rust's slug, which has short basic blocks, on 1,000 bytes.
func BenchmarkInstrumentation(b *testing.B) {
	code, input := example(b, "rust"), []byte(repeat("Some Words", 100))
	info, _ := instrument.Rewrite(code)
	for _, engine := range engines {
		for i, name := range []string{"original", "instrumented"} {
			b.Run(engine.name+"/"+name, func(b *testing.B) {
				m := uninstrumented(b, [][]byte{code, info.Code}[i], engine.config)
				if i == 1 {
					m.ExportedGlobal(instrument.ExportSteps).(api.MutableGlobal).Set(maxLimit)
					m.ExportedGlobal(instrument.ExportStack).(api.MutableGlobal).Set(instrument.StackSlots)
				}
				memory, _ := m.Memory().Read(0, 32<<10) // the stack, the data and the allocator's state
				copy(memory[8:], input)
				image, slug := append([]byte{}, memory...), m.ExportedFunction("slug")
				for b.Loop() {
					copy(memory, image)
					if _, err := slug.Call(b.Context(), 8, uint64(len(input))); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
