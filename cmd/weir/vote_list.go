package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"weir/app/members"
	"weir/client/api"
	"weir/internal/term"
)

// proposal is a proposal in the output of weir vote list.
type proposal struct {
	ID        int64    `json:"id"`
	By        string   `json:"by"`
	Statement string   `json:"statement"`
	State     string   `json:"state"`
	Code      string   `json:"code,omitempty"`
	Yes       int64    `json:"yes"`
	No        int64    `json:"no"`
	Needed    int64    `json:"needed"`
	Ends      string   `json:"ends_at"`
	For       []string `json:"for"`
	Against   []string `json:"against"`
	NotVoted  []string `json:"not_voted"`
	Effects   []string `json:"effects,omitempty"` // of a removal
	// Digest covers all that a vote approves. It is computed here, from what is shown.
	Digest string `json:"digest"`
	// These are set for a script, for which NotVoted has only those that it still waits for.
	Role    string   `json:"role,omitempty"`
	Parties []string `json:"parties,omitempty"`
	RunAt   string   `json:"run_at,omitempty"`
	// Uses is set while it has yet to run. UsesError says why it is unknown.
	Uses      []api.UsedObject `json:"uses,omitempty"`
	UsesError string           `json:"uses_error,omitempty"`
}

func voteListCommand(sh *shell) *cobra.Command {
	var all bool
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "list",
		Short: "List proposals and their votes",
		Long: "Lists the open proposals with the votes that they have and need, and any upgrade\n" +
			"that an earlier proposal has scheduled.",
		Example: "  weir vote list\n  weir vote list --all --output json",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error {
		if all {
			return v.show(ctx, "true")
		}
		return v.show(ctx, "state IN ('open', 'approved')")
	})
	cmd.Flags().BoolVar(&all, "all", false, "include decided proposals")
	return cmd
}

// show prints the proposals that satisfy an SQL condition.
func (v *orgAdmin) show(ctx context.Context, condition string) error {
	found, err := v.proposals(ctx, condition)
	if err != nil {
		return err
	}
	if err := v.addRemovals(ctx, found); err != nil {
		return err
	}
	plans, err := v.queryStrings(ctx, "SELECT u.version, u.height, u.name FROM weir_upgrade u "+
		"WHERE u.height > 0 ORDER BY u.version DESC LIMIT 1")
	if err != nil {
		return err
	}
	return v.sh.print(found, func() {
		if len(found) == 0 {
			fmt.Fprintln(v.sh.out, "no open proposals")
		}
		for i := range found {
			v.print(&found[i])
			v.printEffects(&found[i])
		}
		if st, err := v.client.Status(ctx); err == nil && len(plans) > 0 {
			at, _ := strconv.ParseInt(plans[0][1], 10, 64)
			if at > st.Height {
				fmt.Fprintf(v.sh.out, "The network upgrades to protocol version %s at block %d; the latest "+
					"block is %d.\n", plans[0][0], at, st.Height)
			}
		}
	})
}

// proposals reads the proposals that satisfy an SQL condition, with their votes.
func (v *orgAdmin) proposals(ctx context.Context, condition string) ([]proposal, error) {
	rows, err := v.queryStrings(ctx, "SELECT id, org, statement, state, code, yes, no, needed, "+
		"to_char(ends_at, 'YYYY-MM-DD HH24:MI') FROM weir_proposals WHERE "+condition+" ORDER BY id")
	if err != nil {
		return nil, err
	}
	votes, err := v.queryStrings(ctx, "SELECT proposal, org, yes FROM weir_votes ORDER BY 1, 2")
	if err != nil {
		return nil, err
	}
	orgs, err := v.queryStrings(ctx, "SELECT org FROM weir_orgs WHERE state = 'member' ORDER BY 1")
	if err != nil {
		return nil, err
	}
	out := make([]proposal, len(rows))
	for i, r := range rows {
		p := proposal{By: r[1], Statement: r[2], State: r[3], Code: r[4], Ends: r[8] + " UTC"}
		for j, to := range map[int]*int64{0: &p.ID, 5: &p.Yes, 6: &p.No, 7: &p.Needed} {
			*to, _ = strconv.ParseInt(r[j], 10, 64)
		}
		voted := map[string]bool{}
		for _, w := range votes {
			if w[0] != r[0] {
				continue
			}
			voted[w[1]] = true
			if w[2] == "t" || w[2] == "true" {
				p.For = append(p.For, w[1])
			} else {
				p.Against = append(p.Against, w[1])
			}
		}
		for _, o := range orgs {
			if !voted[o[0]] {
				p.NotVoted = append(p.NotVoted, o[0])
			}
		}
		p.Digest = (&members.Script{Text: p.Statement}).Digest()
		out[i] = p
	}
	return out, v.addScripts(ctx, condition, out)
}

// addScripts completes those of the proposals that are scripts.
func (v *orgAdmin) addScripts(ctx context.Context, condition string, list []proposal) error {
	rows, err := v.queryStrings(ctx, "SELECT id, role, script, to_json(parties), to_json(missing), "+
		"(extract(epoch FROM run_at) * 1000000)::bigint FROM weir_proposals "+
		"JOIN weir_scripts ON proposal = id WHERE "+condition)
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "42P01" {
		return nil // before protocol version 4
	}
	for _, r := range rows {
		i := slices.IndexFunc(list, func(p proposal) bool { return strconv.FormatInt(p.ID, 10) == r[0] })
		if i < 0 {
			continue // it is newer than the list
		}
		p, sc := &list[i], members.Script{Role: r[1], Text: r[2]}
		if err := errors.Join(json.Unmarshal([]byte(r[3]), &sc.Parties),
			json.Unmarshal([]byte(r[4]), &p.NotVoted)); err != nil {
			return fmt.Errorf("proposal %d: %w", p.ID, err)
		}
		if sc.At, _ = strconv.ParseInt(r[5], 10, 64); sc.At != 0 {
			p.RunAt = time.UnixMicro(sc.At).UTC().Format(time.RFC3339Nano)
		}
		p.Role, p.Statement, p.Parties, p.Digest = sc.Role, sc.Text, sc.Parties, sc.Digest()
		if p.State == members.Open || p.State == members.Approved {
			v.addUses(ctx, p)
		}
	}
	return err
}

// addUses asks the node which objects the names of a script refer to.
func (v *orgAdmin) addUses(ctx context.Context, p *proposal) {
	found, err := v.client.Preview(ctx, api.PreviewRequest{Proposal: p.ID, UsesOnly: true})
	if err != nil {
		p.UsesError = err.Error()
		return
	}
	p.Uses = found.Uses
}

// print prints a proposal as text.
func (v *orgAdmin) print(p *proposal) {
	state := p.State
	switch {
	case p.State == "open" && p.Role != "":
		state = "open until " + p.Ends
	case p.State == "open":
		state = fmt.Sprintf("open until %s, %d of %s", p.Ends, p.Yes,
			plural(p.Needed, "required vote", "required votes"))
	case p.State == "approved" && p.Code != "":
		state = fmt.Sprintf("due since %s: its last attempt failed with %s, which weir preview "+
			"--proposal %d explains", p.Ends, p.Code, p.ID)
	case p.State == members.Lapsed:
		state += fmt.Sprintf(": weir preview --proposal %d says why", p.ID)
	case p.Code != "":
		state += ": its statement was refused with " + p.Code
	}
	fmt.Fprintf(v.sh.out, "proposal %d by %s, %s\n", p.ID, term.Printable(p.By), term.Printable(state))
	if p.Role != "" {
		v.printScript(p)
		return
	}
	fmt.Fprintf(v.sh.out, "  %s\n", strings.ReplaceAll(term.Printable(p.Statement), "\n", "\n  "))
	fmt.Fprintf(v.sh.out, "  for: %s; against: %s", printableList(p.For), printableList(p.Against))
	if p.State == "open" {
		fmt.Fprintf(v.sh.out, "; not voted: %s", printableList(p.NotVoted))
	}
	fmt.Fprintln(v.sh.out)
}

// printScript prints what follows the heading of a script. Its lines are marked, so that none can
// pass for those around it.
func (v *orgAdmin) printScript(p *proposal) {
	for line := range strings.SplitSeq(strings.TrimRight(p.Statement, "\n"), "\n") {
		line = strings.TrimSuffix(line, "\r")
		rest := strings.TrimLeft(line, "\t") // other tabs are escaped, like all control characters
		fmt.Fprintf(v.sh.out, "  | %s%s\n", line[:len(line)-len(rest)], term.Exact(rest))
		if strings.ContainsFunc(rest, func(r rune) bool { return r > unicode.MaxASCII }) {
			fmt.Fprintf(v.sh.out, "  in ASCII: %+q\n", rest) // a letter can look like another
		}
	}
	if printUses(v.sh.out, "  ", p.Uses); p.UsesError != "" {
		fmt.Fprintf(v.sh.out, "  the node does not list what it uses: %s\n", term.Printable(p.UsesError))
	}
	when := "once it is approved"
	if p.RunAt != "" {
		when = "at " + p.RunAt
	}
	if first, _ := time.Parse(time.RFC3339Nano, p.RunAt); p.State == "approved" &&
		p.Ends > first.Format("2006-01-02 15:04 MST") {
		when += ", and next at " + p.Ends
	}
	fmt.Fprintf(v.sh.out, "  runs as %s, %s\n", term.Printable(p.Role), when)
	fmt.Fprintf(v.sh.out, "  needs the approval of, and can change what belongs to: %s\n",
		printableList(p.Parties))
	fmt.Fprintf(v.sh.out, "  for: %s; against: %s", printableList(p.For), printableList(p.Against))
	if p.State == "open" {
		fmt.Fprintf(v.sh.out, "; waiting for: %s", printableList(p.NotVoted))
	}
	fmt.Fprintf(v.sh.out, "\n  digest %s\n", p.Digest)
}

func printableList(names []string) string {
	if len(names) == 0 {
		return "nobody"
	}
	slices.Sort(names)
	return term.Printable(strings.Join(names, ", "))
}
