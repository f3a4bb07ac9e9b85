package sidecar

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"weir/client/api"
	"weir/client/arrowipc"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/light/deep"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

type queryArgs struct {
	Path   string `json:"path"`
	Latest bool   `json:"latest"`
}

// query passes a request of the HTTP API to the light node, so that verified and unverified
// queries have the same parameters and results.
func (c *connection) query(ctx context.Context, a queryArgs, body []byte) (reply, error) {
	if a.Latest {
		if err := c.catchUp(ctx); err != nil {
			return reply{}, err
		}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://localhost"+a.Path,
		bytes.NewReader(body))
	if err != nil {
		return reply{}, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", arrowipc.MediaType)
	out := c.verifier.serve(r)
	if ctx.Err() != nil {
		return reply{}, ctx.Err()
	}
	if out.status != http.StatusOK {
		e := new(api.Error)
		return reply{}, errors.Join(json.Unmarshal(out.Bytes(), e), e)
	}
	return reply{body: out.Bytes()}, nil
}

// sqlArgs is SQL text with a literal for each of its parameters.
type sqlArgs struct {
	SQL      string   `json:"sql"`
	Literals []string `json:"literals"`
}

func (a sqlArgs) text() (string, error) {
	if len(a.Literals) == 0 {
		return a.SQL, nil
	}
	return parse.Inline(a.SQL, a.Literals)
}

// execute signs statements as one transaction, and waits for its commit.
func (c *connection) execute(ctx context.Context, a sqlArgs, _ []byte) (reply, error) {
	if c.key == nil {
		return reply{}, errNoKey
	}
	text, err := a.text()
	if err != nil {
		return reply{}, err
	}
	// Translating here serves every protocol version, and keeps a connector's password off the chain.
	text, translated, err := parse.Translate(text)
	if err != nil {
		return reply{}, err
	}
	statements, rest, _ := parse.Split(text)
	if rest != "" {
		statements = append(statements, rest)
	}
	if len(statements) == 0 {
		return reply{}, fail("42601", "there is no statement to execute")
	}
	signer, err := c.signer(ctx)
	if err != nil {
		return reply{}, err
	}
	receipt, err := signer.ExecAll(ctx, statements)
	if err != nil {
		return reply{}, err
	}
	notices := []string{}
	for _, n := range translated {
		notices = append(notices, n.Message)
	}
	for _, n := range receipt.Notices {
		notices = append(notices, n.Message)
	}
	return reply{result: fields{"height": receipt.Height, "notices": notices}}, nil
}

type proveArgs struct {
	sqlArgs
	SelfContained bool `json:"self_contained"`
}

// prove fetches a proof file. With a trust root, the light node behind c.reader verifies it.
func (c *connection) prove(ctx context.Context, a proveArgs, _ []byte) (reply, error) {
	text, err := a.text()
	if err != nil {
		return reply{}, err
	}
	form := api.AutoForm
	if a.SelfContained {
		form = api.SelfContained
	}
	file, err := c.reader.ProveAs(ctx, form, text)
	if err == nil && c.verifier != nil && c.subject != "" && verify.IsAttested(file) {
		err = checkSubject(file, c.direct.Database(), c.subject)
	}
	return reply{body: file}, err
}

// checkSubject checks that a verified answer is attested for a customer.
func checkSubject(file []byte, database, subject string) error {
	v, err := verdict.Inspect(file, verify.Options{Database: database})
	if err == nil && v.Attested.Subject != subject {
		out := fail(stateUnverified, "the answer is for somebody else: it has %s", v.Attested.Scope)
		out.Reason = refusal.SQL.String()
		return out
	}
	return err
}

type verifyArgs struct {
	Trust  trustRoot `json:"trust"`
	MaxAge float64   `json:"max_age"` // in seconds; 0 accepts any age
	// Models has the versions of each model on which the answer must depend. Nil accepts any
	// models, and empty none.
	Models       [][]string `json:"models"`
	MaxMemoryMiB uint32     `json:"max_memory_mib"` // 0 means the default
	// These are as in verdict.Options.
	Database       string   `json:"database"`
	Rules          []string `json:"rules"`
	ApprovedBy     []string `json:"approved_by"`
	AllowAmbiguous bool     `json:"allow_ambiguous"`
}

// verifyFile verifies a proof file offline, and returns the verdict with its rows as Arrow.
func verifyFile(ctx context.Context, a verifyArgs, file []byte) (reply, error) {
	root, err := a.Trust.parse()
	if err != nil {
		return reply{}, err
	}
	o := verify.Options{Now: time.Now(), MaxAge: seconds(a.MaxAge), AllowAmbiguous: a.AllowAmbiguous}
	o.MaxMemory, o.Database = int64(a.MaxMemoryMiB)<<20, a.Database
	o.Demand = verify.Demand{Hashes: a.Rules, ApprovedBy: a.ApprovedBy}
	o.Watch = func(int64) error { return ctx.Err() }
	v, answer, err := deep.VerifyValues(file, root, o)
	if err != nil && ctx.Err() != nil {
		return reply{}, ctx.Err()
	}
	if err == nil && a.Models != nil {
		err = v.RequireModelFiles(a.Models)
	}
	if err != nil {
		out := describe(err)
		out.SQLState = stateUnverified
		return reply{}, out
	}
	if text := v.Answer; v.Attested != nil {
		v.Answer.Rows = nil
		return textReply(v, text.Columns, text.Rows, sql.SettingsOf(v.SQL))
	}
	columns := make([]value.Field, len(answer.Columns))
	for i, c := range answer.Columns {
		columns[i] = value.Field{Name: c.Name, Type: c.Type}
	}
	var rows bytes.Buffer
	err = arrowipc.WriteAll(&rows, columns, nil, arrowipc.FromRows(columns, answer.Rows))
	v.Answer.Rows = nil
	return reply{v, rows.Bytes()}, err
}
