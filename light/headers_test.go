package light

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/internal/proxytest"
)

// headers returns the URL of a proxy that alters the headers that it sends.
func (w *world) headers(t *testing.T, change func(way *ranges.HeaderChain)) string {
	t.Helper()
	pass := proxytest.New(t, w.url)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path != api.PathWay {
			pass.ServeHTTP(rw, r)
			return
		}
		req, err := http.NewRequestWithContext(r.Context(), http.MethodGet, w.url+r.URL.String(), nil)
		if err != nil {
			return
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			return
		}
		defer res.Body.Close()
		b, _ := io.ReadAll(res.Body)
		if way, err := ranges.DecodeHeaderChain(b); err == nil {
			change(way)
			b = way.Append(nil)
		}
		rw.WriteHeader(res.StatusCode)
		_, _ = rw.Write(b)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// sign signs a header with the validator's key, as an attacker who stole the key would.
func (w *world) sign(s *comet.SignedHeader) {
	hash := s.Header.Hash()
	s.Commit.BlockID.Hash = hash[:]
	for i := range s.Commit.Signatures {
		copy(s.Commit.Signatures[i].Signature[:],
			ed25519.Sign(w.key, s.Commit.SignBytes(s.Header.ChainID, i)))
	}
}

// testHeaders checks that a header that does not follow from the trust root is rejected, and that
// another node is asked.
func testHeaders(t *testing.T, w *world) {
	const text = "SELECT count(*) FROM usage"
	want := w.honest(t, text)
	var first atomic.Pointer[ranges.HeaderChain]
	for name, change := range map[string]func(way *ranges.HeaderChain){
		"1 another chain id": func(way *ranges.HeaderChain) {
			way.Chain.Final.Header.ChainID = "other"
			w.sign(&way.Chain.Final)
		},
		"9 a time an hour ahead": func(way *ranges.HeaderChain) {
			way.Chain.Final.Header.Time.Seconds += 3600
			w.sign(&way.Chain.Final)
		},
		"another app hash, not signed": func(way *ranges.HeaderChain) {
			way.Chain.Final.Header.AppHash[0] ^= 1
		},
		"another time of the state": func(way *ranges.HeaderChain) { way.Before.Time.Seconds-- },
		"10, 11 an old header for ever": func(way *ranges.HeaderChain) {
			if !first.CompareAndSwap(nil, way) {
				*way = *first.Load()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bad := w.headers(t, change)
			again := strings.HasPrefix(name, "10")
			if alone := w.light(t, w.root, bad); !again {
				alone.timeout = 500 * time.Millisecond
				if got, err := alone.ask(t, text); err == nil {
					t.Errorf("alone: %s", got)
				}
				if late := strings.HasPrefix(name, "9"); alone.Nodes.All[0].Present() != late {
					t.Error("only who may blame the clock of this machine is still asked")
				}
			}
			n := w.light(t, w.root, bad, w.url)
			if got, err := n.ask(t, text); err != nil || got != want {
				t.Errorf("beside an honest node: %s, %v", got, err)
			}
			if again { // the light node continues regardless
				now := w.height(t)
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
				defer cancel()
				if _, err := n.Newest(ctx, now+1); err != nil {
					t.Error(err)
				}
			}
		})
	}
	t.Run("2 another genesis", func(t *testing.T) {
		g := *w.root.Genesis
		g.Set = append(comet.Set(nil), g.Set...)
		g.Set[0].Key[0] ^= 1
		other := w.light(t, comet.Root{Genesis: &g}, w.url)
		other.timeout = 500 * time.Millisecond
		if got, err := other.ask(t, text); err == nil {
			t.Error(got)
		}
	})
}

// testFork checks that two signed headers at one height stop the light node, which saves both.
func testFork(t *testing.T, w *world) {
	forged := w.headers(t, func(way *ranges.HeaderChain) {
		way.Chain.Final.Header.AppHash[0] ^= 1
		w.sign(&way.Chain.Final)
	})
	again := w.headers(t, func(way *ranges.HeaderChain) { // a witness that repeats the first node
		way.Chain.Final.Header.AppHash[0] ^= 1
		w.sign(&way.Chain.Final)
	})
	for _, urls := range [][]string{{w.url, forged}, {forged, w.url}, {forged, again, w.url}} {
		n := w.light(t, w.root, urls...)
		var fork *lightclient.Fork
		select {
		case err := <-n.ended:
			if !errors.As(err, &fork) || fork.ExitCode() != 3 {
				t.Fatal(err)
			}
		case <-time.After(2 * time.Minute):
			t.Fatal("it goes on")
		}
		b, err := os.ReadFile(fork.File)
		if err == nil {
			_, err = verify.DecodeAttack(b)
		}
		if err != nil {
			t.Error(err)
		}
		if got, err := n.ask(t, "SELECT 1"); err == nil {
			t.Errorf("it answers: %s", got)
		}
	}
	past := w.headers(t, func(way *ranges.HeaderChain) {
		// a fork at a header that only a statement requests
		if top := &way.Chain.Final; top.Header.Height <= early {
			top.Header.AppHash[0] ^= 1
			w.sign(top)
		}
	})
	n := w.light(t, w.root, w.url, past)
	if got, err := n.ask(t, fmt.Sprint("SELECT 1 AS OF HEIGHT ", early-1)); err == nil {
		t.Errorf("it answers for the past: %s", got)
	}
	select {
	case err := <-n.ended:
		if _, ok := errors.AsType[*lightclient.Fork](err); !ok {
			t.Error(err)
		}
	case <-time.After(2 * time.Minute):
		t.Error("it goes on after a fork of the past")
	}
}

// testTrustPeriod checks that after more than two weeks one node is not enough to continue from old
// keys, and that the error includes the command that resolves this.
func testTrustPeriod(t *testing.T, w *world) {
	g := *w.root.Genesis
	for days, ok := range map[int64]bool{13: true, 15: false} {
		g.Time.Seconds = time.Now().Unix() - days*24*3600
		n := w.light(t, comet.Root{Genesis: &g}, w.url, w.url) // the same node, listed twice
		if got, err := n.ask(t, "SELECT 1"); (err == nil) != ok {
			t.Errorf("%d days: %s, %v", days, got, err)
		}
		if ok {
			continue
		}
		err := <-n.ended
		_, again, _ := strings.Cut(err.Error(), "weir light --trust ")
		root, failed := comet.ParseRoot(again)
		if failed != nil {
			t.Fatal(err)
		}
		if got, err := w.light(t, root, w.url).ask(t, "SELECT 1"); err != nil {
			t.Errorf("from %s: %s, %v", again, got, err)
		}
	}
}
