package main

import (
	"cmp"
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

// watchInterval is how often weir status --watch polls the node and redraws.
const watchInterval = time.Second

// watchView is the display of weir status --watch. It is updated by new blocks and by a timer.
type watchView struct {
	out  io.Writer
	node string

	mu          sync.Mutex
	blocks      []receivedBlock // received within the last rateWindow
	net         *api.Network
	err         error  // error of the last poll
	drawn       int    // lines currently on the screen
	lastProblem string // the last problem printed, if out is not a terminal
}

type receivedBlock struct {
	api.Block
	at time.Time
}

// rateWindow is the period over which rates are averaged.
const rateWindow = 10 * time.Second

// watchStatus follows the blocks of a node until ctx is done.
func watchStatus(ctx context.Context, sh *shell, c *client.Client) error {
	v := &watchView{out: sh.out, node: c.Node()}
	if _, err := c.Status(ctx); err != nil { // otherwise a wrong URL would look like an idle network
		return err
	}
	pollCtx, stop := context.WithCancel(ctx)
	defer stop()
	each := v.line
	switch {
	case sh.json():
		enc := json.NewEncoder(sh.out)
		each = func(b api.Block) error { return enc.Encode(b) }
	case term.IsTerminal(sh.out):
		each = v.add
		go v.poll(pollCtx, c, v.draw)
	default:
		go v.poll(pollCtx, c, v.reportProblem)
	}
	err := c.Follow(ctx, -1, each)
	stop()
	v.mu.Lock() // wait for a redraw in progress, so that the shell prompt starts on a new line
	defer v.mu.Unlock()
	if ctx.Err() != nil {
		return nil // interrupted by the user
	}
	return err
}

// poll fetches the state of the network every second. If no blocks arrive, that state explains why.
func (v *watchView) poll(ctx context.Context, c *client.Client, show func(now time.Time)) {
	tick := time.NewTicker(watchInterval)
	defer tick.Stop()
	for {
		ask, cancel := context.WithTimeout(ctx, 5*watchInterval)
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

// add records a block for the rates.
func (v *watchView) add(b api.Block) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	v.blocks = append(v.blocks, receivedBlock{b, now})
	for now.Sub(v.blocks[0].at) > rateWindow {
		v.blocks = v.blocks[1:]
	}
	return nil
}

// draw redraws the view in place. The caller must hold mu.
func (v *watchView) draw(now time.Time) {
	lines := v.lines(now)
	if f, ok := v.out.(*os.File); ok {
		if _, height, err := xterm.GetSize(int(f.Fd())); err == nil && height > 1 {
			lines = lines[:min(len(lines), height-1)]
		}
	}
	var b strings.Builder
	b.WriteString("\x1b[?7l") // disable line wrapping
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

// lines renders the view.
func (v *watchView) lines(now time.Time) []string {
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
		cells[i] = validatorCells(&one, n.Now)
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

func validatorCells(v *api.Validator, now time.Time) []string {
	name, seen, state := cmp.Or(v.Name, v.Address.String()), "never", ""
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

// rates returns the blocks, transactions and rows per second.
func (v *watchView) rates(now time.Time) (blocks, txs, rows float64) {
	n := 0
	var first time.Time
	for _, b := range v.blocks {
		if now.Sub(b.at) > rateWindow {
			continue
		}
		if first.IsZero() { // the first block only marks the start of the interval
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

// line prints one block, for output that is not a terminal.
func (v *watchView) line(b api.Block) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err := fmt.Fprintf(v.out, "%s  height %d  %d transactions  %d rows  %d signatures\n",
		b.Time.UTC().Format(time.RFC3339), b.Height, b.Txs, b.Rows, len(b.Signed))
	return err
}

// reportProblem prints the current problem if it has changed. The caller must hold mu.
func (v *watchView) reportProblem(now time.Time) {
	text, kind := "All is well.", ""
	switch {
	case v.err != nil:
		text, kind = "The node does not answer: "+term.Printable(v.err.Error()), "away"
	case v.net.Problem != "":
		text, kind = term.Printable(v.net.Problem)+" "+advice(v.net), "wrong"
		if stalled(v.net) {
			kind = "stalled"
		}
		for _, one := range v.net.Validators {
			if one.Silent {
				kind += one.Address.String()
			}
		}
	}
	if kind != v.lastProblem {
		fmt.Fprintf(v.out, "%s  %s\n", now.UTC().Format(time.RFC3339), text)
	}
	v.lastProblem = kind
}

// ago formats the age of an event.
func ago(d time.Duration) string {
	switch {
	case d < 3*time.Second: // an idle network produces a block every second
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
