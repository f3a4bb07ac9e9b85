package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"

	"weir/client/verdict"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/term"
	"weir/node"
	"weir/web/verify"
)

// trustedHeader is the form of --trust that names a header.
var trustedHeader = regexp.MustCompile(`^[0-9]+:[0-9a-fA-F]{64}$`)

// attackFile is where weir verify --against writes two headers that contradict each other.
const attackFile = "attack.weir"

// baseMemory is what weir verify needs beside the rows of a query.
const baseMemory = 256 << 20

// verifyFunc checks evidence. An error says why it proves nothing.
type verifyFunc func(evidence []byte, o verdict.Options) (*verdict.Verdict, error)

// verifyFlags are the flags of weir verify.
type verifyFlags struct {
	trust, against string
	models         []string
	signedBy       []string
	rules          demandFlags
	showSQL        bool
	maxAge         time.Duration
	maxMemoryMiB   uint32
	remember       bool
	allowAmbiguous bool
	page           bool
	export         verifyExportFlags
	witness        policyFlag
}

func verifyCommand(sh *shell) *cobra.Command {
	var f verifyFlags
	cmd := &cobra.Command{
		Use:   "verify FILE|DIR",
		Short: "Verify a proof file offline and print the answer that it proves",
		Long: "Verifies a proof file using only the genesis file or header that you trust, without\n" +
			"contacting any node. Exit status 0 means that the printed answer is proven to be correct\n" +
			"and complete. Exit status 1 means that the file proves nothing.\n" +
			"For the proof of a call, it prints whether a block has applied or rejected the call.\n" +
			"For a page of weir statement, it also checks that the page displays what is proven.\n" +
			"It records the newest header that it has seen of each network, and refuses a file that\n" +
			"conflicts with it.\n" +
			"With --against it compares two files, and writes " + attackFile + " if they conflict.\n" +
			"With --page it prints a web page that verifies proof files in any browser, without a\n" +
			"server or an installation of weir.\n" +
			"Given a directory or s3://BUCKET/PREFIX, it verifies an Iceberg table of weir export.",
		Example: "  weir verify atl.weir --trust genesis.json\n" +
			"  weir verify atl.weir --trust genesis.json --max-age 1h --output json\n" +
			"  weir verify atl.weir --trust genesis.json --against other.weir\n" +
			"  weir verify score.weir --trust genesis.json --model fraud.json\n" +
			"  weir verify bill.weir --trust genesis.json --approved-by provider --show-sql\n" +
			"  weir verify bill.weir --trust genesis.json --database roaming_ab\n" +
			"  weir verify lake/usage --trust genesis.json --part 3/100\n" +
			"  weir verify --page > verify.html",
		Args: func(cmd *cobra.Command, args []string) error {
			if f.page {
				return cobra.NoArgs(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.page {
				_, err := sh.out.Write(verify.Page(node.Version))
				return err
			}
			if f.witness.Policy != nil && (f.against != "" || f.export.selects(args[0])) {
				return usagef("--witness applies to a single proof file")
			}
			if f.export.selects(args[0]) {
				if !f.rules.Empty() {
					return usagef("--rules and --approved-by apply to proof files")
				}
				return verifyExport(cmd.Context(), sh, args[0], &f)
			}
			return verifyFile(cmd.Context(), sh, args[0], &f)
		},
	}
	f.register(cmd)
	cli.Heading(cmd, "Agreed rules", "rules", "approved-by", "show-sql")
	cli.Heading(cmd, "Private databases", "database", "signed-by")
	cli.Heading(cmd, "Iceberg exports", "part", "as-of", "moved")
	return cmd
}

func verifyFile(ctx context.Context, sh *shell, name string, f *verifyFlags) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	o.Database = sh.database
	if o.MaxMemory == 0 {
		return usagef("--max-memory must be at least 1 MiB")
	}
	file, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if verdict.IsCall(file) {
		return verifyCall(sh, name, file, o, f)
	}
	o.Watch = func(int64) error { return ctx.Err() }
	// Garbage would otherwise double the memory that the limit allows.
	before := debug.SetMemoryLimit(-1)
	debug.SetMemoryLimit(min(before, o.MaxMemory+o.MaxMemory/4+baseMemory))
	defer debug.SetMemoryLimit(before)
	v, err := verifyBytes(sh, name, file, o, f.witness)
	if err != nil {
		return err
	}
	if err := f.checkModels(v); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if f.against != "" {
		return compare(sh, name, f.against, o)
	}
	if f.remember && v.Header.Height > 0 {
		g, _ := comet.ParseGenesis(o.Genesis) // nil if the trust root is a header
		if err := remember(sh, g, v.StateHeader, v.Header); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return sh.print(v, func() {
		if v.Statement != nil {
			printStatement(sh, v.Statement, f.showSQL)
			printReliedOn(sh, v.ReliedOn)
		} else if printVerdict(sh, v); f.showSQL {
			printDefinitions(sh, v.Rules)
		}
	})
}

// remember compares a trust root and verified headers with those of earlier runs, and records them.
func remember(sh *shell, g *comet.Genesis, headers ...verdict.Header) error {
	err := checkSuccessor(g, sh.note)
	for _, h := range headers {
		if err == nil {
			err = checkSeenHeader(h, sh.note)
		}
	}
	return err
}

// note reports a problem that does not fail the command.
func (sh *shell) note(err error) { fmt.Fprintln(sh.err, "note:", err) }

func (f *verifyFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"genesis.json that you trust, or HEIGHT:HASH of a header")
	cli.DatabaseFlag(cmd, "`name` of the private database that the file must be from")
	cmd.Flags().StringSliceVar(&f.signedBy, "signed-by", nil,
		"members of the private database whose signatures you require, and take as enough")
	cmd.Flags().StringArrayVar(&f.models, "model", nil,
		"refuse the file unless the answer depends on exactly these models or modules: files or hashes")
	cmd.Flags().DurationVar(&f.maxAge, "max-age", 0, "refuse answers older than this (0: any age)")
	cmd.Flags().Uint32Var(&f.maxMemoryMiB, "max-memory", uint32(verdict.DefaultMemory>>20),
		"refuse a query whose rows take more memory than this, in `MiB`")
	cmd.Flags().StringVar(&f.against, "against", "",
		"another proof file to check for conflicts with this one")
	cmd.Flags().BoolVar(&f.remember, "remember", true,
		"record the newest header of each network, and refuse files that conflict with it")
	cmd.Flags().BoolVar(&f.allowAmbiguous, "allow-ambiguous", false,
		"accept a file of an earlier release whose prover may have chosen the answer")
	cmd.Flags().BoolVar(&f.page, "page", false,
		"print a web page that verifies proof files, instead of verifying one")
	f.rules.register(cmd)
	cmd.Flags().BoolVar(&f.showSQL, "show-sql", false, "print the definitions behind the answer")
	f.witness.register(cmd, "refuse the file unless the witnesses of this `policy` have cosigned it")
	f.export.register(cmd.Flags())
}

func (f *verifyFlags) options() (o verdict.Options, err error) {
	o = verdict.Options{MaxAge: f.maxAge, Now: time.Now(), MaxMemory: int64(f.maxMemoryMiB) << 20}
	o.Rules, o.ApprovedBy, o.AllowAmbiguous = f.rules.Hashes, f.rules.ApprovedBy, f.allowAmbiguous
	o.SignedBy = f.signedBy
	switch {
	case f.trust == "":
		err = usagef("--trust is required: the genesis file or the HEIGHT:HASH that you trust")
	case trustedHeader.MatchString(f.trust):
		o.Header = f.trust
	default:
		o.Genesis, err = os.ReadFile(f.trust)
	}
	return o, err
}

// verifyBytes verifies the contents of a file.
func verifyBytes(
	sh *shell, name string, evidence []byte, o verdict.Options, witness policyFlag,
) (*verdict.Verdict, error) {
	v, err := sh.parts.verify(evidence, o)
	if err == nil {
		err = witness.require(name, evidence, v)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return v, nil
}

// compared is what weir verify --against prints.
type compared struct {
	Contradict bool     `json:"contradict"`
	Heights    [2]int64 `json:"heights"` // of the two headers
	Attack     string   `json:"attack,omitempty"`
}

// compare says whether two files that are both proven can be true together.
func compare(sh *shell, a, b string, o verdict.Options) error {
	var files [2][]byte
	for i, name := range []string{a, b} {
		var err error
		if files[i], err = os.ReadFile(name); err != nil {
			return err
		}
	}
	if _, err := verifyBytes(sh, b, files[1], o, policyFlag{}); err != nil {
		return err
	}
	attack, heights, err := verdict.Compare(files[0], files[1], o)
	if err != nil {
		return err
	}
	if attack == nil {
		return sh.print(compared{}, func() {
			fmt.Fprintln(sh.out, "Both files are proven, and their headers do not contradict each other.")
		})
	}
	if err := os.WriteFile(attackFile, attack, 0o644); err != nil {
		return fmt.Errorf("write the contradicting headers: %w", err)
	}
	err = sh.print(compared{true, heights, attackFile}, func() {
		fmt.Fprintf(sh.out, "Both files verify under your trust root, but their headers %d and %d "+
			"contradict each other.\n"+
			"More than a third of the voting power has signed two histories.\n"+
			"%s contains both headers. Submit it with: weir report %s\n", heights[0], heights[1], attackFile,
			attackFile)
	})
	return errors.Join(err, errors.New("the files contradict each other"))
}

// printVerdict writes what was proven for people.
func printVerdict(sh *shell, v *verdict.Verdict) {
	for _, s := range v.Consistency {
		fmt.Fprintln(sh.out, term.Printable(s))
	}
	if v.Consistency == nil {
		fmt.Fprintf(sh.out, "%s\n\n", term.Exact(v.SQL))
		sqlshell.PrintResult(sh.out, &v.Answer)
		if at := v.StateHeader.Time; !at.IsZero() {
			fmt.Fprintf(sh.out, "signed at %s\n", at.Format(time.RFC3339))
		}
	}
	for _, o := range v.Objects {
		fmt.Fprintf(sh.out, "uses %s\n", o)
	}
	if a := v.Attested; a != nil && len(a.Policies) > 0 {
		fmt.Fprintf(sh.out, "the answer has %s:\n", a.Scope)
		for _, p := range a.Policies {
			fmt.Fprintf(sh.out, "  - %s\n", p)
		}
	}
	printRules(sh, v.Rules)
	if v.Lineage != nil {
		fmt.Fprintln(sh.out)
		printLineage(sh, v.Lineage)
	}
	printParts(sh, v.Parts, "", true)
	if v.Errors > 0 {
		fmt.Fprintf(sh.out, "%d rows that raised errors are in error relations, not in the answer\n",
			v.Errors)
	}
	for _, s := range v.Warnings {
		fmt.Fprintf(sh.out, "WARNING: %s\n", term.Printable(s))
	}
	for _, m := range v.Models {
		fmt.Fprintln(sh.out, term.Printable(m.String()))
	}
	for _, s := range v.Through {
		fmt.Fprintf(sh.out, "read through index %s\n", term.Printable(s))
	}
	for _, s := range v.CompleteFrom {
		fmt.Fprintf(sh.out, "complete from: %s\n", term.Printable(s))
	}
	printReliedOn(sh, v.ReliedOn)
}
