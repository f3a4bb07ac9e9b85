package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/project"
	"weir/internal/term"
)

// applicationFlags say which application a command compares with which network.
type applicationFlags struct {
	nodes, schemas []string
	role           string
}

func (f *applicationFlags) add(sh *shell, cmd *cobra.Command) {
	sh.nodeFlag(cmd, &f.nodes)
	cmd.Flags().StringSliceVar(&f.schemas, "schema", nil,
		"only these schemas (default: all in which the folder defines anything)")
	cmd.Flags().StringVar(&f.role, "role", "",
		"role that makes the change (default: that of the token, else the node's organisation)")
}

func (f *applicationFlags) read(dir string) (api.Application, error) {
	a := api.Application{Schemas: f.schemas, Role: f.role}
	files, err := project.Read(dir)
	for _, file := range files {
		if source := api.SourceFile(file); file.Path == project.RenamesFile {
			a.Renames = &source
		} else {
			a.Files = append(a.Files, source)
		}
	}
	if err == nil && a.Files == nil {
		err = usagef("%s has no *.sql file with definitions: weir pull writes them", dir)
	}
	return a, err
}

// differs is the error of weir plan if the network is not equal to the folder.
type differs struct{ error }

// ExitCode tells a difference from a failure and from misuse.
func (differs) ExitCode() int { return 3 }

func planCommand(sh *shell) *cobra.Command {
	var f applicationFlags
	var out string
	cmd := &cobra.Command{
		Use:   "plan DIR",
		Short: "Show the statements that would make the network equal to a folder of SQL",
		Long: "Compares the definitions in DIR with the network's, and changes nothing. It shows\n" +
			"what each statement rebuilds or loses, which views, links and feeds are affected, and who\n" +
			"must approve. State renames in DIR/renames.sql.\n" +
			"The exit status is 0 if there is no difference, and 3 if there is one.",
		Example: "  weir plan app\n  weir plan app --out plan.json\n  weir plan app --output json\n" +
			"  weir plan app --database \"roaming_*\"",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			a, err := f.read(args[0])
			if err != nil {
				return err
			}
			if sh.databasePattern != "" {
				return sh.planEach(cmd.Context(), f.nodes, a, out)
			}
			p, err := sh.plan(cmd.Context(), f.nodes, a)
			if err == nil {
				err = savePlan(out, p)
			}
			if err != nil {
				return err
			}
			if err := sh.print(p, func() { printPlan(sh.out, p) }); err != nil || settled(p) {
				return err
			}
			return cli.Silent(differs{errors.New("the network differs from the folder")})
		},
	}
	f.add(sh, cmd)
	acceptPattern(cmd)
	cmd.Flags().StringVarP(&out, "out", "o", "", "file to write the plan to, for weir apply --plan")
	return cmd
}

func (sh *shell) plan(ctx context.Context, nodes []string, a api.Application) (*api.Plan, error) {
	c, err := sh.connect(nodes...)
	if err != nil {
		return nil, cli.Usage(err)
	}
	defer c.Close()
	if a, err = withMembers(ctx, c, a); err != nil {
		return nil, err
	}
	return c.Plan(ctx, a)
}

func (sh *shell) planEach(
	ctx context.Context, nodes []string, a api.Application, out string,
) error {
	r, err := sh.eachDatabase(ctx, nodes, func(o *databaseOutcome, urls []string) error {
		p, err := sh.plan(ctx, urls, a)
		if err != nil {
			return err
		}
		if o.Plan = p; !sh.json() {
			printPlan(sh.out, p)
		}
		return nil
	})
	if err == nil {
		err = savePlan(out, r)
	}
	if err != nil {
		return err
	}
	return sh.printReport(r)
}

// savePlan writes the file of --out, if there is one.
func savePlan(file string, plan any) error {
	if file == "" {
		return nil
	}
	text, _ := json.MarshalIndent(plan, "", "  ") // it has only strings and numbers
	return os.WriteFile(file, append(text, '\n'), 0o644)
}

func settled(p *api.Plan) bool { return len(p.Statements)+len(p.Unsettled) == 0 }

// printLines prints text that users have written, with a prefix on each of its lines.
func printLines(w io.Writer, prefix, text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintln(w, prefix+term.Printable(strings.TrimSuffix(line, "\n")))
	}
}

func printPublic(w io.Writer, list []api.PublicAccess) {
	for _, a := range list {
		text := "read " + a.Name
		switch {
		case a.Definer:
			text = "call " + a.Name + ", with the privileges of its owner"
		case a.Privilege == "EXECUTE":
			text = "call " + a.Name
		case a.Columns != nil:
			text += " (" + strings.Join(a.Columns, ", ") + ")"
		}
		fmt.Fprintln(w, "-- PUBLIC can "+term.Printable(text))
	}
}

// printPlan prints a plan as SQL, with everything else in comments.
func printPlan(w io.Writer, p *api.Plan) {
	comment := func(format string, args ...any) {
		fmt.Fprintln(w, "-- "+term.Printable(fmt.Sprintf(format, args...)))
	}
	for _, name := range p.Unsettled {
		comment("%s still has its former query: weir_views.next says why", name)
	}
	if len(p.Statements) == 0 {
		printPublic(w, p.Public)
		comment("no difference in %s at height %d", strings.Join(p.Schemas, ", "), p.Height)
		return
	}
	var rows int64
	for i, s := range p.Statements {
		if s.Deferred && (i == 0 || !p.Statements[i-1].Deferred) {
			comment("The rest must wait for another transaction, and has not been tried:")
		}
		printLines(w, "", s.SQL+";")
		for _, r := range s.Rebuilds {
			comment("  builds or checks %s, from about %s", r.Name, cli.Count(r.Rows, "row"))
			rows += r.Rows
		}
		if s.Loses != "" {
			comment("  LOSES %s", s.Loses)
		}
	}
	fmt.Fprintln(w)
	printPublic(w, p.Public)
	for _, l := range p.Cancels {
		comment("%s", describeLapse(l))
	}
	comment("%s at height %d; about %s to read, in %s", cli.Count(len(p.Statements), "statement"),
		p.Height, cli.Count(rows, "row"), cli.Count(p.Blocks, "block"))
	for _, a := range p.Affected {
		if a.Kind == "feed" {
			comment("changefeeds, sinks, exports and links that read %s: %s", a.Name, a.Effect)
		} else {
			comment("%s %s of %s: %s", a.Kind, a.Name, a.Owner, a.Effect)
		}
	}
	if len(p.Approvals) == 0 {
		comment("%s can apply it alone", p.Role)
	}
	for _, a := range p.Approvals {
		if a.Members == nil {
			comment("needs the approval of %s", a.Party)
		} else {
			comment("needs the approval of %s: %d of %s", a.Party, a.Needed, strings.Join(a.Members, ", "))
		}
	}
}
