package consensus

import (
	"bytes"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/libs/protoio"
	"github.com/cometbft/cometbft/privval"
	pvproto "github.com/cometbft/cometbft/proto/tendermint/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// remoteNetwork starts validators, the first without its key. connect gives that one CometBFT's
// signer, which makes invalid signatures if it is faulty. cmd/weir tests with tmkms.
func remoteNetwork(t *testing.T, size int) (first *Node, connect func(faulty bool) net.Conn) {
	homes, err := InitNetwork(memoryDir(t), size, freePorts(t, size), []byte(`{}`), "remote")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir()) // the path of a socket must be short
	k, err := ReadValidatorKey(homes[0].Dir)
	remote := ValidatorKey{Public: k.Public, Signer: "unix://signer"}
	if err := errors.Join(err, WriteValidatorKey(homes[0].Dir, remote)); err != nil {
		t.Fatal(err)
	}
	for _, h := range homes {
		n, err := Start(t.Context(), Config{Home: h.Dir, App: &chainApp{}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := errors.Join(n.Stop(), CheckSigning(h.Dir)); err != nil {
				t.Error(err)
			}
		})
		if first == nil {
			first = n
		}
	}
	return first, func(faulty bool) net.Conn {
		c, err := net.Dial("unix", "signer")
		if err != nil {
			t.Fatal(err)
		}
		pv := types.NewMockPVWithParams(ed25519.PrivKey(k.Private), faulty, faulty)
		go func() {
			for {
				var m pvproto.Message
				if _, err := protoio.NewDelimitedReader(c, 1<<20).ReadMsg(&m); err != nil {
					return
				}
				m, _ = privval.DefaultValidationRequestHandler(pv, m, "remote")
				_, _ = protoio.NewDelimitedWriter(c).WriteMsg(&m)
			}
		}()
		return c
	}
}

func waitUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting for %s", what)
		}
	}
}

func TestAHaltedChainResumesWithItsSigner(t *testing.T) {
	n, connect := remoteNetwork(t, 1)
	waitUntil(t, "a missed vote", func() bool { return n.remote.missed.Load() != nil })
	c := connect(true)
	waitUntil(t, "a refusal", func() bool { return strings.Contains(n.Signer().Problem, "not valid") })
	c.Close()
	waitUntil(t, "the disconnection", func() bool {
		_, err := n.remote.listener.Session()
		return err != nil
	})
	connect(false)
	if waitHeight(t, n, 2); !n.Signer().Up {
		t.Error(n.Signer())
	}
}

func TestANodeFollowsWithoutItsSigner(t *testing.T) {
	n, connect := remoteNetwork(t, 4)
	waitHeight(t, n, 2)
	c := connect(false)
	waitUntil(t, "its vote", func() bool {
		s, err := n.remote.listener.Session()
		return err == nil && s.FirstVoted() > 0
	})
	if err := n.ReadIndex().Confirm(t.Context()); err != nil {
		t.Error(err)
	}
	c.Close()
	waitHeight(t, n, n.node.BlockStore().Height()+2)
	waitUntil(t, "the status", func() bool { return !n.Signer().Up })
}

func TestTheRecordProtectsAForgetfulSigner(t *testing.T) {
	r := &signingRecord{path: filepath.Join(t.TempDir(), "state"), chainID: "c", signer: &signer{}}
	pv, asked := types.NewMockPV(), 0
	for i, c := range []struct {
		height int64
		block  byte
		signed bool
	}{{5, 1, true}, {5, 1, true}, {5, 2, false}, {4, 1, false}, {6, 2, true}} {
		v := &cmtproto.Vote{
			Type: cmtproto.PrevoteType, Height: c.height, Timestamp: time.Unix(int64(i), 0),
			BlockID: cmtproto.BlockID{Hash: bytes.Repeat([]byte{c.block}, 32)},
		}
		err := r.vote(v, func() error { asked++; return pv.SignVote("c", v) })
		valid := pv.PrivKey.PubKey().VerifySignature(types.VoteSignBytes("c", v), v.Signature)
		if valid != c.signed || valid != (err == nil) {
			t.Errorf("vote %d: valid %v, %v", i, valid, err)
		}
	}
	if asked != 2 {
		t.Errorf("the signer was asked %d times", asked)
	}
}
