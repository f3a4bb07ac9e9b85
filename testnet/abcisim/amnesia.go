package abcisim

import (
	"flag"
	"fmt"
	"reflect"
	"slices"
)

// amnesia finds results and charges that depend on what a node has only in memory. A usual restart
// hides many of those, because it executes the blocks since the last checkpoint again.
var amnesia = flag.Bool("amnesia", false,
	"write a checkpoint after each block of a script, and restart its second node")

// restartAndCompare restarts a node, which must then have the statuses that the first node has kept
// in memory. A difference may otherwise need rare further statements to reach the app hash.
func (s *sim) restartAndCompare(n *node) error {
	if err := s.crash(n); err != nil {
		return err
	}
	kept, loaded := s.nodes[0].app.Snapshot(), n.app.Snapshot()
	for _, r := range slices.Concat(kept.Catalog.All(), kept.Catalog.Successors()) {
		want, _ := kept.Status(r.ID)
		got, _ := loaded.Status(r.ID)
		if !reflect.DeepEqual(got, want) {
			return fmt.Errorf("after a restart, %s has the status %+v, and not %+v", r.Name, got, want)
		}
	}
	return nil
}
