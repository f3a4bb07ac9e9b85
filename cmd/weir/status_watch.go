package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	xterm "golang.org/x/term"

	"weir/client"
	"weir/client/api"
	"weir/internal/term"
)

// redraw is how often the view changes while no block comes.
const redraw = time.Second

// view is what --watch shows. Blocks and the clock change it.
type view struct {
	out  io.Writer
	node string

	mu     sync.Mutex
	blocks []seen // of the last rateOver
	net    *api.Network
	err    error  // why the node did not answer last
	drawn  int    // lines on the screen
	told   string // the kind of what was wrong, where there is none
}

type seen struct {
	api.Block
	at time.Time
}

// rateOver is the time over which rates are taken.
const rateOver = 10 * time.Second

// watch follows the blocks of a node until ctx ends.
func (sh *statusShell) watch(ctx context.Context, c *client.Client) error {
	v := &view{out: sh.Out, node: c.Node()}
	if _, err := c.Status(ctx); err != nil { // else a wrong URL would look like a network at rest
		return err
	}
	looks, stop := context.WithCancel(ctx)
	defer stop()
	each := v.line
	switch {
	case sh.JSON():
		enc := json.NewEncoder(sh.Out)
		each = func(b api.Block) error { return enc.Encode(b) }
	case term.IsTerminal(sh.Out):
		each = v.add
		go v.look(looks, c, v.draw)
	default:
		go v.look(looks, c, v.tell)
	}
	err := c.Follow(ctx, -1, each)
	stop()
	v.mu.Lock() // a drawing that has begun ends first, so that the next prompt has its own line
	defer v.mu.Unlock()
	if ctx.Err() != nil {
		return nil // somebody has seen enough
	}
	return err
}

// look asks the node each second how its network is: while no block comes, the node knows why.
func (v *view) look(ctx context.Context, c *client.Client, show func(now time.Time)) {
	tick := time.NewTicker(redraw)
	defer tick.Stop()
	for {
		ask, cancel := context.WithTimeout(ctx, 5*redraw)
		n, err := c.Network(ask)
		cancel()
		v.mu.Lock()
		if ctx.Err() == nil {
			if v.err = err; err == nil {
				v.net = n
			}
			show(time.Now())
		}
		v.mu.Unlock()
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// add takes a block into the rates.
func (v *view) add(b api.Block) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	v.blocks = append(v.blocks, seen{b, now})
	for now.Sub(v.blocks[0].at) > rateOver {
		v.blocks = v.blocks[1:]
	}
	return nil
}

// draw writes the view over the one before. The caller holds the lock.
func (v *view) draw(now time.Time) {
	lines := v.lines(now)
	if f, ok := v.out.(*os.File); ok {
		if _, height, err := xterm.GetSize(int(f.Fd())); err == nil && height > 1 {
			lines = lines[:min(len(lines), height-1)]
		}
	}
	var b strings.Builder
	b.WriteString("\x1b[?7l") // a line that is too long ends at the margin
	if v.drawn > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", v.drawn)
	}
	for _, l := range lines {
		b.WriteString("\r" + l + "\x1b[K\n")
	}
	b.WriteString("\x1b[J\x1b[?7h")
	v.drawn = len(lines)
	_, _ = io.WriteString(v.out, b.String())
}

// lines are the view as text.
func (v *view) lines(now time.Time) []string {
	if v.net == nil {
		return []string{"Waiting for " + v.node + ": " + term.Printable(fmt.Sprint(v.err))}
	}
	n := v.net
	blocks, txs, rows := v.rates(now)
	out := []string{
		term.Printable(n.ChainID) + " at " + v.node, "",
		fmt.Sprintf("height        %d, %s", n.Height, ago(n.Now.Sub(n.BlockTime))),
		fmt.Sprintf("blocks        %.1f/s", blocks),
		fmt.Sprintf("transactions  %.1f/s", txs),
		fmt.Sprintf("rows          %.0f/s", rows), "",
	}
	var b strings.Builder
	cells := make([][]string, len(n.Validators))
	for i, one := range n.Validators {
		cells[i] = validator(&one, n.Now)
	}
	term.Table(&b, []string{"validator", "organisation", "power", "signed", "last seen", ""}, cells,
		[]bool{false, false, true, true, false, false})
	out = append(out, strings.Split(strings.TrimRight(b.String(), "\n"), "\n")...)
	out = append(out, "")
	if v.err != nil {
		return append(out, "The node does not answer: "+term.Printable(v.err.Error()))
	}
	if n.Problem == "" {
		return append(out, "All is well.")
	}
	return append(out, term.Printable(n.Problem), advice(n))
}

func validator(v *api.Validator, now time.Time) []string {
	name, seen, state := v.Name, "never", ""
	if name == "" {
		name = v.Address.String()
	}
	if v.LastSeen != nil {
		seen = ago(now.Sub(*v.LastSeen))
	}
	if v.Silent {
		state = "silent"
	}
	return []string{
		name, v.Organisation, fmt.Sprint(v.Power), fmt.Sprint(v.Signed),
		seen, state,
	}
}

// rates are blocks, transactions and rows a second.
func (v *view) rates(now time.Time) (blocks, txs, rows float64) {
	n := 0
	var first time.Time
	for _, b := range v.blocks {
		if now.Sub(b.at) > rateOver {
			continue
		}
		if first.IsZero() { // the time before it is not known
			first = b.at
			continue
		}
		n, txs, rows = n+1, txs+float64(b.Txs), rows+float64(b.Rows)
	}
	if n == 0 {
		return 0, 0, 0
	}
	over := now.Sub(first).Seconds()
	return float64(n) / over, txs / over, rows / over
}

// line writes one block, where output is no terminal.
func (v *view) line(b api.Block) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err := fmt.Fprintf(v.out, "%s  height %d  %d transactions  %d rows  %d signatures\n",
		b.Time.UTC().Format(time.RFC3339), b.Height, b.Txs, b.Rows, len(b.Signed))
	return err
}

// tell writes what is wrong when that has changed. The caller holds the lock.
func (v *view) tell(now time.Time) {
	text, kind := "All is well.", ""
	switch {
	case v.err != nil:
		text, kind = "The node does not answer: "+term.Printable(v.err.Error()), "away"
	case v.net.Problem != "":
		text, kind = term.Printable(v.net.Problem)+" "+advice(v.net), "wrong"
		if stands(v.net) {
			kind = "stands"
		}
		for _, one := range v.net.Validators {
			if one.Silent {
				kind += one.Address.String()
			}
		}
	}
	if kind != v.told {
		fmt.Fprintf(v.out, "%s  %s\n", now.UTC().Format(time.RFC3339), text)
	}
	v.told = kind
}

// ago writes how long ago something was.
func ago(d time.Duration) string {
	switch {
	case d < 3*time.Second: // an idle network makes a block each second
		return "now"
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s ago", int(d.Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min ago", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h ago", int(d.Hours()))
	}
	return fmt.Sprintf("%d days ago", int(d.Hours()/24))
}
