package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/upgrade"
	"weir/internal/term"
	"weir/node/setup"
	"weir/protocol"
	"weir/testnet"
)

// upgradeFlags are the flags of weir upgrade.
type upgradeFlags struct {
	protocol               uint32
	dryRun, yes, keepViews bool
	owners                 string
	governRole, governKey  string
}

// upgraded is the output of weir upgrade.
type upgraded struct {
	*upgrade.Plan
	DryRun bool `json:"dry_run"`
	// Replaced are the views that the run has replaced. Outdated are the views and functions that
	// remain; a dry run would replace those without an obstacle.
	Replaced []string             `json:"replaced"`
	Outdated []api.OutdatedObject `json:"outdated"`
	// Closed are the objects that lose readers in the upgrade.
	Closed []api.ClosedObject `json:"closed,omitempty"`
	// Incomplete are the views with failed rows, on which the upgrade sets on_error = 'warn'.
	Incomplete []string `json:"incomplete,omitempty"`
	// Unlinked are the tables whose foreign keys to joint tables the upgrade drops.
	Unlinked []string `json:"unlinked,omitempty"`
}

func upgradeCommand(sh *shell) *cobra.Command {
	var f upgradeFlags
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "upgrade",
		Short: "Take the network to the newest protocol version",
		Long: "Shows what will change, asks for confirmation, and upgrades the network step by step.\n" +
			"Install this release on all nodes first. Each organisation runs the command with its\n" +
			"admin key, and leaves it running: the first proposes, and the others approve.\n" +
			"It then replaces your views whose results a correction changes, if that loses nothing,\n" +
			"and prints the statements for the others. After an interruption, run it again.\n" +
			"Version 1 has no votes, so the holder of a role with GOVERN starts the command first.",
		Example: "  weir upgrade --dry-run\n" +
			"  weir upgrade --home /srv/alpha --key /media/safe/admin.json\n" +
			"  weir upgrade --owners owners.csv",
		Args: cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error { return f.run(ctx, v) })
	set := cmd.Flags()
	set.Uint32Var(&f.protocol, "protocol", 0, "version to reach (0: the newest frozen version)")
	set.BoolVar(&f.dryRun, "dry-run", false, "only show what would change")
	set.BoolVar(&f.yes, "yes", false, "do not ask for confirmation")
	set.BoolVar(&f.keepViews, "keep-views", false, "replace no view, and print all statements")
	set.StringVar(&f.owners, "owners", "",
		"CSV `file` with the columns validator, organisation and admin_key")
	set.StringVar(&f.governRole, "govern-role", setup.OwnerRole, "`role` that has GOVERN")
	set.StringVar(&f.governKey, "govern-key", setup.OwnerKey,
		"`key` of that role: its name in the home, or its file")
	cli.Heading(cmd, "From version 1", "owners", "govern-role", "govern-key")
	return cmd
}

func (f *upgradeFlags) run(ctx context.Context, v *orgAdmin) error {
	sh := v.sh
	u, err := f.upgrader(v)
	if err != nil {
		return err
	}
	res := upgraded{DryRun: f.dryRun, Replaced: []string{}}
	if res.Plan, err = u.Plan(ctx); err != nil {
		return err
	}
	if err := checkNoDowngrade(res.From, f.protocol); err != nil {
		return err
	}
	list, err := u.Outdated(ctx, res.Plan)
	if err != nil {
		return err
	}
	res.Outdated, res.Closed, res.Incomplete = list.Objects, list.Closed, list.Incomplete
	res.Unlinked = list.Unlinked
	replaces := !f.keepViews && slices.ContainsFunc(res.Outdated, replaceable)
	if len(res.Steps) > 0 {
		warnOfDraft(sh.err, res.To)
	}
	if f.dryRun && (replaces || len(res.Steps) > 0) {
		return sh.print(res, func() { res.printPlan(sh.out, f.keepViews) })
	}
	if replaces || len(res.Steps) > 0 {
		res.printPlan(sh.err, f.keepViews)
		if err := f.confirm(sh); err != nil {
			return err
		}
	}
	if err := u.Run(ctx, res.Plan); err != nil {
		return err
	}
	if err := f.finishViews(ctx, u, &res); err != nil {
		return err
	}
	return sh.print(res, func() { res.printOutcome(sh.out) })
}

// upgrader checks the flags, and connects to the node.
func (f *upgradeFlags) upgrader(v *orgAdmin) (_ *upgrade.Upgrader, err error) {
	if err := checkProtocol(f.protocol); err != nil {
		return nil, err
	}
	u := &upgrade.Upgrader{
		Target: cmp.Or(f.protocol, protocol.Stable), Organisation: v.organisation,
		AdminKey: v.loadKey, GovernRole: f.governRole,
		GovernKey: func() (*client.Key, error) { return v.sh.loadKey(f.governKey) },
		Progress:  func(line string) { v.sh.Logf("%s", term.Printable(line)) },
	}
	if f.owners != "" {
		text, err := readScript(f.owners)
		if err != nil {
			return nil, err
		}
		if u.Owners, err = upgrade.ParseOwners(text); err != nil {
			return nil, fmt.Errorf("%s: %w", f.owners, err)
		}
	}
	if home, err := v.sh.homeDir(); err == nil {
		net, err := testnet.Open(home)
		u.Local = err == nil && len(net.Nodes) > 1
	}
	err = v.connect()
	u.Client = v.client
	return u, err
}

func (f *upgradeFlags) confirm(sh *shell) error {
	if f.yes {
		return nil
	}
	agreed, err := sh.confirm("Continue?")
	if err == nil && !agreed {
		return errors.New("nothing was changed")
	}
	return err
}

// finishViews replaces the views if the flags allow that, and notes what remains.
func (f *upgradeFlags) finishViews(ctx context.Context, u *upgrade.Upgrader, res *upgraded) error {
	if f.dryRun || f.keepViews {
		list, err := u.Outdated(ctx, &upgrade.Plan{From: res.To, To: res.To})
		if err == nil {
			res.Outdated = list.Objects
		}
		return err
	}
	views, err := u.ReplaceViews(ctx)
	res.Replaced, res.Outdated = views.Replaced, views.Left
	return err
}

// confirm asks a question, and reports whether the answer is yes.
func (sh *shell) confirm(question string) (bool, error) {
	fmt.Fprintf(sh.err, "%s [y/N] ", question)
	answer, err := bufio.NewReader(sh.in).ReadString('\n')
	if err != nil && answer == "" {
		fmt.Fprintln(sh.err)
		return false, errors.New("no confirmation was given: use --yes in scripts")
	}
	answer = strings.ToLower(strings.TrimSpace(answer))
	return answer == "y" || answer == "yes", nil
}

func replaceable(o api.OutdatedObject) bool { return o.Obstacle == "" }

func (r *upgraded) printPlan(out io.Writer, keepViews bool) {
	fmt.Fprintf(out, "The network runs protocol version %d.\n", r.From)
	for _, s := range r.Steps {
		fmt.Fprintf(out, "\nVersion %d\n", s.Version)
		for _, note := range s.Notes {
			fmt.Fprintf(out, "  - %s\n", note)
		}
		for _, p := range s.Proposals {
			fmt.Fprintf(out, "  Proposal %d by %s is open, with the votes of %s: %s\n", p.ID,
				term.Printable(p.By), printableList(p.For), term.Printable(p.Statement))
		}
		if s.Height != 0 {
			fmt.Fprintf(out, "  A vote has scheduled it for block %d.\n", s.Height)
		}
	}
	if len(r.Owners) > 0 {
		fmt.Fprintln(out, "\nVersion 2 needs no vote, and a node without this release may stop there. "+
			"The validators will belong to:")
		for _, o := range r.Owners {
			fmt.Fprintf(out, "  %s  %s, with admin key %s\n", o.Validator, term.Printable(o.Organisation),
				o.AdminKey)
		}
	}
	if len(r.Voters) == 1 {
		fmt.Fprintf(out, "\nThe vote of %s decides. An upgrade cannot be undone.\n",
			printableList(r.Voters))
	} else if len(r.Voters) > 1 {
		fmt.Fprintf(out, "\nThese organisations vote, each by running weir upgrade: %s.\nMore than two "+
			"thirds of the votes must agree, or what great_pass says. An upgrade cannot be undone.\n",
			printableList(r.Voters))
	}
	if len(r.Outdated) > 0 {
		fmt.Fprintln(out, "\nCorrections can change the results of:")
	}
	for _, o := range r.Outdated {
		fate := "will be replaced, and computed again"
		if !replaceable(o) {
			fate = "stays, because " + o.Obstacle
		} else if keepViews {
			fate = "stays, because of --keep-views"
		}
		fmt.Fprintf(out, "  %s %s %s\n", o.Kind, term.Printable(o.Name), term.Printable(fate))
	}
	if len(r.Incomplete) > 0 {
		fmt.Fprintf(out, "\nThese views lack failed rows, and get on_error = 'warn' to stay readable. "+
			"Correct the rows\nin <view>_errors, and then RESET (on_error): %s\n",
			printableList(r.Incomplete))
	}
	if len(r.Unlinked) > 0 {
		fmt.Fprintf(out, "\nThese tables lose their foreign keys to joint tables. Check new rows with a "+
			"trigger instead: %s\n", printableList(r.Unlinked))
	}
	r.printClosed(out)
}

// printClosed lists who loses access to what, with the statements that would restore it.
func (r *upgraded) printClosed(out io.Writer) {
	if len(r.Closed) > 0 {
		fmt.Fprintln(out, "\nThese become private. To keep readers, their owners run the statements "+
			"below, without the\nroles that need no access. Those for models work only after the upgrade.")
	}
	for _, o := range r.Closed {
		losers := o.Roles
		if o.Anonymous {
			losers = append(slices.Clip(losers), "clients without a role")
		}
		fmt.Fprintf(out, "  %s of %s is closed to %s\n", term.Printable(o.Name), term.Printable(o.Owner),
			printableList(losers))
		if o.SQL != "" {
			fmt.Fprintf(out, "    %s;\n", term.Printable(o.SQL))
		}
	}
}

// printOutcome prints what remains as a script, with the reasons in comments.
func (r *upgraded) printOutcome(out io.Writer) {
	switch {
	case len(r.Steps) > 0:
		fmt.Fprintf(out, "The network now runs protocol version %d.\n", r.To)
	case len(r.Replaced) == 0:
		fmt.Fprintf(out, "The network runs protocol version %d: there is nothing to do.\n", r.To)
	}
	if len(r.Replaced) > 0 {
		fmt.Fprintf(out, "Replaced %s: %s\n", cli.Count(len(r.Replaced), "view"),
			term.Printable(strings.Join(r.Replaced, ", ")))
	}
	if len(r.Outdated) > 0 {
		fmt.Fprintln(out, "These keep the meaning of an earlier version until their owners replace them:")
	}
	for _, o := range r.Outdated {
		fmt.Fprintf(out, "\n-- %s\n", term.Printable(strings.TrimSuffix(o.Name+": "+o.Obstacle, ": ")))
		lines := strings.Split(o.SQL, "\n")
		if slices.ContainsFunc(lines, func(line string) bool { return term.Printable(line) != line }) {
			fmt.Fprintln(out, "-- Its statement has control characters: take it from --output json.")
		} else {
			fmt.Fprintln(out, o.SQL+";")
		}
	}
}
