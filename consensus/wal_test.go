package consensus

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/privval"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	"github.com/cometbft/cometbft/types"
)

// A validator that cannot write its WAL must fail, rather than keep running without ever voting
// again. CometBFT reopens the file every second, so the test can replace it with something
// unwritable.
func TestUnwritableWALIsAFailure(t *testing.T) {
	for name, target := range map[string]string{"full": "/dev/full", "a directory": t.TempDir()} {
		t.Run(name, func(t *testing.T) {
			if _, err := os.Stat(target); err != nil {
				t.Skip(err)
			}
			home := memoryDir(t)
			_, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)})
			if err != nil {
				t.Fatal(err)
			}
			n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
			if err != nil {
				t.Fatal(err)
			}
			defer n.Stop()
			waitHeight(t, n, 2)
			wal := n.node.Config().Consensus.WalFile()
			if err := os.Symlink(target, wal+"-link"); err != nil {
				t.Skip(err)
			}
			if err := os.Rename(wal+"-link", wal); err != nil {
				t.Fatal(err)
			}
			select {
			case <-n.Failed():
			case <-time.After(time.Minute):
				t.Fatal("no failure is reported")
			}
			if !strings.Contains(n.Err().Error(), "write-ahead log") &&
				!strings.Contains(n.Err().Error(), wal) {
				t.Errorf("the reason does not name the log: %v", n.Err())
			}
		})
	}
}

var walKey = ed25519.GenPrivKeyFromSecret(nil)

func walSigner() *signer { return &signer{key: privval.FilePVKey{PubKey: walKey.PubKey()}} }

func walRecord(t *testing.T, m cs.WALMessage) string {
	var b bytes.Buffer
	if err := cs.NewWALEncoder(&b).Encode(&cs.TimedWALMessage{Time: time.Now(), Msg: m}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// ownVote returns the record of a vote that no peer has sent.
func ownVote(t *testing.T, height int64, key ed25519.PrivKey) string {
	vote := newFirstBlock(t).vote.ToProto()
	vote.Height = height
	vote.Signature, _ = key.Sign(types.VoteSignBytes("test", vote))
	m, err := cs.WALFromProto(&cmtcons.WALMessage{Sum: &cmtcons.WALMessage_MsgInfo{
		MsgInfo: &cmtcons.MsgInfo{Msg: cmtcons.Message{
			Sum: &cmtcons.Message_Vote{Vote: &cmtcons.Vote{Vote: vote}},
		}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return walRecord(t, m)
}

// tornHeader begins a record of which the end is missing.
const tornHeader = "crc?\x00\x01\x00\x00"

// writeWAL writes files by their suffixes, and returns the path of the head.
func writeWAL(t *testing.T, files map[string]string) string {
	head := filepath.Join(t.TempDir(), "wal")
	for suffix, text := range files {
		if err := os.WriteFile(head+suffix, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return head
}

// Each WAL has one vote for height 10. CometBFT must replay it, and another that it appends.
func TestRestartForgetsNoVote(t *testing.T) {
	end := func(height int64) string { return walRecord(t, cs.EndHeightMessage{Height: height}) }
	vote, old := ownVote(t, 10, walKey), ownVote(t, 5, walKey)
	for name, files := range map[string]map[string]string{
		"intact":           {"": end(4) + old + end(9) + vote},
		"state sync":       {"": end(0) + vote},
		"block sync":       {"": end(4) + old + vote},
		"torn header":      {"": end(9) + vote + vote[:5]},
		"torn record":      {"": end(4) + vote + vote[:50]},
		"zeroed tail":      {"": end(9) + vote + string(make([]byte, 99))},
		"damaged record":   {"": end(4) + "crc?" + old[4:] + vote},
		"imitated marker":  {"": end(9) + vote + tornHeader + end(10)},
		"rotated":          {".999": end(3), ".1000": end(4) + vote, "": end(0)},
		"rotated, no head": {".000": end(0) + vote},
	} {
		t.Run(name, func(t *testing.T) {
			head := writeWAL(t, files)
			if err := repairWAL(head, 9, slog.New(slog.DiscardHandler)); err != nil {
				t.Fatal(err)
			}
			wal, err := cs.NewWAL(head)
			if err != nil {
				t.Fatal(err)
			}
			defer wal.Group().Close()
			if _, err := wal.Group().Head.Write([]byte(vote)); err != nil {
				t.Fatal(err)
			}
			r, found, err := wal.SearchForEndHeight(9, &cs.WALSearchOptions{})
			if !found {
				t.Fatal("CometBFT finds no marker: ", err)
			}
			defer r.Close()
			var replayed []int64
			for decoder := cs.NewWALDecoder(r); ; {
				m, err := decoder.Decode()
				if err == io.EOF {
					break
				} else if err != nil || m.Msg == (cs.EndHeightMessage{Height: 10}) {
					t.Fatal(m, err)
				}
				if v, _ := walSigner().signed(m, "test"); v != nil && v.Height > 9 {
					replayed = append(replayed, v.Height)
				}
			}
			if !slices.Equal(replayed, []int64{10, 10}) {
				t.Errorf("it replays votes for the heights %v", replayed)
			}
		})
	}
}

func TestSigningStateIsNotRecoveredFromAnOlderOrImitatedVote(t *testing.T) {
	vote, old := ownVote(t, 10, walKey), ownVote(t, 5, walKey)
	for _, imitation := range []string{old, ownVote(t, 99, ed25519.GenPrivKey())} {
		head := writeWAL(t, map[string]string{"": vote + tornHeader + imitation})
		if last, err := walSigner().LastSigned(head, "test"); err == nil {
			t.Errorf("a transaction sets the height to %d", last.Height)
		}
	}
	for _, files := range []map[string]string{
		{"": old + tornHeader + vote}, {".999": old, ".1000": vote, "": ""},
	} {
		last, err := walSigner().LastSigned(writeWAL(t, files), "test")
		if err != nil || last.Height != 10 {
			t.Errorf("got %+v, %v", last, err)
		}
	}
}

// A crash can come after a vote is in the WAL, and before it is in the signing state.
func TestSigningStateCatchesUpWithTheWAL(t *testing.T) {
	for _, c := range []struct {
		files        map[string]string
		stored, want int64
	}{
		{map[string]string{"": ownVote(t, 10, walKey)}, 9, 10},
		{map[string]string{".000": ownVote(t, 10, walKey)}, 9, 10},
		{map[string]string{"": ownVote(t, 10, walKey)}, 11, 11},
		{map[string]string{"": ownVote(t, 10, ed25519.GenPrivKey())}, 9, 9},
		{nil, 9, 9},
	} {
		conf, s := cfg.DefaultConfig(), walSigner()
		conf.Consensus.SetWalFile(writeWAL(t, c.files))
		conf.PrivValidatorState = filepath.Join(t.TempDir(), "state")
		s.state.Height = c.stored
		err := errors.Join(s.Replace(conf.PrivValidatorState, &s.state), s.catchUp(conf, "test"))
		saved := !aboveSigningState(conf.PrivValidatorState, c.want)
		if err != nil || s.state.Height != c.want || !saved {
			t.Errorf("from %d to %d, want %d; saved: %t, %v", c.stored, s.state.Height, c.want, saved, err)
		}
	}
}
