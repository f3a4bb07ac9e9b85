package node_test

import (
	"errors"
	"sync/atomic"
	"testing"

	"weir/internal/longtest"
)

// A joining node waited two minutes for each snapshot that its peers had offered and then deleted.
func TestJoinDoesNotWaitForWithdrawnSnapshots(t *testing.T) {
	longtest.Require(t, "joins by state sync")
	t.Parallel() // it waits most of the time
	const interval = 10
	first := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = interval })
	source := first.serve(t)
	c := first.connect(t)
	run(t, c, "CREATE STREAM", "CREATE STREAM notes (id int)")
	replaceSnapshots := func() {
		for range 3 * interval {
			run(t, c, "INSERT 0 1", "INSERT INTO notes VALUES (1)")
		}
	}
	replaceSnapshots()

	var asked atomic.Bool
	source.begin(false, func(uint32) error {
		asked.Store(true)
		return errors.New("not yet")
	})
	second := first.beside(t, first.trust(t, 2), first.peer)
	defer kill(second.spawn(t))
	await(t, asked.Load)
	replaceSnapshots()
	source.begin(false, nil)
	expectSameHash(t, &member{network: *first}, &member{network: *second})
}
