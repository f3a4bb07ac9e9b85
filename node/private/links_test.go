package private

import (
	"fmt"
	"testing"
	"time"

	"weir/app/registry"
	"weir/app/units"
)

// TestSignersOfThePast checks that later states say of each height what its own state has said.
func TestSignersOfThePast(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	at := func(height int64) string {
		r := registry.AsOf{Registry: w.registry(), Height: height}
		return fmt.Sprint(r.Signers("db"), r.Signers(registry.SharedName), r.Signers("d"))
	}
	said := map[int64]string{}
	for i, change := range []func(){
		func() { w.newSecret("beta") },
		func() { w.must("beta", "ALTER DATABASE db MEMBERS 'alpha'") },
		func() { w.must("alpha", "DROP DATABASE db") },
		func() { w.must("alpha", "CREATE DATABASE db") },
		func() { // an election gives the validator its full power
			for range 30 {
				w.block(time.Minute)
			}
		},
	} {
		height := w.app.Snapshot().Height()
		said[height] = at(height)
		if change(); at(w.app.Snapshot().Height()) == said[height] {
			t.Errorf("change %d leaves the signers at %s", i, said[height])
		}
	}
	for height, want := range said {
		if got := at(height); got != want {
			t.Errorf("height %d has had %s, and now has %s", height, want, got)
		}
	}
}

func TestEachEpochHasAMask(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	alpha, beta := w.peer("alpha"), w.peer("beta")
	seen := map[string]bool{"": true}
	for epoch := range 2 {
		w.settle(alpha, beta)
		alpha.must(fmt.Sprintf("CREATE TABLE t%d (i int)", epoch), beta)
		mask := string(beta.app.Snapshot().Reader(units.KindSecrets).Get([]byte(registry.MaskKey)))
		if seen[mask] {
			t.Errorf("epoch %d has the mask %x", epoch+1, mask)
		}
		seen[mask] = true
		w.newSecret("beta")
	}
}
