package gateway

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"weir/internal/atomicfile"
)

// Status is the state of a running gateway, as weir edge status reports it.
type Status struct {
	Process   int            `json:"process"`
	Since     time.Time      `json:"since"`
	SpoolUsed int64          `json:"spool_used"`
	SpoolMax  int64          `json:"spool_max"`
	Sources   []SourceStatus `json:"sources"`
	Sinks     []SinkStatus   `json:"sinks,omitempty"`
}

// SourceStatus is the state of one source.
type SourceStatus struct {
	Name string `json:"name"`
	From string `json:"from"`
	// Notes holds counters specific to the kind of source, such as the errors of a serial line.
	Notes map[string]int64 `json:"notes,omitempty"`
	Flows []FlowStatus     `json:"flows"`
	// Missing says where the records are that the source has passed, but that its relations lack.
	Missing []string `json:"missing,omitempty"`
	// AsideBytes is the size of the dead-letter file.
	AsideBytes int64 `json:"aside_bytes"`
}

// FlowStatus is the progress of a source into one relation. The counts start when the gateway does.
type FlowStatus struct {
	To       string  `json:"to"`
	Rows     int64   `json:"rows"`
	PerSec   float64 `json:"rows_per_second"`
	Backlog  int64   `json:"backlog"` // spooled records that are not committed yet
	Late     int64   `json:"late"`
	Rejected int64   `json:"rejected"`
	Aside    int64   `json:"aside"`
	Gaps     int64   `json:"gaps"`
	State    string  `json:"state,omitempty"` // why the flow is waiting or has stopped
}

// Status returns the gateway's current state. It lists no sources until they have been opened.
func (g *Gateway) Status() Status {
	s := Status{Process: os.Getpid(), SpoolUsed: g.capacity.Used(), SpoolMax: g.capacity.Max}
	for _, out := range g.outputs {
		s.Sinks = append(s.Sinks, out.status())
	}
	select {
	case <-g.opened:
	default:
		return s
	}
	s.Since = g.began
	seconds := max(1, time.Since(g.began).Seconds())
	for _, in := range g.inputs {
		of := SourceStatus{Name: in.settings.Name, From: in.settings.From}
		if of.AsideBytes = in.deadLetters.Size(); of.AsideBytes > 0 {
			of.Missing = []string{in.deadLetterProblem()}
		}
		if in.source != nil && in.source.Counters != nil {
			of.Notes = in.source.Counters()
		}
		in.mu.Lock()
		flows, problems := slices.Clone(in.flows), map[string]string{}
		for _, r := range in.replays {
			switch problems[r.to] = r.problem(); {
			case r.failed != nil:
				of.Flows = append(of.Flows, FlowStatus{To: r.to, State: r.failed.Error()})
			case !r.found:
				of.Flows = append(of.Flows, FlowStatus{To: r.to, State: cmp.Or(problems[r.to], "connecting")})
			}
		}
		in.mu.Unlock()
		for _, f := range flows {
			state := problems[f.to]
			if err := f.currentState(); err != nil {
				state = cmp.Or(state, err.Error())
			}
			of.Missing = append(of.Missing, f.rowsElsewhere()...)
			at := FlowStatus{
				To: f.to, Rows: f.rows.Load(), PerSec: float64(f.rows.Load()) / seconds,
				Late: f.late.Load(), Rejected: f.rejected.Load(), Aside: f.deadLetters.Load(),
				Gaps: f.gaps.Load(), State: state,
			}
			if f.spooled != nil {
				at.Backlog = f.spooled.Backlog()
			}
			of.Flows = append(of.Flows, at)
		}
		if in.broken != nil {
			of.Flows = []FlowStatus{{State: in.broken.Error()}}
		}
		s.Sources = append(s.Sources, of)
	}
	return s
}

func (in *input) deadLetterProblem() string {
	return "records that did not fit are in " + in.deadLetters.path
}

// rowsElsewhere describes the rows that validators have kept out of the flow's stream.
func (f *flow) rowsElsewhere() (problems []string) {
	if n := f.rejected.Load(); n > 0 {
		problems = append(problems,
			fmt.Sprintf("%s rejected (see %s_rejected)", records(n, "was", "were"), f.relation))
	}
	if n := f.late.Load(); n > 0 {
		problems = append(problems,
			fmt.Sprintf("%s late (see %s_late)", records(n, "was", "were"), f.relation))
	}
	return problems
}

// runningDir is the directory in the home that contains one file per running gateway.
const runningDir = "running"

// statusEndpoint is the content of a file in runningDir: the address that serves the gateway's
// status, and the secret that a request must present.
type statusEndpoint struct {
	Address string `json:"address"`
	Secret  string `json:"secret"`
}

// serveStatus serves the status over HTTP on a loopback port, until end is called. Only users who
// can read the home learn the secret.
func (g *Gateway) serveStatus() (end func(), err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("serve the status: %w", err)
	}
	d := statusEndpoint{l.Addr().String(), rand.Text()}
	server := &http.Server{
		ReadTimeout: 5 * time.Second, WriteTimeout: 5 * time.Second,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != d.Secret {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			_ = json.NewEncoder(w).Encode(g.Status()) // the client may have disconnected
		}),
	}
	dir := filepath.Join(g.Home, runningDir)
	path := filepath.Join(dir, fmt.Sprintf("edge-%d.json", os.Getpid()))
	text, _ := json.Marshal(d) // encoding strings cannot fail
	if err = os.MkdirAll(dir, 0o700); err == nil {
		err = atomicfile.Write(path, text)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("serve the status: %w", err), l.Close())
	}
	go func() { _ = server.Serve(l) }() // returns when the server is closed
	return func() {
		_ = os.Remove(path) // QueryStatus removes a stale file later
		_ = server.Close()
	}, nil
}

// QueryStatus returns the status of every gateway that is running with the given home.
func QueryStatus(ctx context.Context, home string) ([]Status, error) {
	files, err := filepath.Glob(filepath.Join(home, runningDir, "edge-*.json"))
	if err != nil {
		return nil, err
	}
	out := []Status{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		var d statusEndpoint
		if json.Unmarshal(text, &d) != nil {
			continue
		}
		s, err := d.query(ctx)
		if errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return nil, fmt.Errorf("the gateway of %s does not answer: %w", file, err)
		}
		if err != nil {
			_ = os.Remove(file) // left by a gateway that was killed
			continue
		}
		out = append(out, *s)
	}
	return out, nil
}

func (d *statusEndpoint) query(ctx context.Context) (*Status, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+d.Address, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", d.Secret)
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	s := new(Status)
	if res.StatusCode != http.StatusOK {
		return nil, errors.New(res.Status)
	}
	return s, json.NewDecoder(res.Body).Decode(s)
}
