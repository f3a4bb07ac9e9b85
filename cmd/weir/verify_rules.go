package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/internal/term"
)

// demandFlags are the flags that demand certain definitions behind an answer.
type demandFlags struct{ verify.Demand }

func (f *demandFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.Hashes, "rules", nil,
		"refuse an answer unless its definitions have this `hash`; repeat it to accept several")
	cmd.Flags().StringArrayVar(&f.ApprovedBy, "approved-by", nil,
		"refuse an answer unless this `organisation` owns or has approved its definitions")
}

// printRules says who controls the definitions behind an answer. If a query only reads the rows of
// single parties, the list of its objects has said that already.
func printRules(sh *shell, rules *verdict.Rules) {
	if rules == nil || !slices.ContainsFunc(rules.Objects, func(r verdict.Rule) bool {
		return r.Formula || len(r.Proposals) > 0
	}) {
		return
	}
	fmt.Fprintf(sh.out, "\nrules %s:\n", rules.Hash)
	for _, r := range rules.Objects {
		fmt.Fprintf(sh.out, "  - %s\n", r.Text)
	}
	for _, s := range rules.Summary {
		fmt.Fprintln(sh.out, s)
	}
}

func printDefinitions(sh *shell, rules *verdict.Rules) {
	if rules == nil {
		fmt.Fprintln(sh.out, "\nThe file has no definitions to show: that needs protocol version 4.")
		return
	}
	for _, r := range rules.Objects {
		fmt.Fprintf(sh.out, "\n-- %s\n%s;\n", r.Object, term.Exact(r.SQL))
		for _, f := range r.Earlier {
			fmt.Fprintf(sh.out, "-- its earlier formula of height %d, approved by %s\n%s;\n", f.Height,
				cmp.Or(strings.Join(f.Approvers, ", "), "nobody"), term.Exact(f.SQL))
		}
	}
}
