package queryfuzz

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/node/config"
	"weir/node/nodetest"
)

var (
	searchFor = flag.Duration("search", 0, "search for so long, instead of over a few rounds")
	firstSeed = flag.Uint64("seed", 1, "the seed of the first round")
	rounds    = flag.Uint64("rounds", 2, "the number of rounds without -search")
	patience  = flag.Duration("patience", 3*time.Second, "the time after which a request is given up")
)

// The budgets are a third of the defaults, so that requests reach them soon.
var budgets = nodetest.Budgets{
	CacheMiB: 128, StateMiB: 256, ColumnsMiB: 128,
	Queries: config.Queries{QueryMiB: 384, QueriesMiB: 768, SpillMiB: 2048},
}

var capMiB = (budgets.CacheMiB + budgets.StateMiB + budgets.ColumnsMiB +
	budgets.Queries.QueriesMiB) * 5 / 4

// recovery is the time that the node has for anything that must succeed.
const recovery = 5 * time.Minute

func TestMain(m *testing.M) {
	nodetest.Child()
	os.Exit(m.Run())
}

type search struct {
	node *nodetest.Process

	mu       sync.Mutex
	running  map[int]Request // by client
	outcomes map[string]int  // by SQLSTATE
	findings []string
}

func startSearch(t *testing.T) *search {
	if runtime.GOOS != "linux" {
		t.Skip("the peak memory of the node is read from /proc")
	}
	s := &search{
		node: nodetest.SpawnWithin(t, budgets), running: map[int]Request{}, outcomes: map[string]int{},
	}
	ctx, cancel := context.WithTimeout(t.Context(), recovery)
	defer cancel()
	if err := s.send(ctx, Request{Session, Setup()}); err != nil {
		t.Fatal(err)
	}
	return s
}

// TestSearch fails if a node does not survive random rounds within its budgets plus a quarter.
func TestSearch(t *testing.T) {
	s := startSearch(t)
	t.Run("known cases", func(t *testing.T) { checkKnownCases(t, s) })
	seed, began := *firstSeed, time.Now()
	for ; *searchFor == 0 && seed < *firstSeed+*rounds || time.Since(began) < *searchFor; seed++ {
		s.check(t, fmt.Sprint("seed ", seed), NewRound(seed))
	}
	t.Logf("%d rounds, a peak of %d of %d MiB, outcomes %v", seed-*firstSeed, s.peakMiB(), capMiB,
		s.outcomes)
}

// check runs a round, and kills the node as soon as it exceeds the cap.
func (s *search) check(t *testing.T, name string, round Round) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		var clients sync.WaitGroup
		for c, requests := range round {
			clients.Go(func() { s.client(ctx, c, requests) })
		}
		clients.Wait()
		s.probe(ctx)
	}()
	for finished := false; !finished; {
		select {
		case <-done:
			finished = true
		case <-time.After(10 * time.Millisecond):
		}
		if peak := s.peakMiB(); peak > capMiB || peak == 0 {
			running := s.inFlight()
			s.node.Kill()
			cancel()
			<-done
			t.Fatalf("%s: the node has ended (0) or exceeded %d MiB: %d, during\n%s", name, capMiB, peak,
				running)
		}
	}
	if len(s.findings) > 0 {
		t.Fatalf("%s:\n%s", name, strings.Join(slices.Compact(s.findings), "\n"))
	}
	t.Logf("%s: peak %d MiB", name, s.peakMiB())
}

var peakLine = regexp.MustCompile(`VmHWM:\s+(\d+) kB`)

// peakMiB returns the most resident memory that the node has ever had, or 0 if it has ended.
func (s *search) peakMiB() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.node.PID()))
	if m := peakLine.FindSubmatch(status); m != nil {
		kib, _ := strconv.Atoi(string(m[1]))
		return kib >> 10
	}
	return 0
}

func (s *search) inFlight() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lines []string
	for r := range maps.Values(s.running) {
		lines = append(lines, r.String())
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "\n")
}

// allowed are the outcomes other than success: a limit, a timeout, bad data, something that is not
// supported or not ready, or a conflict.
var allowed = regexp.MustCompile(`^(5[345]|57014|22|21|0A|40)`)

func (s *search) client(ctx context.Context, c int, requests []Request) {
	for _, r := range requests {
		s.mu.Lock()
		s.running[c] = r
		s.mu.Unlock()
		// A request with many statements builds something up, and gets longer.
		limited, cancel := context.WithTimeout(ctx, *patience*time.Duration(min(len(r.Statements), 4)))
		err := s.send(limited, r)
		state := sqlState(err)
		if state == "" && limited.Err() != nil {
			state = "57014"
		}
		cancel()
		s.mu.Lock()
		if s.outcomes[state]++; err != nil && !allowed.MatchString(state) {
			s.findings = append(s.findings, fmt.Sprintf("%.300s\n\tin %v", err, r))
		}
		s.mu.Unlock()
	}
}

func sqlState(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.SQLState
	}
	if err == nil {
		return "00000"
	}
	return ""
}

// probe waits until the abandoned requests have stopped: the node must commit a write, and find
// memory for a large value.
func (s *search) probe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recovery)
	defer cancel()
	for {
		err := s.send(ctx, Request{Session, []string{
			"INSERT INTO events VALUES (0, 0, '')",
			"SELECT length(repeat(s, 1500000)) FROM narrow WHERE k = 1",
		}})
		if err == nil {
			break
		}
		if ctx.Err() != nil {
			s.findings = append(s.findings, fmt.Sprintf("the node does not recover: %v", err))
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.running)
}

// send makes a request, and discards its result.
func (s *search) send(ctx context.Context, r Request) error {
	if r.Interface != Session {
		return s.post(ctx, r)
	}
	conn, err := pgconn.Connect(ctx, s.node.DSN("weir"))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	for _, text := range r.Statements {
		if err := conn.Exec(ctx, text).Close(); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) post(ctx context.Context, r Request) error {
	path, accept := string(r.Interface), "*/*"
	if r.Interface == Arrow {
		path, accept = string(JSON), api.TypeArrow
	}
	body, _ := json.Marshal(api.Query{SQL: r.Statements[0]})
	req, err := http.NewRequestWithContext(ctx, "POST", s.node.URL()+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", accept)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		_, err = io.Copy(io.Discard, resp.Body)
		return err
	}
	refusal := &api.Error{}
	if err := json.NewDecoder(resp.Body).Decode(refusal); err != nil {
		return err
	}
	return refusal
}
