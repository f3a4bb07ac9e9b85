package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/apptest"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

func testCommand(sh *shell) *cobra.Command {
	var pattern string
	cmd := &cobra.Command{
		Use:   "test DIR",
		Short: "Run an application's tests, without a network",
		Long: "Installs the definitions in the *.sql files below DIR in a private network in memory,\n" +
			"and runs the tests in DIR/tests, each on fresh state. A test is SQL with directives in\n" +
			"comments:\n\n" +
			"  -- test: an hour is billed once it has ended\n" +
			"  -- at: 2026-03-01 08:30Z\n" +
			"  -- as: meters\n" +
			"  INSERT INTO reading VALUES ('m1', 5, now());\n" +
			"  -- advance: 1 hour\n" +
			"  SELECT meter, kwh FROM hourly;\n" +
			"  -- expect:\n" +
			"  -- m1 | 5\n" +
			"  DELETE FROM tariff;\n" +
			"  -- error: 42501\n\n" +
			"DIR/tests/databases.sql can create private databases; -- connect: NAME switches.\n" +
			"The exit status is 1 if a test fails.",
		Example: "  weir test app\n  weir test app --run \"billed|tests/refunds\" --output json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			only, err := regexp.Compile(pattern)
			if err != nil {
				return usagef("--run: %v", err)
			}
			return runTests(sh, cmd, args[0], only)
		},
	}
	cmd.Flags().StringVar(&pattern, "run", "",
		"run only the tests whose name or file matches this regular expression")
	return cmd
}

func runTests(sh *shell, cmd *cobra.Command, dir string, only *regexp.Regexp) error {
	report := struct {
		Passed int              `json:"passed"`
		Failed int              `json:"failed"`
		Tests  []apptest.Result `json:"tests"`
		Error  *apptest.Failure `json:"error,omitempty"` // in a file, so that no test has run
	}{Tests: []apptest.Result{}}
	var shown *apptest.Failure // the tests of a file share the failure of its set-up
	err := apptest.Run(cmd.Context(), dir, only, func(r apptest.Result) {
		if report.Tests = append(report.Tests, r); r.Failure == nil {
			report.Passed++
			return
		}
		if report.Failed++; sh.json() {
			return
		}
		fmt.Fprintf(sh.out, "FAIL %s\n", term.Printable(r.Name))
		if r.Failure != shown {
			printFailure(sh, r.Failure, "    ")
		}
		shown = r.Failure
	})
	if report.Error, _ = errors.AsType[*apptest.Failure](err); err != nil && report.Error == nil {
		return err
	}
	if report.Failed > 0 {
		err = errors.New("tests have failed")
	}
	printed := sh.print(report, func() {
		if report.Error != nil {
			printFailure(sh, report.Error, "")
			fmt.Fprintln(sh.out, "no test was run")
			return
		}
		fmt.Fprintf(sh.out, "%d passed, %d failed\n", report.Passed, report.Failed)
	})
	if err != nil && printed == nil {
		return cli.Silent(err)
	}
	return printed
}

func printFailure(sh *shell, f *apptest.Failure, indent string) {
	for line := range strings.SplitSeq(f.Error(), "\n") {
		fmt.Fprintln(sh.out, indent+term.Printable(line))
	}
}
