package nodetest

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"regexp"
	"testing"
	"time"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/node/home"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/value"
)

// Operator signs transactions with a key of the role weir. Sessions and writers refuse to write to
// a protocol version that is no longer writable, so tests fill and upgrade such networks with it.
type Operator struct {
	Key *client.Key

	t      testing.TB
	client *client.Client
}

// StartOld is like Start for the given protocol version, but admits all that the operator sends, as
// the release of that version did.
func StartOld(t testing.TB, version uint32, found ...func(*auth.Genesis)) (*Network, *Operator) {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	n := prepare(t, append([]func(*auth.Genesis){func(g *auth.Genesis) {
		g.ProtocolVersion, g.Parameters = version, auth.ParametersOf(version)
		g.Roles[0].Keys = []auth.RoleKey{{
			Key: auth.Key(public), Writers: []string{auth.AnyWriter},
			Admin: protocol.For(version).Supports(feature.Members),
		}}
	}}, found...)...)
	n.AdmitOnOldVersions = true
	n.run(t)
	return n, NewOperator(t, n.URL(), key)
}

// NewOperator returns an operator for the node whose HTTP API is at url.
func NewOperator(t testing.TB, url string, key ed25519.PrivateKey) *Operator {
	t.Helper()
	c, err := client.New(url)
	o := &Operator{Key: &client.Key{Name: "operator", Private: key}, t: t, client: c}
	o.must(err)
	t.Cleanup(c.Close)
	return o
}

func (o *Operator) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *Operator) status() *api.Status {
	o.t.Helper()
	status, err := o.client.Status(o.t.Context())
	o.must(err)
	return status
}

// insertsAllColumns matches an INSERT without a list of columns, and captures target and source.
var insertsAllColumns = regexp.MustCompile(`(?s)^INSERT INTO (\w+) ((?:VALUES|SELECT) .*)`)

// Exec runs each statement in a transaction of its own. An INSERT into a stream must give all
// columns, and name none.
func (o *Operator) Exec(statements ...string) {
	o.t.Helper()
	for _, text := range statements {
		if m := insertsAllColumns.FindStringSubmatch(text); m != nil {
			rel, err := o.client.Relation(o.t.Context(), m[1])
			if o.must(err); rel.Kind == "stream" {
				o.appendRows(rel, m[2])
				continue
			}
		}
		o.ExecAll(text)
	}
}

// ExecAll runs statements in one transaction.
func (o *Operator) ExecAll(statements ...string) {
	o.t.Helper()
	if err := o.Try(statements...); err != nil {
		o.t.Fatalf("%.300q: %v", statements, err)
	}
}

// Try is like ExecAll, but returns the error.
func (o *Operator) Try(statements ...string) error {
	signer, err := o.client.NewSigner(o.t.Context(), o.Key, "weir")
	if err == nil {
		_, err = signer.ExecAll(o.t.Context(), statements)
	}
	return err
}

// appendRows sends the result of a query to a stream in one batch, as a device does.
func (o *Operator) appendRows(stream *api.Relation, query string) {
	o.t.Helper()
	ctx, status := o.t.Context(), o.status()
	source, err := o.client.Query(ctx, query)
	o.must(err)
	lane, err := o.client.Lane(ctx,
		api.LaneID{Role: "weir", Writer: o.Key.Name, Relation: stream.Name})
	o.must(err)
	spec := tx.Spec{
		Relation: stream.ID, SchemaVersion: stream.Version, Writer: o.Key.Name,
		FirstSeq: lane.LastSeq + 1, Rows: uint32(len(source.Rows)),
	}
	copy(spec.Previous[:], lane.LastPayloadHash)
	spec.SetRows(protocol.For(uint32(status.ProtocolVersion)), o.columns(stream, source.Rows),
		len(source.Rows))
	domain := tx.Domain{ChainID: status.ChainID, GenesisHash: [tx.HashSize]byte(status.GenesisHash)}
	raw, err := tx.Sign(o.Key.Private, domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(status.Height) + 500,
		Operations: []*weirv1.Operation{tx.AppendOp(spec)},
	}, [][]byte{spec.Payload})
	o.must(err)
	_, err = o.client.Submit(ctx, raw)
	o.must(err)
}

// columns parses rows of text as those of a relation.
func (o *Operator) columns(rel *api.Relation, rows [][]*string) []*value.Vec {
	o.t.Helper()
	schema, err := client.NewSchema(rel)
	o.must(err)
	cols := schema.NewColumns(len(rows))
	for _, row := range rows {
		for i, text := range row {
			if text == nil {
				cols[i].AppendNull()
				continue
			}
			d, invalid := value.ParseLossless(*text, schema.Types[i])
			if invalid != nil {
				o.t.Fatal(invalid)
			}
			cols[i].AppendDatum(d)
		}
	}
	return cols
}

// Upgrade takes a network of one organisation to protocol.OldestWritable, using only statements
// that every node admits. dir is the home of a node. From version 2 on, Key must be an admin key.
func (o *Operator) Upgrade(dir string) {
	o.t.Helper()
	for version := o.status().ProtocolVersion; version < int64(protocol.OldestWritable); version++ {
		step := o.stepByVote(version + 1)
		if version == 1 {
			step = o.stepByRows(dir)
		}
		for status := o.status(); status.ProtocolVersion == version; {
			err := step(status.Height)
			if status = o.status(); status.ProtocolVersion == version { // else the step came too late
				o.must(err)
			}
		}
	}
}

// The number of blocks from an attempt to schedule a version to its height, at first and at most.
const firstLead, maxLead = 10, 1000

// stepByRows prepares the upgrade to version 2. The result schedules it and produces a block.
func (o *Operator) stepByRows(dir string) func(height int64) error {
	o.t.Helper()
	genesis, err := home.ReadGenesis(dir)
	o.must(err)
	o.Exec("CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)",
		"CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text)")
	for _, f := range genesis.Founders {
		o.Exec(fmt.Sprintf("INSERT INTO protocol_owners VALUES ('%s', 'weir', '%x')",
			members.AddressOf(f.Key), []byte(o.Key.Public())))
	}
	at, lead := int64(0), int64(firstLead)
	return func(height int64) error {
		if at <= height {
			at, lead = height+lead, 2*lead
		}
		return o.Try(fmt.Sprintf("INSERT INTO protocol_upgrade VALUES (2, %d, '') "+
			"ON CONFLICT (version) DO UPDATE SET height = EXCLUDED.height", at))
	}
}

// stepByVote returns a function that does the next thing that the upgrade to a version needs.
func (o *Operator) stepByVote(version int64) func(height int64) error {
	scheduled, lead := false, int64(firstLead)
	return func(height int64) error {
		if scheduled {
			return o.advance(version)
		}
		err := o.Try(fmt.Sprintf("CALL propose($$CALL upgrade(%d, %d)$$)", version, height+lead))
		if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "22023" && lead < maxLead {
			lead *= 2 // the height had passed
			return nil
		}
		scheduled = true
		return err
	}
}

// advance produces a block once the node has announced that it supports a version. Reaching the
// height before that would postpone the upgrade.
func (o *Operator) advance(version int64) error {
	unready, err := o.client.Query(o.t.Context(), fmt.Sprint(
		"SELECT validator FROM weir_validators WHERE coalesce(version, 0) < ", version))
	if err != nil || len(unready.Rows) > 0 {
		time.Sleep(20 * time.Millisecond)
		return err
	}
	return o.Try("CREATE SCHEMA IF NOT EXISTS public")
}
