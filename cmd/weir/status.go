package main

import (
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

// statusCommand returns weir status, which shows the state of a node and its network.
//
//	GET /v1/status, /v1/network -> the current state
//	GET /v1/events, /v1/network -> --watch: a live display on a terminal, else one line per block
//
// The command displays the problems that the node reports, and diagnoses none itself. Names are
// user input, so they are sanitised before they reach the terminal.
func statusCommand(sh *shell) *cobra.Command {
	var nodes []string
	var watch bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the state of a node and its network",
		Long: "Shows a node's height and any problem that it has detected. With --watch it shows a\n" +
			"live view of blocks, rows and validator signatures until Ctrl-C, or one line per block\n" +
			"if the output is not a terminal.",
		Example: "  weir status\n  weir status --watch\n" +
			"  weir status --node http://127.0.0.1:9358 --output json",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := sh.connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			if watch {
				return watchStatus(cmd.Context(), sh, c)
			}
			st, err := c.Status(cmd.Context())
			if err != nil {
				return err
			}
			all := statusResult{Status: st}
			// Unlike the status, this can need a token, or a node that has joined.
			if n, err := c.Network(cmd.Context()); err == nil {
				all.Problem = n.Problem
			}
			return sh.print(all, func() { printStatus(sh.out, &all) })
		},
	}
	sh.nodeFlag(cmd, &nodes)
	cmd.Flags().BoolVar(&watch, "watch", false, "keep showing the state until you stop it")
	return cmd
}

// statusResult is the JSON output of weir status.
type statusResult struct {
	*api.Status
	Problem string `json:"problem,omitempty"`
}

// printStatus prints a status as text.
func printStatus(out io.Writer, st *statusResult) {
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
	protocol := "unknown until the first block"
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
		{"validator", strings.ToUpper(st.Validator.String())}, // as SQL has it
		{"signer", signerState(st.Signer)},
		{"height", fmt.Sprintf("%d, %s", st.Height, state)},
		{"block time", blockTime(st.Status, time.Now())},
		{"app hash", st.AppHash},
		{"header", st.Header},
		{"checkpoint", st.CheckpointHeight},
		{"oldest", fmt.Sprintf("readable height %d, stored block %d", st.OldestHeight, st.OldestBlock)},
		{"peers", st.Peers},
		{"pool", fmt.Sprintf("%d transactions, %d bytes", st.PoolTxs, st.PoolBytes)},
		{"page cache", pageCache(st.Cache)},
		{"view state", viewState(st.ViewState)},
		{"warning", nearLimit(st.ViewState)},
	} {
		if l.value != "" { // empty if there is nothing to report
			fmt.Fprintf(out, "%-13s %s\n", l.name, term.Printable(fmt.Sprint(l.value)))
		}
	}
	if len(st.Disk) == 0 {
		return
	}
	total := uint64(0)
	for _, d := range st.Disk {
		total += d.Bytes
	}
	fmt.Fprintf(out, "%-13s %s\n", "disk", size(total))
	for _, d := range st.Disk {
		fmt.Fprintf(out, "  %-19s %s\n", term.Printable(d.Part), size(d.Bytes))
	}
}

// signerState describes the remote signer, or returns "" if there is none.
func signerState(s *api.Signer) string {
	switch {
	case s == nil:
		return ""
	case s.Up:
		return "remote, connected"
	}
	return "remote, away, so this node does not vote: " + s.Problem
}

// pageCache describes the use of the page cache, or returns "" if it is unknown.
func pageCache(c api.CacheStatus) string {
	if c.Budget == 0 {
		return ""
	}
	return fmt.Sprintf("%d pages, %s of %s, %d read from disk", c.Pages, size(uint64(c.Bytes)),
		size(uint64(c.Budget)), c.Loads)
}

// viewState describes the memory and disk use of operator state, or returns "" if it is unknown.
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

// nearLimit returns a warning about views that are close to suspension for the size of their state.
func nearLimit(u *api.ViewState) string {
	if u == nil || len(u.NearLimit) == 0 {
		return ""
	}
	return "at or above 80 % of the state size limit: " + strings.Join(u.NearLimit, ", ")
}

// size formats a number of bytes with a binary unit.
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

// stallThreshold is the time without a block after which a network is considered stalled. Even an
// idle network produces a block every second.
const stallThreshold = 10 * time.Second

// blockTime formats the time of the last block, with its age if the network is stalled.
func blockTime(st *api.Status, now time.Time) string {
	text := st.BlockTime.UTC().Format(time.RFC3339Nano)
	if d := now.Sub(st.BlockTime); d > stallThreshold && !st.BlockTime.IsZero() {
		text += ", " + ago(d)
	}
	return text
}

// stalled reports whether the network has stopped producing blocks.
func stalled(n *api.Network) bool { return n.Now.Sub(n.BlockTime) > stallThreshold }

// advice returns the remedy for the network's current problem.
func advice(n *api.Network) string {
	silent, power, signing := 0, int64(0), int64(0)
	least := int64(math.MaxInt64) // smallest power of a signing validator
	for _, v := range n.Validators {
		if power += v.Power; v.Silent {
			silent++
			continue
		}
		signing, least = signing+v.Power, min(least, v.Power)
	}
	switch {
	case silent == 0:
		return "Run weir doctor on this node, and check its log."
	case stalled(n), 3*signing <= 2*power:
		return "Restart the silent validators, or contact their operators: blocks need more than two " +
			"thirds of the power."
	case 3*(signing-least) <= 2*power:
		return "Restart the silent validators soon, or contact their operators: if one more stops, the " +
			"network halts."
	}
	return "Restart the silent validators, or contact their operators. Blocks continue without them."
}
