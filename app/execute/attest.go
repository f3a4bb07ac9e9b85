package execute

import (
	"fmt"
	"math"
	"strings"

	"weir/app/attestation"
	"weir/app/outcome"
	"weir/app/tx"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// documentUnitBytes is the number of bytes of an attested document for a unit of work.
const documentUnitBytes = 8

// answer is the result of a request for an attested answer. Exactly one field is set.
type answer struct {
	attested *tx.Attested
	rejected *tx.Reject
}

// AnswerRequests evaluates the block's requests for attested answers. It must precede everything
// else, since a state in the middle of a block belongs to no height, and a writer could arrange it.
// Their results are delivered in their turn. Elements of txs may be nil.
func (b *blockExecutor) AnswerRequests(txs []*tx.Tx) {
	b.answers = map[[32]byte]answer{}
	for _, t := range txs {
		if t == nil || !t.AsksAttestation {
			continue
		}
		start := b.s.Mark()
		var a answer
		a.rejected = b.contain(func() string { return nameOf(t) }, func() (rej *tx.Reject) {
			a.attested, rej = b.answerRequest(t)
			return rej
		})
		b.s.Undo(start)
		b.answers[t.Hash] = a
	}
}

// checkAnswered returns the rejection of a request whose turn has come. It has no answer if it
// became a request only by an upgrade at the start of this block.
func (b *blockExecutor) checkAnswered(t *tx.Tx) *tx.Reject {
	a, ok := b.answers[t.Hash]
	if !ok {
		return tx.RejectSQL(tx.StateCrowded, "the first block of a protocol version attests no answers")
	}
	return a.rejected
}

func (b *blockExecutor) answerRequest(t *tx.Tx) (*tx.Attested, *tx.Reject) {
	m, rej := b.checkSigner(t)
	if rej != nil {
		return nil, rej
	}
	b.beginTx(t, m)
	if b.s.Subject = t.Header.GetSubject(); b.s.Subject != "" {
		if rej := b.s.Members().CheckSubject(m, b.s.Subject); rej != nil {
			return nil, rej
		}
	}
	b.s.Began = b.now - 1       // the state has held until then, which matters to histories
	b.s.MaxRows = math.MaxInt32 // only the budget limits the input
	b.s.Budget, b.s.Irrevocable = b.newBudget(t), true
	b.s.Calls = b.meter(t)
	var document []byte
	rej = b.withinBudget(func() (rej *tx.Reject) {
		op := t.Header.GetOperations()[0].GetStatement()
		document, rej = b.attest(strings.TrimPrefix(op.GetSql(), tx.AttestationMarker), op.GetPath())
		b.s.PayCalls()
		return rej
	})
	if over := b.checkOverrun(t, allowance{}); over != nil {
		return nil, over
	}
	if rej != nil {
		return nil, rej
	}
	a := &tx.Attested{Salt: attestation.Salt(t.Signature())}
	if a.Digest = attestation.Digest(a.Salt, document); b.wants != nil && b.wants(t.Hash) {
		a.Document = document
	}
	return a, nil
}

// attest evaluates a query and returns its encoded document.
func (b *blockExecutor) attest(text string, path []string) ([]byte, *tx.Reject) {
	if len(text) > attestation.MaxSQLBytes {
		return nil, errAttestedSize("query", attestation.MaxSQLBytes)
	}
	stmt, rej := b.s.Bind(text, path)
	if rej != nil {
		return nil, rej
	}
	q, ok := stmt.(*sql.Select)
	if !ok || q.Command != "" || q.Sets {
		return nil, errNotAttestable("is not a query")
	}
	if why := unattestable(q); why != "" {
		return nil, errNotAttestable(why)
	}
	d := &attestation.Document{SQL: text, Role: b.s.Member.Role, Subject: b.s.Subject}
	if rej := b.addPolicies(d, q); rej != nil {
		return nil, rej
	}
	rows, rej := b.s.Answer(q.Plan)
	if rej != nil {
		return nil, rej
	}
	b.describe(d, q)
	for _, c := range q.Columns {
		d.Columns = append(d.Columns, outcome.Column{Name: c.Name, Type: c.Type.String()})
	}
	return b.appendRows(d.Encode(), q, rows)
}

// unattestable says why the answer to a query depends on more than the state and the caller's
// identity, or returns "".
func unattestable(q *sql.Select) (why string) {
	const clock = "depends on the current time"
	switch {
	case q.Now && !q.PolicyNow: // a policy reads the time of the block, which no signer supplies
		return clock
	case q.AsOf != nil:
		return "has AS OF HEIGHT"
	case q.CallsRoutines && q.Varying != "":
		return "calls a routine which executes statements, itself or through a policy"
	case q.CallsRoutines:
		return "calls a routine which executes statements"
	case q.Draws || q.Recalls || q.Lock != nil:
		return "has volatile functions, sequences or a locking clause"
	case q.Unbound:
		return "has parameters without values"
	}
	plan.Walk(q.Plan, func(n plan.Node) {
		switch n.(type) {
		case *plan.EmitOnClose:
			why = "has EMIT ON WINDOW CLOSE"
		case *plan.TemporalFilter:
			why = clock
		}
	})
	return why
}

// appendRows adds the rows of an answer to its encoded document, and charges for all of that.
func (b *blockExecutor) appendRows(document []byte, q *sql.Select, rows [][]value.Datum) (
	[]byte, *tx.Reject,
) {
	paid := 0
	fits := func(size int) bool {
		units := (min(size, attestation.MaxBytes) + documentUnitBytes - 1) / documentUnitBytes
		b.s.Budget.Charge(int64(max(0, units-paid)), 0)
		paid = max(paid, units)
		return size <= attestation.MaxBytes
	}
	tooLarge, texts := errAttestedSize("answer", attestation.MaxBytes), make([]*string, len(q.Columns))
	for _, row := range rows {
		size := len(document)
		for i, c := range q.Columns {
			// Charge before formatting: each level of records and arrays can double the quotes.
			b.s.Budget.Charge(0, int64(row[i].VarBytes())<<nesting(c.Type))
			if texts[i] = nil; !row[i].IsNull() {
				texts[i] = new(q.Settings.Format(row[i]))
				size += len(*texts[i])
			}
			if !fits(size) {
				return nil, tooLarge
			}
		}
		if document = attestation.AppendRow(document, texts); !fits(len(document)) {
			return nil, tooLarge
		}
	}
	if !fits(len(document)) {
		return nil, tooLarge
	}
	return document, nil
}

func errNotAttestable(why string) *tx.Reject {
	return tx.RejectSQL("0A000", "the statement cannot be proven, because it "+why)
}

func errAttestedSize(what string, limit int) *tx.Reject {
	return tx.RejectSQL("54000",
		fmt.Sprintf("the attested %s exceeds the fixed limit of %d KiB", what, limit>>10))
}
