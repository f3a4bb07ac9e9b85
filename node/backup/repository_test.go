package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"weir/internal/objstore"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func testRepository(t testing.TB) (*repository, Source) {
	s := Source{Location: t.TempDir(), Identity: filepath.Join(t.TempDir(), "key")}
	//lint:ignore SA1019 the identities that Weir generates are X25519 keys
	text := "\ufeff# saved on Windows\r\n" + must(age.GenerateX25519Identity()).String() + "\r\n"
	must(0, os.WriteFile(s.Identity, []byte(text), 0o600))
	r := must(newRepository(s.Location, s.Identity))
	must(0, r.claim(t.Context(), nil))
	// makes zstd's channels outside any synctest bubble
	must(r.key.open("", must(r.key.seal("", []byte("x")))))
	return r, s
}

func FuzzObject(f *testing.F) {
	r, _ := testRepository(f)
	f.Add(Info{Height: 8, LastBlock: 9, Time: time.Now()}.name(), must(r.key.seal("\x00", nil)))
	f.Fuzz(func(t *testing.T, name string, b []byte) {
		parseRecordName(name)
		if _, err := r.key.open("x"+name, b); err == nil {
			t.Error("opened a foreign object")
		}
		if !bytes.Equal(b, must(r.key.open(name, must(r.key.seal(name, b))))) {
			t.Error("the round trip changed the object")
		}
	})
}

// failingAfter is a store whose writes fail from a time on.
type failingAfter struct {
	objstore.Store
	from time.Time
}

func (s failingAfter) Put(ctx context.Context, name string, b []byte) error {
	if time.Now().After(s.from) {
		return objstore.ErrUnavailable
	}
	return s.Store.Put(ctx, name, b)
}

func TestLease(t *testing.T) {
	r, _ := testRepository(t)
	synctest.Test(t, func(t *testing.T) {
		try := func(want error) {
			t.Helper()
			err := r.withLease(t.Context(), func(context.Context) error { return nil })
			if !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		must(0, r.putJSON(t.Context(), locksDir+"/killed", time.Now().Add(LeaseTime)))
		time.Sleep(LeaseTime - 1)
		try(ErrLocked)
		time.Sleep(time.Nanosecond)
		outage := time.Now().Add(2 * LeaseTime)
		holder := &repository{failingAfter{r.store, outage}, r.key}
		err := holder.withLease(t.Context(), func(ctx context.Context) error {
			<-ctx.Done()
			try(ErrLocked) // the holder stops before another can start
			return ctx.Err()
		})
		if try(nil); err == nil || time.Now().Before(outage) {
			t.Errorf("the lease was not renewed: %v", err)
		}
	})
}

// unconditional is a store that refuses If-None-Match.
type unconditional struct{ objstore.Store }

func (unconditional) Create(context.Context, string, []byte) error { return errors.ErrUnsupported }

func TestClaimNeedsNoConditionalWrite(t *testing.T) {
	r, _ := testRepository(t)
	r.store = unconditional{must(objstore.Open(t.TempDir()))}
	must(0, r.claim(t.Context(), []byte("ours")))
	if r.checkNetwork(t.Context(), []byte("ours")) != nil || r.claim(t.Context(), nil) == nil {
		t.Error("the repository does not belong to the first network")
	}
}

// homeWith returns a home that has only a genesis file.
func homeWith(t *testing.T, genesis string) string {
	home := t.TempDir()
	must(0, os.Mkdir(filepath.Join(home, "config"), 0o700))
	must(0, os.WriteFile(filepath.Join(home, "config", genesisFile), []byte(genesis), 0o600))
	return home
}

func TestBackupsOfAPredecessorDoNotCount(t *testing.T) {
	r, source := testRepository(t)
	must(0, r.putJSON(t.Context(), Info{Time: time.Now()}.name(), record{}))
	if all, err := ListOwn(t.Context(), source, homeWith(t, "")); len(all) != 1 || err != nil {
		t.Errorf("its own network: %v, %v", all, err)
	}
	successor := homeWith(t, "successor")
	if _, err := ListOwn(t.Context(), source, successor); err == nil {
		t.Error("the successor has a backup")
	}
	synctest.Test(t, func(t *testing.T) {
		attempts := 0
		s := &Schedule{
			Home: successor, Source: source, Interval: time.Hour, Log: slog.New(slog.DiscardHandler),
			Take: func(ctx context.Context) (*Result, error) {
				attempts++
				return nil, r.claim(ctx, []byte("successor"))
			},
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if s.Run(ctx); attempts != 1 || s.LastSuccess() != 0 {
			t.Errorf("%d attempts, last success at %d", attempts, s.LastSuccess())
		}
	})
}

func TestScheduleResumesAndRetries(t *testing.T) {
	r, source := testRepository(t)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		must(0, r.putJSON(t.Context(), Info{Time: start.Add(-40 * time.Minute)}.name(), record{}))
		var minutes []float64
		s := &Schedule{
			Home: homeWith(t, ""), Source: source, Interval: time.Hour,
			Log: slog.New(slog.DiscardHandler),
		}
		s.Take = func(context.Context) (*Result, error) {
			if minutes = append(minutes, time.Since(start).Minutes()); len(minutes) == 1 {
				return nil, objstore.ErrUnavailable
			}
			return &Result{}, nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
		defer cancel()
		if s.Run(ctx); fmt.Sprint(minutes) != "[20 21 81]" || s.LastSuccess() != start.Unix()+81*60 {
			t.Error(minutes, s.LastSuccess())
		}
	})
}

// TestPruneAfterErasure follows an ERASE in block 10 until no backup has its rows.
func TestPruneAfterErasure(t *testing.T) {
	r, _ := testRepository(t)
	for _, step := range []struct {
		last, purged int64
		want         string
	}{
		{9, 0, "[chunks/9]"},
		{10, 0, "[chunks/10]"},
		{11, 9, "[chunks/10 chunks/11]"},
		{12, 10, "[chunks/12]"},
		{13, 11, "[chunks/12 chunks/13]"},
	} {
		ctx, chunk := t.Context(), fmt.Sprint("chunks/", step.last)
		u := &uploader{
			repository: r, Options: Options{Erased: DropErased}, result: &Result{LastBlock: step.last},
			record:    record{step.purged, []storedFile{{Chunks: []string{chunk}}}},
			tombstone: tombstone{Erasure: Erasure{Height: 10}}, stored: must(r.store.List(ctx, chunksDir)),
		}
		earlier, info := must(r.list(ctx)), Info{LastBlock: step.last, Time: time.Now()}
		must(0, errors.Join(r.put(ctx, chunk, nil), r.putJSON(ctx, info.name(), u.record),
			u.prune(ctx, earlier)))
		if got := fmt.Sprint(must(r.store.List(ctx, chunksDir))); got != step.want {
			t.Errorf("%v: %s", step, got)
		}
	}
}
