package wide

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/cputime"
)

// Driver is a program that runs queries through a client library. Its last argument is the URL of
// the HTTP API, and WEIR_GENESIS names the genesis file. For each line of its input, which is a
// query, it prints the number of rows. Those for Python, TypeScript and Java are in drivers/.
type Driver struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Scanner
}

// StartDriver starts a Driver, and waits until it has answered a first query.
func StartDriver(ctx context.Context, command []string, url, genesis string) (*Driver, error) {
	d := &Driver{cmd: exec.CommandContext(ctx, command[0], append(command[1:], url)...)}
	d.cmd.Stderr, d.cmd.Env = os.Stderr, append(os.Environ(), "WEIR_GENESIS="+genesis)
	out, err := d.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if d.in, err = d.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := d.cmd.Start(); err != nil {
		return nil, err
	}
	d.out = bufio.NewScanner(out)
	if _, err := d.query("SELECT 1"); err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// Close ends the program.
func (d *Driver) Close() {
	_ = d.in.Close()
	_ = d.cmd.Wait() // a failure has been reported by query
}

func (d *Driver) query(text string) ([]*pgconn.Result, error) {
	if _, err := fmt.Fprintln(d.in, text); err != nil || !d.out.Scan() {
		return nil, fmt.Errorf("%s has ended", d.cmd)
	}
	return []*pgconn.Result{{CommandTag: pgconn.NewCommandTag("SELECT " + d.out.Text())}}, nil
}

// usedWithChildren returns the processor time of a process and of its running descendants, such as
// the helper that the Python package starts.
func usedWithChildren(pid int) (time.Duration, error) {
	used, err := cputime.Of(pid)
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, name := range lists {
		list, _ := os.ReadFile(name) // the thread may have ended
		for field := range strings.FieldsSeq(string(list)) {
			child, _ := strconv.Atoi(field)
			more, _ := usedWithChildren(child)
			used += more
		}
	}
	return used, err
}
