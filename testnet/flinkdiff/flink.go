package flinkdiff

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The directories into which scripts/peers.d/flink.sh installs, in that order.
const (
	libraries = "/opt/weir-programs/flink"
	harness   = "/opt/weir-programs/flink-harness"
)

// answerTimeout ends a JVM that hangs. The first answer takes seconds, and the others far less.
const answerTimeout = 10 * time.Minute

//go:embed Replay.java
var replaySource []byte

// ErrNoFlink is returned by [Flink.Start] if Flink is not installed.
var ErrNoFlink = errors.New("the libraries of Flink are missing: run scripts/peers.d/flink.sh")

// request is a program in the form that Replay.java reads.
type request struct {
	Query requestQuery  `json:"query"`
	Steps []requestStep `json:"steps"`
}

type requestQuery struct {
	Zone   string            `json:"zone"`
	Tables map[string]string `json:"tables"`
	SQL    string            `json:"sql"`
}

type requestStep struct {
	Table     string  `json:"table"`
	Rows      [][]any `json:"rows,omitempty"`
	Watermark int64   `json:"watermark"`
}

// answer is Flink's final result, with the columns of a row separated by " | ", or its error.
type answer struct {
	Rows  []string `json:"rows,omitempty"`
	Error string   `json:"error,omitempty"`
}

// request translates a program without retractions.
func (p *Program) request() request {
	r := request{Query: requestQuery{p.zone.String(), map[string]string{}, p.query()}}
	for _, table := range p.tables() {
		key := ""
		if table == versioned {
			key = ", PRIMARY KEY (k) NOT ENFORCED"
		}
		r.Query.Tables[table] = fmt.Sprintf("CREATE TABLE %s (%s, WATERMARK FOR ts AS ts%s)",
			table, p.columns(), key)
	}
	// Flink's watermark is the last complete time, and Weir's the first incomplete one. A session also
	// takes a row at its end, which Flink does only until that session has fired.
	behind := int64(1)
	if strings.Contains(r.Query.SQL, "SESSION") {
		behind++
	}
	for i, marks := range p.watermarks() {
		s := p.steps[i]
		out := requestStep{Table: s.table, Watermark: marks[s.table].UnixMilli() - behind}
		for _, row := range s.rows {
			out.Rows = append(out.Rows, []any{orNull(row.k), orNull(row.v), row.id, row.ts.UnixMilli()})
		}
		r.Steps = append(r.Steps, out)
	}
	return r
}

func orNull[T comparable](v T) any {
	if v == *new(T) {
		return nil
	}
	return v
}

func (r request) key() string {
	text, err := json.Marshal(r)
	if err != nil {
		panic(err)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// Flink answers from its recorded answers, and from a JVM once it is started.
type Flink struct {
	answers map[string]answer // by the key of the request
	process *exec.Cmd
	in      io.WriteCloser
	out     *json.Decoder
	log     bytes.Buffer
}

// NewFlink returns a Flink with the answers that [Flink.Recorded] returned, which may be nil.
func NewFlink(recorded []byte) (*Flink, error) {
	f := &Flink{answers: map[string]answer{}}
	for line := range bytes.Lines(recorded) {
		if err := json.Unmarshal(line, &f.answers); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// Recorded returns all answers so far, one on each line.
func (f *Flink) Recorded() []byte {
	var out []byte
	for _, key := range slices.Sorted(maps.Keys(f.answers)) {
		line, _ := json.Marshal(map[string]answer{key: f.answers[key]}) // strings always encode
		out = append(append(out, line...), '\n')
	}
	return out
}

// Start compiles Replay.java in the directory dir, and starts it.
func (f *Flink) Start(dir string) error {
	if _, err := os.Stat(harness + "/installed"); err != nil {
		return ErrNoFlink
	}
	source, services := filepath.Join(dir, "Replay.java"), filepath.Join(dir, "META-INF/services")
	err := errors.Join(os.WriteFile(source, replaySource, 0o600), os.MkdirAll(services, 0o700),
		os.WriteFile(services+"/org.apache.flink.table.factories.Factory",
			[]byte("Replay$Connector\n"), 0o600))
	if err != nil {
		return err
	}
	path := dir + ":" + libraries + "/*:" + harness + "/*"
	// Every query has new generated classes, so the optimising compiler costs more than it saves.
	const quick, serial = "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"
	out, err := exec.Command("javac", "-J"+quick, "-J"+serial, "-proc:none", "-cp", path,
		source).CombinedOutput()
	if err != nil {
		return fmt.Errorf("javac: %w\n%s", err, out)
	}
	f.process = exec.Command("java", quick, serial, "-Xms1g", "-Xmx3g",
		"-XX:ReservedCodeCacheSize=240m", "-XX:MetaspaceSize=400m",
		"--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.util=ALL-UNNAMED",
		"-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
		"-Djava.io.tmpdir="+dir, "-cp", path, "Replay")
	f.process.Stderr = &f.log
	if f.in, err = f.process.StdinPipe(); err != nil {
		return err
	}
	stdout, err := f.process.StdoutPipe()
	if err != nil {
		return err
	}
	f.out = json.NewDecoder(stdout)
	return f.process.Start()
}

// Stop ends the JVM, and returns the processor time that it has used.
func (f *Flink) Stop() time.Duration {
	if f.process.ProcessState == nil {
		_ = f.process.Process.Kill() // it keeps nothing, and may have ended
		_ = f.process.Wait()
	}
	return f.process.ProcessState.UserTime() + f.process.ProcessState.SystemTime()
}

// answer returns Flink's result for a program without retractions.
func (f *Flink) answer(p *Program) (answer, error) {
	r := p.request()
	a, ok := f.answers[r.key()]
	if ok {
		return a, nil
	}
	if f.process == nil {
		return a, errors.New("the recording lacks an answer of Flink: run the test with -rewrite")
	}
	defer time.AfterFunc(answerTimeout, func() { _ = f.process.Process.Kill() }).Stop()
	err := json.NewEncoder(f.in).Encode(r)
	if err == nil {
		err = f.out.Decode(&a)
	}
	if err != nil {
		f.Stop()
		return a, fmt.Errorf("java: %w\n%s", err, &f.log)
	}
	f.answers[r.key()] = a
	return a, nil
}
