package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/term"
	"weir/stream/sql/parse"
)

// sign runs a statement as a transaction of its own, signed with the key of the home. The
// statements of a statement set are collected, and signed together at its END.
func (r *Runner) sign(ctx context.Context, verb, statement string) error {
	// Translating here serves every protocol version, and keeps a connector's password off the chain.
	text, notices, err := parse.Translate(statement)
	if e, ok := errors.AsType[*parse.Error](err); ok {
		return &api.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
	}
	for _, n := range notices {
		r.notice(strings.TrimSpace(n.Message + ". " + n.Hint))
	}
	for _, one := range Split(text) {
		raw := &parse.Raw{} // the node reports syntax errors: it may know a newer syntax
		if raws, err := parse.Classify(one); err == nil {
			raw = &raws[0]
		}
		if err := r.checkContinuous(ctx, raw); err != nil {
			return err
		}
		switch {
		case raw.Clauses.StatementSet && r.set == nil:
			r.set = []string{}
		case r.set == nil:
			return r.submit(ctx, verb, []string{one})
		case firstKeyword(one) == "END":
			set := r.set
			if r.set = nil; len(set) > 0 {
				return r.submit(ctx, "STATEMENT SET", set)
			}
		default:
			r.set = append(r.set, one)
		}
	}
	return nil
}

// checkContinuous does for a signed INSERT what a session does: it warns if the INSERT reads a
// stream, which in Flink would keep running, and refuses it within a statement set.
func (r *Runner) checkContinuous(ctx context.Context, raw *parse.Raw) error {
	for _, n := range raw.InsertReads() {
		name := strings.TrimPrefix(n.Schema+"."+n.Name, ".")
		input, err := r.client.Relation(ctx, name)
		switch {
		case r.set != nil && (err != nil || input.Kind != "table"):
			return &api.Error{
				SQLState: "0A000", Hint: "Use CREATE MATERIALIZED VIEW ... AS with the query.",
				Message: fmt.Sprintf("a statement set cannot keep inserting the rows of %q", name),
			}
		case err == nil && input.Kind != "table":
			r.notice(fmt.Sprintf("INSERT reads %q once: to follow its new rows, use "+
				"CREATE MATERIALIZED VIEW", name))
			return nil
		}
	}
	return nil
}

func (r *Runner) notice(text string) { fmt.Fprintln(r.Shell.Err, "NOTICE: "+text) }

// submit signs statements as one transaction, and prints its block.
func (r *Runner) submit(ctx context.Context, verb string, statements []string) error {
	if r.signer == nil {
		key, err := r.LoadKey(r.Key)
		if err != nil {
			return err
		}
		if r.signer, err = r.client.NewSigner(ctx, key, r.Role); err != nil {
			return err
		}
		r.signer.SetCallWork(tx.UndeclaredWork) // it fits the blocks of any network
	}
	if r.signer.SupportsCalls() && slices.Contains([]string{"CALL", "DO", "SELECT"}, verb) {
		// A visitor's transaction needs a stamp, which only ExecAll computes.
		err := r.call(ctx, verb, statements[0])
		if e, ok := errors.AsType[*api.Error](err); !ok || e.Code != tx.CodeStamp {
			return err
		}
	}
	done, err := r.signer.ExecAll(ctx, statements)
	if err != nil {
		return err
	}
	r.printRaised(done.Notices)
	return r.Shell.Print(done, func() { r.printCommit(verb, done.Height) })
}

// call signs a statement that may return rows, and prints them.
func (r *Runner) call(ctx context.Context, verb, statement string) error {
	o, err := r.signer.ExecOutcome(ctx, statement)
	if o != nil {
		r.printRaised(o.Notices)
	}
	if err != nil {
		return err
	}
	return r.Shell.Print(o, func() {
		if o.Columns != nil {
			printRows(r.Shell.Out, o.Columns, o.Rows)
		}
		r.printCommit(verb, o.Height)
	})
}

func (r *Runner) printCommit(verb string, height int64) {
	fmt.Fprintf(r.Shell.Out, "%s: committed in block %d\n", verb, height)
}

// printRaised prints the notices that routines and triggers have raised.
func (r *Runner) printRaised(notices []api.Notice) {
	for _, n := range notices {
		if n.Severity != "" {
			fmt.Fprintln(r.Shell.Err, term.Printable(n.Severity+": "+n.Message))
		}
	}
}
