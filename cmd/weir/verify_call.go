package main

import (
	"fmt"
	"strings"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify/comet"
	"weir/cmd/internal/sqlshell"
	"weir/internal/term"
)

// verifyCall verifies the proof of a call, and prints its outcome.
func verifyCall(sh *shell, name string, file []byte, o verdict.Options, f *verifyFlags) error {
	if f.against != "" || f.witness.Policy != nil || len(f.models) > 0 || !f.rules.Empty() {
		return usagef("%s proves a call, to which only --trust, --database and --max-age apply",
			name)
	}
	c, err := verdict.VerifyCall(file, o)
	if err == nil && f.remember {
		g, _ := comet.ParseGenesis(o.Genesis) // nil if the trust root is a header
		err = remember(sh, g, c.Header)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return sh.print(c, func() {
		fmt.Fprintf(sh.out, "%s\n\nsigned for role %s by key %s\n", term.Exact(c.SQL),
			term.Printable(c.Role), c.Signer)
		if c.Subject != "" {
			fmt.Fprintf(sh.out, "for the customer %s\n", term.Printable(c.Subject))
		}
		if c.SearchPath != nil {
			fmt.Fprintf(sh.out, "search path: %s\n", term.Printable(strings.Join(c.SearchPath, ", ")))
		}
		if o := &c.Outcome; o.Code != 0 {
			fmt.Fprintf(sh.out, "REJECTED in block %d with SQLSTATE %s\n", o.Height, o.SQLState)
		} else if fmt.Fprintf(sh.out, "applied in block %d\n", o.Height); o.Columns != nil {
			sqlshell.PrintResult(sh.out, &api.Result{Columns: o.Columns, Rows: o.Rows, Height: o.Height})
		}
		printReliedOn(sh, c.ReliedOn)
	})
}

func printReliedOn(sh *shell, assumptions []string) {
	fmt.Fprintln(sh.out, "\nproven, relying on:")
	for _, s := range assumptions {
		fmt.Fprintf(sh.out, "  - %s\n", term.Printable(s))
	}
}
