package wide

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"hash/fnv"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/internal/cputime"
)

// The interfaces through which statements are sent.
const (
	Simple   = "simple"   // as text, like psql
	Prepared = "prepared" // prepared once, with {key} as a parameter
	HTTP     = "http"     // queries by the HTTP API; other statements, and PostgreSQL's, as text
	Library  = "library"  // likewise by a Driver; only the numbers of rows are compared
)

// Server is a session on a server of this machine.
type Server struct {
	Conn *pgconn.PgConn
	API  *client.Client // nil for PostgreSQL
	PID  int            // the process that executes the session's statements
	// Driver, if set, gets the queries instead. Its process counts like that of the server.
	Driver *Driver
	// Command returns the process for the arguments of a weir command.
	Command func(ctx context.Context, args []string) *exec.Cmd

	commands time.Duration // processor time of those that have ended
}

// outcome is the result of one workload on one server.
type outcome struct {
	used    time.Duration
	answers uint64 // the sum of the hashes of all rows, and of the row counts of writes
	refused *pgconn.PgError
}

func (s *Server) exec(ctx context.Context, text string) error {
	return s.Conn.Exec(ctx, text).Close()
}

// measure executes a statement once for each key. end, unless it is empty, ends the transaction
// that the executions share.
func (s *Server) measure(ctx context.Context, via, text string, keys []int, end string) (
	o outcome, err error,
) {
	before, err := s.settle(ctx)
	if err != nil {
		return o, err
	}
	if end != "" {
		err = s.exec(ctx, "BEGIN")
	}
	if err == nil {
		o.answers, err = s.repeat(ctx, via, text, keys)
	}
	if end != "" {
		err = errors.Join(err, s.exec(ctx, end))
	}
	if err != nil && !errors.As(err, &o.refused) {
		return o, err
	}
	after, err := s.settle(ctx)
	o.used = after - before
	return o, err
}

func (s *Server) repeat(ctx context.Context, via, text string, keys []int) (uint64, error) {
	var prepared *pgconn.StatementDescription
	if via == Prepared {
		var err error
		prepared, err = s.Conn.Prepare(ctx, "", strings.ReplaceAll(text, "{key}", "$1::int"), nil)
		if err != nil {
			return 0, err
		}
	}
	var sum uint64
	for _, k := range keys {
		key := strconv.Itoa(k)
		var results []*pgconn.Result
		var err error
		switch literal := strings.ReplaceAll(text, "{key}", key); {
		case strings.HasPrefix(text, "weir "):
			results, err = []*pgconn.Result{{}}, s.runCommand(ctx, literal)
		case s.Driver != nil && strings.HasPrefix(text, "SELECT"):
			results, err = s.Driver.query(literal)
		case prepared != nil:
			args := [][]byte{[]byte(key)}[:len(prepared.ParamOIDs)]
			r := s.Conn.ExecPrepared(ctx, "", args, nil, nil).Read()
			results, err = []*pgconn.Result{r}, r.Err
		case via == HTTP && s.API != nil && strings.HasPrefix(text, "SELECT"):
			results, err = s.query(ctx, literal)
		default:
			results, err = s.Conn.Exec(ctx, literal).ReadAll()
		}
		if err != nil {
			return 0, err
		}
		if via == Library { // each library has its own types for values
			results[0].Rows = nil
		}
		sum += digest(results[0])
	}
	return sum, nil
}

// query is Conn.Exec through the HTTP API.
func (s *Server) query(ctx context.Context, text string) ([]*pgconn.Result, error) {
	answer, err := s.API.Query(ctx, text)
	if err != nil {
		return nil, err
	}
	r := &pgconn.Result{CommandTag: pgconn.NewCommandTag(fmt.Sprint("SELECT ", len(answer.Rows)))}
	for _, row := range answer.Rows {
		fields := make([][]byte, len(row))
		for i, field := range row {
			if field != nil {
				fields[i] = []byte(*field)
			}
		}
		r.Rows = append(r.Rows, fields)
	}
	return []*pgconn.Result{r}, nil
}

// runCommand runs a weir command.
func (s *Server) runCommand(ctx context.Context, text string) error {
	words := csv.NewReader(strings.NewReader(text))
	words.Comma = ' '
	args, err := words.Read()
	if err != nil {
		return err
	}
	cmd, said := s.Command(ctx, args[1:]), &strings.Builder{}
	cmd.Stderr = said
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%w: %s", err, said)
	}
	s.commands += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return nil
}

// used returns the processor time of the server and of its clients that count.
func (s *Server) used() (time.Duration, error) {
	own, err := cputime.Of(s.PID)
	if err != nil || s.Driver == nil {
		return own + s.commands, err
	}
	driver, err := usedWithChildren(s.Driver.cmd.Process.Pid)
	return own + s.commands + driver, err
}

// digest does not depend on the order of the rows.
func digest(r *pgconn.Result) uint64 {
	sum := uint64(r.CommandTag.RowsAffected())
	for _, row := range r.Rows {
		h := fnv.New64a()
		for _, field := range row {
			fmt.Fprintf(h, "%t%q", field == nil, field)
		}
		sum += h.Sum64()
	}
	return sum
}

// A server counts as idle once it uses less than a twentieth of a core.
const (
	idlePeriod = 40 * time.Millisecond
	idleUse    = idlePeriod / 20
)

// settle waits until the server is idle, since a node builds indexes and views after it has
// answered. It returns the processor time that the server has used so far.
func (s *Server) settle(ctx context.Context) (time.Duration, error) {
	last, err := s.used()
	for err == nil {
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-time.After(idlePeriod):
		}
		before := last
		if last, err = s.used(); last-before < idleUse {
			break
		}
	}
	return last, err
}
