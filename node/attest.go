package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"weir/app"
	"weir/app/outcome"
	"weir/app/tx"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/evidence"
	"weir/node/private"
	"weir/node/session"
	"weir/node/submit"
	"weir/node/writepath"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// readsOnlyPublic reports whether everybody may read all that the self-contained proof of a query
// would contain.
func readsOnlyPublic(ctx context.Context, q *session.Query) bool {
	at, anonymous := q.State.(*state), context.Background()
	// Such a proof has whole models, which even their callers may have no right to hand on.
	hasModels := len(plan.Blobs(q.Plan)) > 0 && at.Rules().Supports(feature.Attestations) &&
		authn.Role(ctx) != ""
	return !hasModels && !q.Role && q.Restricted == "" &&
		authn.MayRead(anonymous, at, q.Plan) == nil && authn.MayProve(anonymous, at, q.Plan) == nil
}

// checkFailedRows refuses a self-contained proof that would disclose the failed rows of other
// groups, unless they are public, or the caller may read them and has asked for them.
func checkFailedRows(ctx context.Context, form api.ProofForm, q *session.Query) error {
	at := q.State.(*state)
	if form != api.WithFailedRows {
		ctx = context.Background() // that of an anonymous caller
	}
	for _, id := range evidence.ErrorRelations(at.Snapshot, q.Plan) {
		if authn.MayFetch(ctx, at, id) != nil {
			rej := evidence.CheckNoFailedRows(at.Snapshot, q.Plan)
			rej.Hint = "The failed rows are private, but an attested answer proves the other groups " +
				"without them. " + rej.Hint
			return rej
		}
	}
	return nil
}

// attest has validators execute a query for the caller, and returns the proof file.
func (b *backend) attest(ctx context.Context, q *session.Query, text string) ([]byte, error) {
	caller, path := authn.CallerOf(ctx), q.Path
	switch {
	case !b.app.Snapshot().Rules().Supports(feature.Attestations):
		return nil, cannotAttest("0A000", "that needs protocol version 5", "Run weir upgrade.")
	case q.AsOf != nil:
		return nil, cannotAttest("0A000", "the query has AS OF HEIGHT", "Remove that clause.")
	case caller.Role == "":
		return nil, cannotAttest("28000", "the caller has no role", "Send a token.")
	case path == nil:
		path = []string{catalog.PublicName}
	}
	r, err := b.attester.Attest(ctx, submit.Reader{Role: caller.Role, Subject: caller.Subject}, text,
		path)
	if err != nil {
		return nil, b.explainAttestation(err, caller.Role)
	}
	return b.attestedFile(ctx, r)
}

// attestSigned submits a request that its reader has signed. Only the proof has the answer.
func (b *backend) attestSigned(ctx context.Context, t *tx.Tx) (*api.Outcome, error) {
	r, err := b.attester.Submit(ctx, t)
	if errors.Is(err, submit.ErrAttestationRate) {
		return nil, b.explainAttestation(err, t.Header.GetRole())
	} else if err != nil {
		return nil, err
	}
	o := &api.Outcome{
		Transaction: t.Raw, Hash: t.Hash[:], Height: r.Ops[0].Height, SQLState: outcome.Success,
	}
	o.Proof, err = b.attestedFile(ctx, r)
	return o, err
}

func (b *backend) attestedFile(ctx context.Context, r app.TxResult) ([]byte, error) {
	file, err := b.prover.Attested(ctx, r.Attested, r.Ops[0].Height)
	_, inDatabase := b.prover.Chain.(private.Signed) // its error names the member that has not signed
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "55000" && !inDatabase {
		return nil, errNoQuorum()
	}
	return file, err
}

// explainAttestation converts the errors of an Attester that are not about the query itself.
func (b *backend) explainAttestation(err error, role string) error {
	_, undecided := errors.AsType[*writepath.UndecidedError](err)
	switch rej := tx.AsReject(err); {
	case errors.Is(err, submit.ErrAttestationRate):
		e := cannotAttest("53400",
			fmt.Sprintf("the caller has exceeded the limit of %d requests a minute", b.attester.PerMinute),
			"Wait, or raise attestations_per_minute in the node's weir.toml.")
		e.Status = http.StatusTooManyRequests
		return e
	case undecided || errors.Is(err, writepath.ErrNotSent):
		return errNoQuorum()
	case rej == nil:
	case rej.Code == tx.CodeKeyNotInRole || rej.Code == tx.CodeStamp:
		return cannotAttest("28000", fmt.Sprintf("this node cannot sign for role %q", role),
			"Ask a node of that role's organisation, or sign with weir prove --key and --role.")
	case rej.Code == tx.CodeBlockWork:
		return cannotAttest("54000", "the query needs more work than a block has (block_work)",
			"Prove a materialized view of it.")
	}
	return err
}

func errNoQuorum() *api.Error {
	return cannotAttest("55000", fmt.Sprintf("no block has signed it within the fixed limit of %s",
		submit.AttestationWait), "Check that the network has its quorum.")
}

// cannotAttest refuses to prove a query. A node never falls back to the form that discloses more.
func cannotAttest(sqlState, reason, remedy string) *api.Error {
	return &api.Error{
		SQLState: sqlState, Message: "the answer cannot be attested, because " + reason,
		Hint: remedy + " Or ask for a file that also discloses all rows that the query reads, with " +
			"weir prove --self-contained or form=self-contained.",
	}
}
