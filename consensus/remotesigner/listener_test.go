package remotesigner

import (
	"bufio"
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/lp2p"
	p2pconn "github.com/cometbft/cometbft/p2p/conn"
	"github.com/cometbft/cometbft/privval"
	pv "github.com/cometbft/cometbft/proto/tendermint/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	"google.golang.org/protobuf/encoding/protowire"
)

var nodeKey, identity, validator = ed25519.GenPrivKey(), ed25519.GenPrivKey(), ed25519.GenPrivKey()

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func listen(t *testing.T, address string) *Listener {
	l := must(Listen(Config{
		Address: must(ParseAddress(address)), Identity: nodeKey, ChainID: "c", Key: validator.PubKey(),
		Log: slog.New(slog.DiscardHandler), timeout: time.Minute,
	}))
	t.Cleanup(l.Close)
	return l
}

func dial(l *Listener) net.Conn {
	return must(net.Dial(l.listener.Addr().Network(), l.listener.Addr().String()))
}

// serve answers as CometBFT's signer does, except that it alters votes and proposals of round 1.
func serve(c net.Conn, key crypto.PrivKey) {
	defer c.Close()
	for r := bufio.NewReader(c); ; {
		var m pv.Message
		if b, err := readMessage(r); err != nil || m.Unmarshal(b) != nil {
			return
		}
		if v := m.GetSignVoteRequest().GetVote(); v.GetRound() == 1 {
			v.Height++
		}
		if p := m.GetSignProposalRequest().GetProposal(); p.GetRound() == 1 {
			p.Height++
		}
		m, _ = privval.DefaultValidationRequestHandler(types.MockPV{PrivKey: key}, m, "c")
		_, _ = c.Write(protowire.AppendBytes(nil, must(m.Marshal())))
	}
}

func await(t *testing.T, l *Listener, state string) (s *Session) {
	t.Helper()
	var err error
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if s, err = l.Session(); strings.Contains(fmt.Sprint(err), state) {
			return s
		}
	}
	t.Fatalf("got %v, want %s", err, state)
	return nil
}

func TestOnlyTheSignerIsAccepted(t *testing.T) {
	l := listen(t, fmt.Sprintf("tcp://%s@127.0.0.1:0", identity.PubKey().Address()))
	defer dial(l).Close() // a silent connection holds up no other
	as := func(k crypto.PrivKey) net.Conn { return must(p2pconn.MakeSecretConnection(dial(l), k)) }
	serve(as(ed25519.GenPrivKey()), validator)
	await(t, l, "was refused")
	serve(as(identity), ed25519.GenPrivKey())
	await(t, l, "another key")
	go serve(as(identity), validator)
	s := await(t, l, "<nil>")
	serve(as(identity), validator) // a second one is disconnected
	if _, err := s.SignRaw([]byte("x")); err == nil {
		t.Error("CometBFT's signer has no SignRawBytes")
	}
	for round := range int32(2) {
		v := &cmtproto.Vote{Type: cmtproto.PrevoteType, Height: 7, Round: round}
		p := &cmtproto.Proposal{Type: cmtproto.ProposalType, Height: 7, Round: round}
		for _, err := range []error{s.SignVote(v), s.SignProposal(p)} {
			if valid := round == 0; valid != (err == nil) || valid != (v.Signature != nil) {
				t.Errorf("round %d: %v", round, err)
			}
		}
	}
	if s.FirstVoted() != 7 {
		t.Errorf("first voted at %d", s.FirstVoted())
	}
}

func TestNoise(t *testing.T) {
	key := must(lp2p.PrivateKeyFromCosmosKey(identity))
	l := listen(t, fmt.Sprintf("noise://%s@127.0.0.1:0", must(peer.IDFromPrivateKey(key))))
	node := must(peer.IDFromPrivateKey(must(lp2p.PrivateKeyFromCosmosKey(nodeKey))))
	transport := must(noise.New(noise.ID, key, nil))
	go serve(must(transport.SecureOutbound(t.Context(), dial(l), node)), validator)
	await(t, l, "<nil>")
}

func TestOnlyAStaleSocketIsReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	old := must(listenUnix("s")).(*net.UnixListener)
	if _, err := listenUnix("s"); err == nil {
		t.Fatal("a socket in use was replaced")
	}
	old.SetUnlinkOnClose(false)
	old.Close()
	l := listen(t, "unix://s")
	go serve(dial(l), validator)
	await(t, l, "<nil>")
}

func TestLimits(t *testing.T) {
	c, hanging := net.Pipe()
	defer hanging.Close()
	err := newSession(c, &Config{timeout: time.Millisecond}).ping()
	if !strings.Contains(fmt.Sprint(err), "did not answer") {
		t.Error(err)
	}
	for over := range 2 {
		b := protowire.AppendBytes(nil, make([]byte, maxMessageBytes+over))
		if _, err := readMessage(bufio.NewReader(bytes.NewReader(b))); (err != nil) != (over == 1) {
			t.Errorf("%d over the limit: %v", over, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("tcp://00@a:1"))
	f.Add(protowire.AppendBytes(nil, appendField(nil, rawResponseField, []byte{10, 1, 0})))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _ = ParseAddress(string(b))
		b, _ = readMessage(bufio.NewReader(bytes.NewReader(b)))
		firstField(firstField(b, rawResponseField), 1)
	})
}
