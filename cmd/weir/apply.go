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

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/sqlquote"
	"weir/internal/term"
)

// applier is a run of weir apply. It keeps no state of its own: after each transaction it plans
// again, which is also how another run continues an interrupted one.
type applier struct {
	applicationFlags
	admin     *orgAdmin
	saved     *api.Plan // of --plan, or nil
	allowLoss bool
	at        string
	result    applied
}

// applied is the output of weir apply.
type applied struct {
	Statements []string `json:"statements"` // that it has run
	Proposal   int64    `json:"proposal,omitempty"`
	Height     int64    `json:"height"`
}

func applyCommand(sh *shell) *cobra.Command {
	a := &applier{admin: &orgAdmin{sh: sh}, result: applied{Statements: []string{}}}
	var planFile string
	cmd := &cobra.Command{
		Use:   "apply DIR",
		Short: "Make the network equal to a folder of SQL, or propose that",
		Long: "Runs the statements that weir plan shows, and waits for the views. If they need the\n" +
			"approval of others, it opens a proposal instead. After an interruption, run it again.\n" +
			"To roll back, apply an earlier version of the folder.",
		Example: "  weir apply app\n  weir apply app --plan plan.json\n" +
			"  weir apply app --at 2027-02-01T00:00+01\n  weir apply app --database \"roaming_*\"",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			application, err := a.read(args[0])
			if err != nil {
				return err
			}
			if sh.databasePattern != "" {
				return a.runEach(cmd.Context(), application, planFile)
			}
			if a.saved, err = readPlan(planFile, func(p *api.Plan) bool { return p.To != "" }); err != nil {
				return err
			}
			if err := a.run(cmd.Context(), application); err != nil {
				return err
			}
			return sh.print(a.result, a.print)
		},
	}
	a.add(sh, cmd)
	acceptPattern(cmd)
	cmd.Flags().StringVar(&planFile, "plan", "",
		"`file` of weir plan --out: refuse if the folder or the network has changed since")
	cmd.Flags().BoolVar(&a.allowLoss, "allow-data-loss", false,
		"also run the statements that the plan marks with LOSES")
	cmd.Flags().StringVar(&a.admin.key, "key", "",
		"key to sign with (default: the node signs statements, and the admin key a proposal)")
	cmd.Flags().StringVar(&a.at, "at", "",
		"`time` at which a proposal runs; UTC unless it has an offset")
	return cmd
}

func readPlan[T any](file string, valid func(*T) bool) (*T, error) {
	if file == "" {
		return nil, nil
	}
	text, err := readScript(file) // PowerShell redirects output as UTF-16
	if err != nil {
		return nil, err
	}
	var p T
	if err := json.Unmarshal([]byte(text), &p); err != nil || !valid(&p) {
		return nil, usagef("%s is not a plan: weir plan --out writes one, with the same --database", file)
	}
	return &p, nil
}

// runEach runs a copy of a for each database that matches the pattern.
func (a *applier) runEach(ctx context.Context, application api.Application, planFile string) error {
	sh := a.admin.sh
	saved, err := readPlan(planFile, func(r *databaseReport) bool { return len(r.Databases) > 0 })
	if err != nil {
		return err
	}
	r, err := sh.eachDatabase(ctx, a.nodes, func(o *databaseOutcome, urls []string) error {
		one := *a
		one.nodes, one.admin = urls, &orgAdmin{sh: sh, key: a.admin.key}
		if saved != nil {
			if one.saved = saved.planOf(o.Database); one.saved == nil {
				return errors.New("the file has no plan for this database: run weir plan again")
			}
		}
		err := one.run(ctx, application)
		if err == nil || len(one.result.Statements) > 0 {
			o.Applied = &one.result
		}
		if err == nil && !sh.json() {
			one.print()
		}
		return err
	})
	if err != nil {
		return err
	}
	return sh.printReport(r)
}

func (a *applier) run(ctx context.Context, application api.Application) error {
	sh := a.admin.sh
	a.admin.nodes = a.nodes
	if err := a.admin.connect(); err != nil {
		return err
	}
	defer a.admin.client.Close()
	application, err := withMembers(ctx, a.admin.client, application)
	if err != nil {
		return err
	}
	var last *api.Plan
	for {
		p, err := a.admin.client.Plan(ctx, application)
		if err != nil {
			return err
		}
		if a.result.Height = p.Height; last == nil && sh.Output != cli.JSON {
			printPlan(sh.out, p)
		}
		if err := a.check(p, last); err != nil {
			return err
		}
		var now []string
		for _, s := range p.Statements {
			if !s.Deferred {
				now = append(now, s.SQL)
			}
		}
		if len(now) > 0 && len(p.Approvals) > 0 {
			return a.propose(ctx, p, now)
		}
		if settled(p) {
			return nil
		}
		suspended, err := a.admin.queryStrings(ctx,
			"SELECT schema || '.' || name FROM weir_views WHERE state = 'suspended'")
		if err == nil {
			err = a.execute(ctx, p, now)
		}
		if err == nil {
			err = a.await(ctx, p.Schemas, slices.Concat(suspended...))
		}
		if err != nil {
			return err
		}
		last = p
	}
}

// check refuses a plan that is stale or loses data. last is the previous one, or nil.
func (a *applier) check(p, last *api.Plan) error {
	const again = ": run weir plan again, and review it"
	switch {
	case len(p.Statements) == 0 && (a.saved == nil || p.To == a.saved.To):
		return nil
	case last != nil && p.From == last.From && len(last.Unsettled) == 0:
		return errors.New("the statements have left the network as it was")
	case a.saved == nil:
	case p.To != a.saved.To:
		return errors.New("the plan is stale, because the folder or what it reads has changed" + again)
	case last == nil && p.From != a.saved.From && !continues(p, a.saved):
		return errors.New("the plan is stale, because the network's definitions have changed" + again)
	}
	for _, s := range p.Statements {
		known := a.saved == nil || slices.ContainsFunc(a.saved.Statements,
			func(old api.PlannedStatement) bool { return old.Loses == s.Loses })
		switch {
		case s.Loses == "":
		case !known:
			return fmt.Errorf("the plan is stale, because it would now lose %s"+again, s.Loses)
		case !a.allowLoss:
			hint := ""
			if strings.Contains(s.SQL, "DROP ") {
				hint = "If it was renamed, state that in renames.sql. "
			}
			return fmt.Errorf("this would lose %s. %sTo accept the loss, add --allow-data-loss",
				s.Loses, hint)
		}
	}
	return nil
}

// continues reports whether p is what an interrupted run has left of a saved plan. The definitions
// are known only after its first transaction, so later ones must keep to its deferred objects.
func continues(p, saved *api.Plan) bool {
	if p.From == saved.Next {
		return true
	}
	return !slices.ContainsFunc(p.Statements, func(s api.PlannedStatement) bool {
		deferred := false
		for _, old := range saved.Statements {
			if !old.Deferred && old.SQL == s.SQL {
				return true
			}
			deferred = deferred || old.Deferred && old.Object == s.Object
		}
		return !deferred
	})
}

func (a *applier) execute(ctx context.Context, p *api.Plan, statements []string) error {
	if len(statements) == 0 {
		return nil
	}
	if a.at != "" {
		return usagef("--at schedules a proposal, but %s can apply this plan alone", p.Role)
	}
	sh := a.admin.sh
	r := sh.sqlRunner(sqlshell.Options{Nodes: a.nodes, Key: a.admin.key, Role: p.Role})
	defer r.Close()
	sh.Logf("running %s", cli.Count(len(statements), "statement"))
	if err := r.RunTransaction(ctx, statements); err != nil {
		return err
	}
	a.result.Statements = append(a.result.Statements, statements...)
	return nil
}

// pollViews is how often weir apply asks for the state of the views.
const pollViews = 200 * time.Millisecond

// await waits until the views of some schemas have their new queries and all their rows. It
// fails for a view that stops, unless that was suspended before.
func (a *applier) await(ctx context.Context, schemas, suspended []string) error {
	began, told := time.Now(), time.Time{}
	for {
		rows, err := a.admin.queryStrings(ctx, "SELECT schema, name, next, state, reason "+
			"FROM weir_views WHERE state <> 'live' OR next IS NOT NULL ORDER BY 1, 2")
		if err != nil {
			return err
		}
		var names []string
		for _, r := range rows {
			const remedy = ": see weir_views, and correct the folder or RESUME the view"
			switch name, next, state, reason := r[0]+"."+r[1], r[2], r[3], r[4]; {
			case !slices.Contains(schemas, r[0]):
			case strings.HasPrefix(next, "suspended"):
				return fmt.Errorf("the new query of %s is %s"+remedy, name, next)
			case state != "suspended" || next != "":
				names = append(names, name)
			case !slices.Contains(suspended, name):
				return fmt.Errorf("%s has been suspended (%s)"+remedy, name, reason)
			}
		}
		if len(names) == 0 {
			return nil
		}
		if time.Since(told) > 5*time.Second {
			told = time.Now()
			a.admin.sh.Logf("%s: backfilling %s", time.Since(began).Round(time.Second),
				term.Printable(strings.Join(names, ", ")))
		}
		select {
		case <-time.After(pollViews):
		case <-ctx.Done():
			return fmt.Errorf("the backfills continue, and weir apply waits for them again: %w", ctx.Err())
		}
	}
}

// propose opens a proposal for the statements, unless the same one is open.
func (a *applier) propose(ctx context.Context, p *api.Plan, statements []string) error {
	script := strings.Join(statements, ";\n") + ";\n"
	find := func(states string) error {
		rows, err := a.admin.queryStrings(ctx, "SELECT max(id) FROM weir_proposals p "+
			"JOIN weir_scripts s ON s.proposal = p.id WHERE s.role = "+sqlquote.Literal(p.Role)+
			" AND s.script = "+sqlquote.Literal(script)+" AND p.state IN ("+states+")")
		if err == nil {
			a.result.Proposal, _ = strconv.ParseInt(rows[0][0], 10, 64) // NULL: there is none
		}
		return err
	}
	if err := find("'open', 'approved'"); err != nil || a.result.Proposal != 0 {
		return err
	}
	if a.role != p.Role {
		a.admin.org = a.role // the admin key's organisation, or the sub-role of --key
	}
	_, err := a.admin.run(ctx, "CALL propose("+sqlquote.Literal(script)+namedArgument("role", p.Role)+
		namedArgument("at", a.at)+")")
	if err != nil {
		return err
	}
	if len(statements) < len(p.Statements) {
		a.admin.sh.Logf("once the proposal has run, run weir apply again for the rest of the plan")
	}
	return find("'open', 'approved', 'passed'")
}

func (a *applier) print() {
	what, flag := "network", ""
	if name := a.admin.client.Database(); name != "" {
		what, flag = "database", " --database "+name
	}
	switch out, r := a.admin.sh.out, a.result; {
	case r.Proposal != 0:
		fmt.Fprintf(out, "proposal %[1]d has these statements. Each member can run:\n"+
			"  weir preview --proposal %[1]d%[2]s\n  weir vote yes %[1]d%[2]s\n", r.Proposal, flag)
	case len(r.Statements) > 0:
		fmt.Fprintf(out, "applied %s; the %s is equal to the folder at height %d\n",
			cli.Count(len(r.Statements), "statement"), what, r.Height)
	}
}
