package planted

import (
	"flag"
	"reflect"
	"regexp"
	"testing"

	"weir/protocol"
)

var chains = flag.String("chains", "", "directory of chains for TestChainsUseEveryFeature")

// features returns the names of the features that the newest protocol version adds.
func features() (names []string) {
	old := reflect.ValueOf(protocol.For(protocol.Newest - 1))
	for field, value := range reflect.ValueOf(protocol.For(protocol.Newest)).Fields() {
		if value.Kind() == reflect.Bool && value.Bool() && !old.FieldByName(field.Name).Bool() {
			names = append(names, field.Name)
		}
	}
	return names
}

// withoutFeature turns off the feature that has the name of the bug.
var withoutFeature = func() edit {
	e := edit{file: "protocol/rules.go", old: "	return r\n}", new: "switch planted {\n"}
	for _, name := range features() {
		e.new += `case "` + name + `": r.` + name + " = false\n"
	}
	e.new += "}\n" + e.old
	return e
}()

// TestChainsUseEveryFeature checks that some chain has another app hash, result or metered work
// without each feature. Otherwise, replaying the chains would prove nothing about it.
func TestChainsUseEveryFeature(t *testing.T) {
	if *chains == "" {
		t.Skip("scripts/determinism runs it")
	}
	b := newBuild(t, allEdits())
	replay := func(t *testing.T, without string) string {
		return b.test(t, without, "testnet/recorded", "-test.run=TestChains", "-chains="+*chains)
	}
	if failure := replay(t, ""); failure != "" {
		t.Fatalf("the chains differ with all features: %s", failure)
	}
	differs := regexp.MustCompile(`\S+\.chain: .*`)
	for _, name := range features() {
		t.Run(name, func(t *testing.T) {
			failure := replay(t, name)
			if !differs.MatchString(failure) {
				t.Fatalf("no chain depends on the feature: %.1000s", failure)
			}
			t.Log(differs.FindString(failure))
		})
	}
}
