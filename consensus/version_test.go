package consensus

import (
	"context"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
)

// agingApp upgrades its protocol version after a given block, unless it simulates an older release.
type agingApp struct {
	chainApp
	from int64 // the first block of version 2
}

func (a *agingApp) NextVersion() uint64 {
	if int64(len(a.past)) >= a.from-1 {
		return 2
	}
	return 1
}

func (a *agingApp) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	return &abci.ResponseInfo{AppVersion: 1}, nil
}

// TestLateReleaseResumes runs a release that does not support the next block's version and stores
// the old one. After the node is upgraded, its next header must carry the new version, like those
// of its peers.
func TestLateReleaseResumes(t *testing.T) {
	home := t.TempDir()
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePort(t)}); err != nil {
		t.Fatal(err)
	}
	n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := n.SubmitTx(t.Context(), []byte("first")); err != nil {
		t.Fatal(err)
	}
	waitHeight(t, n, 3)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	stores, err := OpenStores(home)
	if err != nil {
		t.Fatal(err)
	}
	last, err := stores.StateHeight()
	if err != nil {
		t.Fatal(err)
	}
	if err := stores.Close(); err != nil {
		t.Fatal(err)
	}
	n, err = Start(t.Context(), Config{Home: home, App: &agingApp{from: last + 1}})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := n.SubmitTx(t.Context(), []byte("second")); err != nil {
		t.Fatal(err)
	}
	waitHeight(t, n, last+2)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	if stores, err = OpenStores(home); err != nil {
		t.Fatal(err)
	}
	defer stores.Close()
	for h, want := range map[int64]uint64{last: 0, last + 1: 2, last + 2: 2} {
		if b, err := stores.Header(h); err != nil || b.Version.App != want {
			t.Errorf("header %d has version %d, want %d: %v", h, b.Version.App, want, err)
		}
	}
}
