package abcisim

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/statement"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/longtest"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// Script is a network of two nodes that a test drives with SQL. Both nodes must agree after each
// block, and every live view must equal the oracle's result over its inputs. In scenario files the
// second node also crashes before every eighth command, or every command in the long suite, and
// replays the blocks after its last checkpoint.
type Script struct {
	// LastBlock is the result of the last block on the first node.
	LastBlock *app.Committed
	// DeclaredWork is the work that transactions with SQL declare; 0 means the maximum.
	DeclaredWork int
	// SchemaVersion is the schema version of appended batches; 0 means the newest.
	SchemaVersion int
	// AsFleet signs as the role fleet, which may create relations but not govern, instead of weir.
	AsFleet bool
	// SkipChecks turns off the comparison with the oracle and the verification of proofs.
	SkipChecks bool

	*sim
	t    *testing.T
	seqs map[tx.Lane]*scriptedSeq // lanes; those of the writer "script" have no role
	// positionLanes are the script's lanes into weir_positions, by the relation that they describe.
	positionLanes map[uint32]scriptedSeq
	rows          int    // number of rows inserted by the rows command
	whole         bool   // batches are atomic: one bad row rejects the transaction
	actor         *actor // the signer, in a network of organisations
	bits          int    // exact number of leading zero bits of signing digests; 0 for any
	role          string // of SET ROLE
	subject       string // of a customer
	group         bool   // the statements of a transaction are a group
	keyring       keyring
	path          []string         // search path; nil for the role's default
	compared      *catalog.Catalog // last catalog that was compared with the ledger
	metered       bool             // the network started with metered execution
}

type scriptedSeq struct {
	last uint64
	hash [32]byte
}

// RunScripts runs each scenario file under dir as a subtest; -rewrite updates their expected
// output. The commands are:
//
//	network [version=n] [role=r] [members] [parameter=n ...]
//	  Starts a new network. version defaults to the newest protocol version, role renames the role
//	  fleet, and members creates the organisations alpha and beta.
//	network orgs=(alpha, ...) [parameter=n ...]
//	  Starts a network of organisations, each with a node, a gateway key and a validator. In the
//	  text, <alpha> stands for the validator's address and <admin alpha> for the admin key.
//	exec [atomic] [version=n] [fleet] [as=role/key] [gateway] [whole] [work=n] [stamp=n]
//	  Runs each statement in a transaction and block of its own, or all in one if atomic. version
//	  is the schema version of stream rows. fleet signs as a role that may create but not govern;
//	  as signs as another role, or with an organisation's admin key or gateway key. whole applies
//	  all rows of a batch or none. work is the declared work, and stamp is the number of leading
//	  zero bits of the signing digest.
//	exec [role=name] [subject=org/name]
//	  Runs the statements as after SET ROLE, or for a customer.
//	exec path=(a, b), query path=(a, b)
//	  Sets the search path.
//	together
//	  Runs several transactions in one block, one per line, as role/key: statement. Several
//	  statements in a line are a group.
//	query
//	  Runs a SELECT on the first node, and checks that its proof verifies with the same rows. In
//	  a network of organisations it needs privileges only with as.
//	feed [snapshot=h] [after=h] [to=h]
//	  Prints the changefeed of a SELECT, up to the last height or the error that ends it.
//	position of=relation [delete] [fleet] [column=value ...]
//	  Changes a row of weir_positions. Columns that are not named get their correct values.
//	paths, explain
//	  Print the access paths of a SELECT, and the output of EXPLAIN on the first node.
//	indexes, status, erasures, loads, backlogs
//	  List all indexes, the states of views, the erasures, the staged loads, and the backlogs.
//	ready as=alpha validator=name
//	  Registers a validator of an organisation.
//	unbond as=alpha units=n
//	  Unbonds stake from the organisation's own validator.
//	epoch [n=1] [silent=(name, ...)] [accuse=(name, ...)]
//	  Runs to the end of n epochs, and prints the resulting validator sets.
//	lock do=take|renew|hold|release session=n key=n [pair] [shared]
//	  Sends an advisory lock operation, in one transaction with the statements of the input.
//	notify channel=name
//	  Sends a notification.
//	version
//	  Prints the protocol version in the first node's state and in the next header.
//	work
//	  Prints the metered work of the last block.
//	restart
//	  Crashes and restarts the second node.
//	blocks n=3 [wait=60]
//	  Advances block time by wait seconds, and commits n empty blocks.
//	stage load=n [of=table [version=n]] [first=n] [drop]
//	  Sends a part of a staged load; see Script.stage.
//	rows n=10
//	  Inserts n rows into one integer column.
func RunScripts(t *testing.T, dir string) {
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		var x *Script
		commands := 0
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if x == nil || d.Cmd == "network" {
				x = newScript(t, d)
			}
			x.t = t
			if *amnesia {
				x.dispatch(d)
				return d.Expected // some results depend on checkpoints
			}
			if commands++; commands%longtest.Choose(8, 1) != 0 {
				return x.dispatch(d)
			}
			return x.command(d)
		})
	})
}

// scriptWindow is the number of past heights that the nodes of a script retain.
const scriptWindow = 200

func newScript(t *testing.T, d *datadriven.TestData) *Script {
	t.Helper()
	version := protocol.Newest
	if d.Cmd == "network" {
		d.MaybeScanArgs(t, "version", &version)
	}
	rng := rand.New(rand.NewPCG(3, 17))
	x := &Script{
		sim: &sim{rng: rng, now: start}, t: t,
		metered: !protocol.For(version).Has(legacy.UnmeteredBytes),
		seqs:    map[tx.Lane]*scriptedSeq{}, positionLanes: map[uint32]scriptedSeq{},
	}
	var err error
	if x.world, err = newWorld(rng, version); err != nil {
		t.Fatal(err)
	}
	var g auth.Genesis
	if err := json.Unmarshal(x.world.appState, &g); err != nil {
		t.Fatal(err)
	}
	g.Roles[0].Rights = []string{"CREATE"}
	g.Roles[1].Keys[0].Key = auth.Key(x.world.owner.Public().(ed25519.PublicKey))
	if d.HasArg("orgs") {
		x.setUpOrgs(d, &g)
	}
	if d.Cmd == "network" {
		for _, a := range d.CmdArgs {
			switch a.Key {
			case "role":
				g.Roles[0].Name = a.Vals[0]
				continue
			case "any_gateway": // every node can sign for the first role
				g.Roles[0].Gateways = []string{auth.AnyWriter}
				continue
			case "members":
				x.twoMembers(&g)
				continue
			case "version", "orgs", "policy":
				continue
			}
			if err := setParameter(&g.Parameters, a.Key, a.Vals[0]); err != nil {
				t.Fatal(err)
			}
		}
	}
	if *amnesia {
		g.Parameters.CheckpointBlocks, x.SkipChecks = 1, true
	}
	if x.world.appState, err = json.Marshal(g); err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		n := newNode()
		n.window, n.state = scriptWindow, -i
		if i == 0 {
			n.committed = func(c *app.Committed) { x.LastBlock = c }
		}
		if err := x.open(n); err != nil {
			t.Fatal(err)
		}
		x.nodes = append(x.nodes, n)
	}
	record(t, x.sim)
	return x
}

func setParameter(p *auth.Parameters, name, val string) error {
	return json.Unmarshal([]byte(fmt.Sprintf("{%q: %s}", name, val)), p)
}

func (x *Script) command(d *datadriven.TestData) string {
	if err := x.crash(x.nodes[1]); err != nil {
		x.t.Fatal(err)
	}
	return x.dispatch(d)
}

func (x *Script) dispatch(d *datadriven.TestData) string {
	switch d.Cmd {
	case "network":
		return ""
	case "work":
		return fmt.Sprintf("transactions %d, views %d\n", x.LastBlock.TxWork, x.LastBlock.Work)
	case "exec":
		x.options(d)
		return x.abbreviateKeys(x.Exec(x.expandNames(d.Input), d.HasArg("atomic")))
	case "together":
		return x.abbreviateKeys(x.together(x.expandNames(d.Input)))
	case "query":
		x.options(d)
		return x.abbreviateKeys(x.Query(x.expandNames(d.Input)))
	case "rules":
		x.options(d)
		return x.rules(d)
	case "feed":
		return x.changefeed(d)
	case "paths":
		return x.paths(d.Input)
	case "indexes":
		return describeIndexes(x.nodes[0].app.Snapshot())
	case "explain":
		return x.explain(d.Input)
	case "rows":
		n := 0
		d.ScanArgs(x.t, "n", &n)
		x.rows += n
		return x.Exec("INSERT INTO "+d.Input+" VALUES "+manyRows(x.rows-n, n), false)
	case "blocks":
		return x.blocks(d)
	case "stage", "loads":
		return x.stage(d)
	case "status":
		return x.status()
	case "ready":
		return x.ready(d)
	case "unbond":
		return x.unbond(d)
	case "epoch":
		return x.epoch(d)
	case "position":
		return x.position(d)
	case "lock", "notify":
		return x.sideEffect(d)
	case "version":
		info, err := x.nodes[0].app.Info(x.t.Context(), &abci.RequestInfo{})
		if err != nil {
			x.t.Fatal(err)
		}
		return fmt.Sprintf("height %d, version %d, next header %d, checkpoint at %d\n",
			x.nodes[0].app.Snapshot().Height(), info.AppVersion, x.nodes[0].rules,
			x.nodes[0].app.Durable())
	case "restart":
		if err := x.crash(x.nodes[1]); err != nil {
			x.t.Fatal(err)
		}
		return ""
	case "backlogs":
		return x.backlogs()
	case "erasures":
		return x.erasures()
	}
	return "unknown command " + d.Cmd
}

// erasures lists the erasures.
func (x *Script) erasures() string {
	var out strings.Builder
	for _, e := range x.nodes[0].app.Snapshot().Erasures() {
		fmt.Fprintf(&out, "%d offsets %d to %d, %d batches, height %d, within %ds, done %d\n",
			e.Stream, e.First, e.Last, e.Batches, e.Height,
			(e.DeadlineMicros-e.AtMicros)/1_000_000, e.Done)
	}
	return out.String()
}

// blocks commits empty blocks.
func (x *Script) blocks(d *datadriven.TestData) string {
	n, wait := 1, 0
	d.MaybeScanArgs(x.t, "n", &n)
	d.MaybeScanArgs(x.t, "wait", &wait)
	x.now = x.now.Add(time.Duration(wait) * time.Second)
	for range n {
		x.Block(nil)
	}
	return ""
}

// options applies the arguments of a command that control how statements are sent.
func (x *Script) options(d *datadriven.TestData) {
	x.SchemaVersion, x.AsFleet, x.whole = 0, d.HasArg("fleet"), d.HasArg("whole")
	x.DeclaredWork, x.actor = 0, nil
	if d.HasArg("as") {
		x.actor = x.actorOf(d)
	}
	d.MaybeScanArgs(x.t, "version", &x.SchemaVersion)
	d.MaybeScanArgs(x.t, "work", &x.DeclaredWork)
	x.bits, x.role, x.subject = 0, "", ""
	d.MaybeScanArgs(x.t, "subject", &x.subject)
	d.MaybeScanArgs(x.t, "role", &x.role)
	d.MaybeScanArgs(x.t, "stamp", &x.bits)
	x.path = nil
	for _, a := range d.CmdArgs {
		if a.Key == "path" {
			x.path = a.Vals
		}
	}
}

// Exec sends statements, each in its own block or, if atomic, all in one transaction. It returns
// their results in the format of scenario files.
func (x *Script) Exec(text string, atomic bool) string {
	raws, err := sql.Parse(text)
	if err != nil {
		return describe(err)
	}
	var out strings.Builder
	var ops []*weirv1.Operation
	for _, r := range raws {
		op, payload, err := x.operation(r)
		if err != nil {
			out.WriteString(describe(err))
			continue
		}
		if atomic {
			ops = append(ops, op)
			continue
		}
		notices := x.notices(r)
		out.WriteString(x.Send([]*weirv1.Operation{op}, payload) + notices)
	}
	if atomic {
		out.WriteString(x.Send(ops, nil))
	}
	return out.String()
}

// operation converts a statement to an operation as a node does for a session: an INSERT into a
// stream becomes a batch.
func (x *Script) operation(r sql.Raw) (*weirv1.Operation, []byte, error) {
	snap := x.nodes[0].app.Snapshot()
	cat := catalog.New()
	if snap != nil {
		cat = snap.Catalog
	}
	st, err := sql.Bind(r, cat, x.binding())
	in, ok := st.(*sql.Insert)
	if err != nil || !ok || in.Kind != catalog.Stream {
		if r.Settings != nil {
			r.Text = sql.WithSettings(r.Text, *r.Settings)
		}
		r.Text = statement.WithRole(r.Text, x.role)
		return tx.StatementAlong(r.Text, x.path), nil, nil // block execution reports any error
	}
	def := cat.ByID(in.Target)
	rows := make([][]value.Datum, len(in.Rows))
	for i, list := range in.Rows {
		for _, e := range list {
			v, fault := expr.EvalRow(e, nil, fn.Env{Now: snap.TimeMicros})
			if fault != nil {
				return nil, nil, fault
			}
			rows[i] = append(rows[i], v)
		}
	}
	if in.Rows == nil {
		res, err := snap.Query(in.Source)
		if err != nil {
			return nil, nil, err
		}
		rows = res.Rows
	}
	return x.AppendOp(def, rows)
}

// reading returns the options with which a session of the script's role binds a query.
func (x *Script) reading() sql.Options {
	o := x.binding()
	o.Rules = protocol.Rules{}
	snap := x.nodes[0].app.Snapshot()
	o.RowSecurity = &sysunits.Readers{Catalog: snap.Catalog, Grants: snap.Reader(units.KindAuth)}
	return o
}

// binding returns the options with which a session of the script's role binds statements.
func (x *Script) binding() sql.Options {
	o := sql.Options{Role: "weir", Path: x.path}
	snap := x.nodes[0].app.Snapshot()
	if snap == nil {
		return o
	}
	if o.Rules = snap.Rules(); x.actor != nil {
		o.Role = x.actor.role
	}
	if o.Path == nil {
		var err error
		if o.Path, err = app.PathOf(snap, o.Role); err != nil {
			x.t.Fatal(err)
		}
	}
	return o
}

// AppendOp returns the operation and payload that append rows to a stream in the signer's lane.
func (x *Script) AppendOp(def *catalog.Relation, rows [][]value.Datum) (
	*weirv1.Operation, []byte, error,
) {
	var types []value.Type
	version := def.Version
	if x.SchemaVersion > 0 {
		version = uint32(x.SchemaVersion)
	}
	for _, c := range def.Columns {
		if c.Since <= version && !c.Dropped() {
			types = append(types, c.Type)
		}
	}
	for i, given := range rows {
		rows[i] = nil
		for _, c := range def.ShownColumns()[:len(types)] {
			rows[i] = append(rows[i], given[c])
		}
	}
	payload := row.EncodePayload(batch.FromRows(types, rows, nil).Cols, len(rows))
	s, writer := x.lane(def.ID)
	op := tx.AppendOp(tx.Spec{
		Relation: def.ID, SchemaVersion: version, Writer: writer, FirstSeq: s.last + 1,
		Rows: uint32(len(rows)), Previous: s.hash, Payload: payload, Whole: x.whole,
	})
	s.last += uint64(len(rows))
	s.hash = [32]byte(op.GetAppend().GetRows().GetPayloadHash())
	return op, payload, nil
}

// Sign returns a signed transaction with the given operations.
func (x *Script) Sign(ops []*weirv1.Operation, payload []byte) []byte {
	x.world.nonce++
	payloads := [][]byte{}
	if payload != nil {
		payloads = append(payloads, payload)
	}
	key, role := x.world.owner, "weir"
	if x.AsFleet {
		key, role = x.world.writers[0].key, "fleet"
	}
	if x.actor != nil {
		key, role = x.actor.key, x.actor.role
	}
	for {
		h := &weirv1.Header{
			Role: role, ValidUntil: uint64(len(x.history) + 100), Nonce: x.world.nonce,
			Quota: x.declared(ops), Operations: ops, Subject: x.subject, Group: x.group,
		}
		if snap := x.nodes[0].app.Snapshot(); snap != nil {
			tx.Pack(h, snap.TxLimits())
		}
		raw, err := tx.Sign(key, x.world.domain, h, payloads)
		if err != nil {
			x.t.Fatal(err)
		}
		if x.bits == 0 || tx.StampOf(raw, x.world.domain, tx.DefaultLimits()) == x.bits {
			return raw
		}
		x.world.nonce++
	}
}

// firstBlockWork is the work that a transaction declares before there is a state from which to read
// block_work.
const firstBlockWork = 60_000

// declared returns the work that a transaction declares for its SQL.
func (x *Script) declared(ops []*weirv1.Operation) uint64 {
	snap := x.nodes[0].app.Snapshot()
	if snap == nil && x.metered && ops[len(ops)-1].GetStatement() != nil {
		return firstBlockWork
	}
	if snap == nil || !snap.Rules().Supports(feature.DeclaredWork) ||
		ops[len(ops)-1].GetStatement() == nil && ops[0].GetImport() == nil {
		return 0
	}
	if x.DeclaredWork > 0 {
		return uint64(x.DeclaredWork)
	}
	return snap.TxLimits().Work - uint64(len(ops))
}

// Send runs one transaction in a block of its own.
func (x *Script) Send(ops []*weirv1.Operation, payload []byte) string {
	x.Block([][]byte{x.Sign(ops, payload)})
	res := x.LastBlock.Txs[0]
	if res.Rejected != nil {
		x.rewindLanes(ops)
		return describe(res.Rejected)
	}
	var out strings.Builder
	for _, op := range res.Ops {
		fmt.Fprintf(&out, "ok %d\n", op.Rows)
		for _, r := range op.Returned {
			if op.Part { // omit the work of a step, which changes with every price
				r = r[:len(r)-1]
			}
			out.WriteString(line(r))
		}
		for _, n := range op.Notices {
			fmt.Fprintf(&out, "NOTICE %s: %s\n", n.SQLState, n.Message)
		}
	}
	return out.String()
}

// rewindLanes takes back the sequence numbers of rejected batches.
func (x *Script) rewindLanes(ops []*weirv1.Operation) {
	for _, op := range ops {
		if r := op.GetAppend().GetRows(); r != nil {
			s, _ := x.lane(r.GetRelation())
			s.last, s.hash = r.GetFirstSeq()-1, [32]byte{}
			copy(s.hash[:], r.GetPrevious())
		}
	}
}

// Block runs one block on both nodes and checks every live view.
func (x *Script) Block(txs [][]byte) {
	x.t.Helper()
	if err := x.TryBlock(txs); err != nil {
		x.t.Fatal(err)
	}
	if x.SkipChecks {
		return
	}
	if err := x.checkViews(); err != nil {
		x.t.Fatal(err)
	}
	if err := checkNames(x.nodes[0].app.Snapshot()); err != nil {
		x.t.Fatal(err)
	}
	if err := checkIndexes(x.nodes[0].app.Snapshot()); err != nil {
		x.t.Fatal(err)
	}
	if snap := x.nodes[0].app.Snapshot(); snap.Catalog != x.compared {
		if err := checkStored(snap); err != nil {
			x.t.Fatal(err)
		}
		x.compared = snap.Catalog
	}
}

// manyRows returns a VALUES list of n consecutive integers, starting at from.
func manyRows(from, n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("(%d)", from+i)
	}
	return strings.Join(list, ",")
}

// paths returns the access paths of a query.
func (x *Script) paths(text string) string {
	snap := x.nodes[0].app.Snapshot()
	raws, err := sql.Parse(text)
	if err != nil {
		return describe(err)
	}
	st, err := sql.Bind(raws[0], snap.Catalog, x.reading())
	if err != nil {
		return describe(err)
	}
	return describePaths(snap, st.(*sql.Select).Plan)
}

// Query runs a query on the first node, and verifies a proof of the result if the query is
// provable.
func (x *Script) Query(text string) string {
	snap := x.nodes[0].app.Snapshot()
	raws, err := sql.Parse(text)
	if err != nil {
		return describe(err)
	}
	st, err := sql.Bind(raws[0], snap.Catalog, x.reading())
	if err != nil {
		return describe(err)
	}
	sel := st.(*sql.Select)
	role := x.binding().Role
	if exists, _ := auth.RoleExists(snap.AuthReader(), role); exists || x.actor != nil {
		if err := snap.MayRead(snap, role, sel.Plan); err != nil {
			return describe(err)
		}
	}
	if err := snap.Readable(sel.Plan); err != nil {
		return describe(err)
	}
	res, err := snap.Query(sel.Plan)
	if err != nil {
		return describe(err)
	}
	var out strings.Builder
	notices, err := snap.Notices(sel.Plan)
	if err != nil {
		return describe(err)
	}
	if !x.SkipChecks {
		x.prove(text, res, notices)
	}
	for _, n := range notices {
		fmt.Fprintf(&out, "NOTICE %s: %s\nHINT: %s\n", n.SQLState, n.Message, n.Hint)
	}
	for _, r := range visibleRows(res) {
		out.WriteString(line(r))
	}
	return out.String()
}

func (x *Script) status() string {
	var out strings.Builder
	snap := x.nodes[0].app.Snapshot()
	names := map[catalog.State]string{
		catalog.Live: "live", catalog.Backfilling: "backfilling", catalog.Suspended: "suspended",
	}
	for _, r := range snap.Catalog.All() {
		st, _ := snap.Status(r.ID)
		if r.Kind == catalog.View || r.Kind == catalog.Stream && len(st.CompleteFrom) > 0 {
			fmt.Fprintf(&out, "%d %s %s %s", r.ID, r.Name, names[st.State], st.Reason)
			if len(st.CompleteFrom) > 0 {
				fmt.Fprintf(&out, " complete from %d", st.CompleteFrom)
			}
			if late := snap.LeftOut(r.ID); late > 0 {
				fmt.Fprintf(&out, "%d late rows left out", late)
			}
			out.WriteString("\n")
		}
	}
	return out.String()
}

func line(vals []value.Datum) string {
	parts := make([]string, len(vals))
	for i, d := range vals {
		parts[i] = "NULL"
		if !d.IsNull() {
			parts[i] = string(value.AppendText(nil, d))
		}
	}
	return "  " + strings.Join(parts, " | ") + "\n"
}

// describe formats an error as a client sees it.
func describe(err error) string {
	state, msg, detail, hint := "?????", err.Error(), "", ""
	switch e := err.(type) {
	case *sql.Error:
		state, msg, detail, hint = e.SQLState, e.Message, e.Detail, e.Hint
	case *tx.Reject:
		state, msg, detail, hint = e.SQLState, e.Message, e.Detail, e.Hint
	case *value.Error:
		state, msg = e.SQLState, e.Msg
	case *pgwire.Error:
		state, msg, detail, hint = e.SQLState, e.Message, e.Detail, e.Hint
	}
	out := fmt.Sprintf("ERROR %s: %s\n", state, msg)
	if detail != "" {
		out += "DETAIL: " + detail + "\n"
	}
	if hint != "" {
		out += "HINT: " + hint + "\n"
	}
	return out
}
