package private

import (
	"slices"
	"testing"

	"weir/client/keys"
	"weir/node/home"
)

func TestKeysOfTwoNodesDoNotOverwriteEachOther(t *testing.T) {
	dirs := []string{t.TempDir(), t.TempDir()}
	winner, loser := NewKeyFolder(dirs[0]), NewKeyFolder(dirs[1])
	won, lost := must(winner.First("alpha")), must(loser.First("alpha"))
	if winner.SetAside(lost) != nil || loser.SetAside(lost) != nil {
		t.Fatal("the key cannot be set aside")
	}
	for _, f := range []*KeyFolder{winner, loser} {
		if _, _, err := f.Create("alpha"); err != nil {
			t.Fatal(err)
		}
	}
	names := must(keys.HomeKeys(dirs[0]).List())
	if !slices.Contains(names, home.DatabaseKey) ||
		slices.ContainsFunc(names, keys.HomeKeys(dirs[1]).Has) {
		t.Errorf("the nodes have %q and %q", names, must(keys.HomeKeys(dirs[1]).List()))
	}
	if winner.Find("alpha", won.Signer()) == nil || loser.Find("alpha", lost.Signer()) == nil {
		t.Error("a key is lost")
	}
}
