package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/internal/term"
)

// searchPathFlag is --search-path of the commands that fetch proofs.
type searchPathFlag struct{ list string }

func (f *searchPathFlag) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.list, "search-path", "",
		"`schemas` in which to look up names, as in SET search_path (default: the node's choice)")
}

// ask returns the question for a query, and the context in which to send it.
func (f searchPathFlag) ask(ctx context.Context, query string) (
	context.Context, verdict.Question, error,
) {
	q := verdict.Question{SQL: query, AllowStale: api.AllowsStale(ctx)}
	if f.list == "" {
		return ctx, q, nil
	}
	if err := q.SetSearchPath(f.list); err != nil {
		return ctx, q, usagef("--search-path: %v", err)
	}
	return api.WithSearchPath(ctx, api.SearchPath{List: f.list}), q, nil
}

// checkFetched checks that a proof file answers the question. The verdict is nil for a file of a
// newer format, which is left to a newer weir verify. Any other file that does not decode is
// refused: it may be another kind of proof, which weir verify would accept.
func checkFetched(
	ctx context.Context, sh *shell, file []byte, q verdict.Question,
) (*verdict.Verdict, error) {
	if _, err := verify.HeaderOf(file); refusal.CodeOf(err) == refusal.Version {
		sh.note(fmt.Errorf("the file has not been compared with the query: %w", err))
		return nil, nil
	}
	v, err := verdict.Inspect(file, verify.Options{
		Database: sh.database, AllowAlone: api.Alone(ctx),
		Watch: func(int64) error { return ctx.Err() },
	})
	if err != nil {
		return nil, err
	}
	if v.SelectsOwnRows(q.SQL, sh.tokens.subject) {
		q.SQL = v.SQL
		sh.note(fmt.Errorf("the node has selected the rows of one key; check that it is yours: %s",
			term.Exact(v.SQL)))
	}
	if q.Role == "" { // otherwise a key has signed, and the token does not matter
		q.Subject = sh.tokens.subject
	}
	if a := v.Attested; a != nil && q.Role+q.Subject == "" && len(a.Policies) > 0 {
		sh.note(fmt.Errorf("the answer has %s; check that this is you", a.Scope))
	}
	return v, checkAnswers(sh, v, q)
}

// checkAnswers is Question.Check, except that without --search-path the node may use the default
// path of an organisation. Nothing here proves which one is the caller's, so the user is told.
func checkAnswers(sh *shell, v *verdict.Verdict, q verdict.Question) error {
	path := v.SearchPath
	chosen := q.SearchPath == nil && len(path) == 2 && path[1] == "public"
	if chosen {
		q.SearchPath = path
	}
	if err := q.Check(v); err != nil {
		return err
	}
	if chosen && slices.ContainsFunc(v.Objects, func(o verdict.Object) bool {
		return strings.HasPrefix(o.Name, verify.QuoteName(path[0])+".")
	}) {
		sh.note(fmt.Errorf("the node has looked up names in the schema %s first: give --search-path "+
			"to decide that yourself", verify.QuoteName(path[0])))
	}
	return nil
}
