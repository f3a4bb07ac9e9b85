package consensus

import (
	"fmt"
	"testing"

	cmtdb "github.com/cometbft/cometbft-db"
)

// A crash can undo the record that evidence is committed, but not the block that has it.
func TestCommittedEvidenceIsNotProposedAgain(t *testing.T) {
	home, lost := memoryDir(t), cmtdb.NewMemDB()
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)}); err != nil {
		t.Fatal(err)
	}
	start := func(evidence cmtdb.DB) *Node {
		n, err := Start(t.Context(), Config{
			Home: home, App: &chainApp{}, DBWrap: func(name string, db cmtdb.DB) (cmtdb.DB, error) {
				if name == "evidence" {
					return evidence, db.Close()
				}
				return db, nil
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	advance := func(n *Node) {
		for range 3 {
			h := n.node.BlockStore().Height()
			if _, _, err := n.SubmitTx(t.Context(), fmt.Append(nil, h)); err != nil {
				t.Fatal(err)
			}
			waitHeight(t, n, h+1)
		}
	}
	n := start(firstWrite{cmtdb.NewMemDB(), lost})
	advance(n)
	if err := n.node.EvidencePool().AddEvidence(signedTwice(t, n, home, 1)); err != nil {
		t.Fatal(err)
	}
	advance(n)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}

	n = start(lost)
	defer n.Stop()
	advance(n)
	times := 0
	for h := range n.node.BlockStore().Height() {
		times += len(n.node.BlockStore().LoadBlock(h + 1).Evidence.Evidence)
	}
	if times != 1 {
		t.Errorf("%d blocks have the evidence", times)
	}
}

// firstWrite copies the first write of evidence to a store into another.
type firstWrite struct {
	cmtdb.DB
	copy *cmtdb.MemDB
}

func (d firstWrite) Set(key, value []byte) error { return d.SetSync(key, value) }

func (d firstWrite) SetSync(key, value []byte) error {
	if key[0] == pendingPrefix && d.copy.Stats()["database.size"] == "0" {
		_ = d.copy.Set(key, value)
	}
	return d.DB.Set(key, value)
}
