package main

import (
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/internal/cli"
	"weir/internal/term"
)

// FORMER PACKAGE status has weir status: how a node and its network are, once or live.
//
//	GET /v1/status, /v1/network -> the state now
//	GET /v1/events ------------.
//	GET /v1/network -----------+-> --watch: redrawn in a terminal, else a line or an object a block
//
// It judges nothing itself: what is wrong, the node says. Names are text of users: they are written
// so that they cannot steer the terminal.

// statusShell is what the command needs of the program.
type statusShell struct {
	Out io.Writer
	// Print writes a value as JSON, or runs text; JSON says which.
	Print    func(value any, text func()) error
	JSON     func() bool
	NodeFlag func(cmd *cobra.Command, to *[]string)
	Connect  func(nodes ...string) (*client.Client, error)
}

// Command is weir status.
func (sh *statusShell) Command() *cobra.Command {
	var nodes []string
	var watch bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the state of a node and its network",
		Long: "Shows how far a node has come and what is wrong, if anything is. " +
			"With --watch it stays and\n" +
			"shows blocks, rows and who signs, until Ctrl-C; where output is no terminal, a line a block.",
		Example: "  weir status\n  weir status --watch\n" +
			"  weir status --node http://127.0.0.1:9358 --output json",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := sh.Connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			if watch {
				return sh.watchStatus(cmd.Context(), c)
			}
			st, err := c.Status(cmd.Context())
			if err != nil {
				return err
			}
			all := answer{Status: st}
			if n, err := c.Network(cmd.Context()); err == nil { // older releases do not say
				all.Problem = n.Problem
			}
			return sh.Print(all, func() { sh.print(&all) })
		},
	}
	sh.NodeFlag(cmd, &nodes)
	cmd.Flags().BoolVar(&watch, "watch", false, "keep showing the state until you stop it")
	return cmd
}

// answer is what the command says as JSON.
type answer struct {
	*api.Status
	Problem string `json:"problem,omitempty"`
}

// print writes a status for people.
func (sh *statusShell) print(st *answer) {
	state := "synced"
	if st.CatchingUp {
		state = "catching up"
	}
	if j := st.Joining; j != nil {
		state = fmt.Sprintf("fetching the snapshot of height %d, %d of %d chunks",
			j.Height, j.Done, j.Chunks)
		if j.Waits != "" {
			state = "joining, waiting for " + j.Waits
		}
	}
	protocol := "unknown: the node runs an older release"
	if st.ProtocolVersion > 0 {
		protocol = fmt.Sprintf("version %d", st.ProtocolVersion)
	}
	for _, l := range []struct {
		name  string
		value any
	}{
		{"problem", st.Problem},
		{"chain", st.ChainID},
		{"genesis hash", st.GenesisHash},
		{"node", fmt.Sprintf("%s, version %s", st.Moniker, st.Version)},
		{"protocol", protocol},
		{"validator", st.Validator},
		{"height", fmt.Sprintf("%d, %s", st.Height, state)},
		{"block time", blockTime(st.Status, time.Now())},
		{"app hash", st.AppHash},
		{"header", st.Header},
		{"checkpoint", st.CheckpointHeight},
		{"oldest", fmt.Sprintf("readable height %d, stored block %d", st.OldestHeight, st.OldestBlock)},
		{"peers", st.Peers},
		{"pool", fmt.Sprintf("%d transactions, %d bytes", st.PoolTxs, st.PoolBytes)},
		{"page cache", fmt.Sprintf("%d pages, %s of %s, %d read from disk", st.Cache.Pages,
			size(uint64(st.Cache.Bytes)), size(uint64(st.Cache.Budget)), st.Cache.Loads)},
		{"view state", viewState(st.ViewState)},
		{"warning", nearLimit(st.ViewState)},
	} {
		if l.value != "" { // nothing is wrong, or an older release does not say
			fmt.Fprintf(sh.Out, "%-13s %s\n", l.name, term.Printable(fmt.Sprint(l.value)))
		}
	}
	total := uint64(0)
	for _, d := range st.Disk {
		total += d.Bytes
	}
	fmt.Fprintf(sh.Out, "%-13s %s\n", "disk", size(total))
	for _, d := range st.Disk {
		fmt.Fprintf(sh.Out, "  %-19s %s\n", term.Printable(d.Part), size(d.Bytes))
	}
}

// viewState says where the state of views is; nothing for a release that does not tell.
func viewState(u *api.ViewState) string {
	if u == nil {
		return ""
	}
	text := fmt.Sprintf("%s, %s", size(uint64(u.Memory+u.Disk)), size(uint64(u.Memory)))
	if u.Budget > 0 {
		text += " of " + size(uint64(u.Budget))
	}
	if text += " in memory"; u.Held > 0 {
		text += ", " + size(uint64(u.Held)) + " held until the next checkpoint"
	}
	if u.Reads > 0 {
		text += fmt.Sprintf(", %d reads from disk in %.1f s", u.Reads, u.WaitSeconds)
	}
	return text
}

// nearLimit warns of views that will soon be suspended for the size of their state.
func nearLimit(u *api.ViewState) string {
	if u == nil || len(u.NearLimit) == 0 {
		return ""
	}
	return "at 80 % of the limit of state or more: " + strings.Join(u.NearLimit, ", ")
}

// size writes a number of bytes for people.
func size(n uint64) string {
	units := []string{"B", "KiB", "MiB", "GiB", "TiB"}
	x, i := float64(n), 0
	for x >= 1024 && i < len(units)-1 {
		x /= 1024
		i++
	}
	if i == 0 {
		return fmt.Sprintf("%d B", n)
	}
	return fmt.Sprintf("%.1f %s", x, units[i])
}

// standing is after how long without a block a network counts as standing still: an idle one makes
// one each second.
const standing = 10 * time.Second

// blockTime says when the last block was.
func blockTime(st *api.Status, now time.Time) string {
	text := st.BlockTime.UTC().Format(time.RFC3339Nano)
	if d := now.Sub(st.BlockTime); d > standing && !st.BlockTime.IsZero() {
		text += ", " + ago(d)
	}
	return text
}

// stands reports whether no block comes.
func stands(n *api.Network) bool { return n.Now.Sub(n.BlockTime) > standing }

// advice says what to do about a problem.
func advice(n *api.Network) string {
	silent, power, signing := 0, int64(0), int64(0)
	least := int64(math.MaxInt64) // power of one who signs
	for _, v := range n.Validators {
		if power += v.Power; v.Silent {
			silent++
			continue
		}
		signing, least = signing+v.Power, min(least, v.Power)
	}
	switch {
	case silent == 0:
		return "Run weir doctor at this node, and read its log."
	case stands(n), 3*signing <= 2*power:
		return "Start silent validators again, or call whoever runs them: blocks need more than two " +
			"thirds of the power."
	case 3*(signing-least) <= 2*power:
		return "Start silent validators again soon, or call whoever runs them: if one more stops, no " +
			"block comes."
	}
	return "Start silent validators again, or call whoever runs them. Blocks go on without them."
}
