package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
	"weir/stream/value"
)

var (
	dishonestSeeds = flag.Uint64("dishonest.seeds", 0,
		"number of seeds for TestDishonestMember, from -seed on; 0: the default ones")
	dishonestLog = flag.Bool("dishonest.log", false, "print each transaction of that test")
)

// TestDishonestMember lets mallory, one of four organisations, send random statements, votes and
// stake operations between the steps of the others' work. dishonestRun.check has the invariants.
func TestDishonestMember(t *testing.T) {
	first, count := max(*seed, 1), *dishonestSeeds
	isDefault := *seed == 0 && count == 0
	if isDefault {
		count = uint64(len(dishonestFills))
	}
	accepted := map[string]int{}
	for s := first; s < first+max(count, 1); s++ {
		if !t.Run(fmt.Sprint("seed", s), func(t *testing.T) { runDishonest(t, s, accepted) }) {
			t.Errorf("replay: go test ./testnet/abcisim -run 'TestDishonestMember$' -seed %d "+
				"-dishonest.log", s)
		}
	}
	t.Log("accepted: ", accepted)
	kinds := []string{"group", "batch", "fill", "reset", "lure", "repeated statement"}
	for _, k := range dishonestKinds {
		kinds = append(kinds, k.name)
	}
	for _, kind := range kinds {
		if isDefault && accepted[kind] == 0 {
			t.Errorf("no operation of the kind %q was accepted", kind)
		}
	}
}

var honestOrgs = []string{"alpha", "beta", "gamma"}

// dishonestRun is one seed of the search.
type dishonestRun struct {
	*Script
	rand     *rand.Rand
	accepted map[string]int          // mallory's operations, by kind
	serial   int                     // last number that has replaced a #
	proposal int64                   // last proposal of an honest member
	agreed   []string                // result of protected after the last honest step
	last     string                  // mallory's last transaction, for reports
	rows     map[storedRows][]string // cache of rowsOf
}

func runDishonest(t *testing.T, seed uint64, accepted map[string]int) {
	policy := []string{auth.Authority, auth.Stake, auth.Delegated}[seed%3]
	d := &dishonestRun{
		Script: SingleNode(t, "orgs=(alpha, beta, gamma, mallory) views=64 policy="+policy,
			fmt.Sprintf("epoch_ms=%d evidence_ms=%d", epochMS, 3*epochMS)),
		rand: rand.New(rand.NewPCG(seed, 74)), accepted: accepted, serial: 100,
		rows: map[storedRows][]string{},
	}
	if policy != auth.Authority {
		d.units = 4000
	}
	for _, step := range dishonestSetUp {
		d.honest(step)
	}
	if d.units > 0 { // this leaves mallory with more than a third of the weight
		d.honest(honestStep{"beta", "CALL unbond('<beta>', 500)"})
		d.honest(honestStep{"gamma", "CALL unbond('<gamma>', 800)"})
	}
	d.work(8)
	d.useUp(dishonestFills[seed%uint64(len(dishonestFills))])
	d.work(0)
	if unbonding := members.Read(d.Snapshot(), &members.Unbonding); slices.ContainsFunc(unbonding,
		func(row []value.Datum) bool { return !isMallorys(row[0].S) }) {
		t.Fatalf("obstruction: stake is still unbonding: %s", d.council)
	}
	for _, step := range honestEnd {
		d.honest(step)
	}
	for range 40 {
		d.Block(nil)
	}
	if power, _ := d.power(); power > 0 {
		t.Fatalf("mallory keeps power after its removal: %s", d.council)
	}
}

func (d *dishonestRun) pick(from []string) string { return from[d.rand.IntN(len(from))] }

func (d *dishonestRun) log(who, text, result string) {
	if *dishonestLog {
		fmt.Printf("%d %s: %.2000s\n\t%s\n", d.Height(), who, d.abbreviateKeys(text),
			strings.TrimSpace(result))
	}
}

// signAs signs with the admin key of a role, in a lane of its own.
func (d *dishonestRun) signAs(role string) {
	d.actor = &actor{role: role, key: OrgKey(role), writer: "w"}
}

// honest runs a step of the honest members, which must succeed.
func (d *dishonestRun) honest(step honestStep) {
	d.t.Helper()
	switch step.who {
	case "wait":
		d.Advance(8 * 24 * time.Hour)
	case "leave":
		groups, err := auth.DirectGroups(d.Snapshot().Reader(units.KindAuth), "alpha_clerk")
		if err != nil {
			d.t.Fatal(err)
		} else if len(groups) > 0 {
			d.honest(honestStep{"alpha", "REVOKE " + strings.Join(groups, ", ") + " FROM alpha_clerk"})
		}
	case "abandon": // 55000 means that no other organisation uses the object
		d.signAs("alpha")
		if out := d.Exec(step.text, false); outcome(out) != "yes" && outcome(out) != "55000" {
			d.t.Fatalf("obstruction: %s\n%s", step.text, out)
		}
	case "check":
		if d.signAs("alpha"); d.Query(step.text) != "  t\n" {
			d.t.Fatalf("obstruction: %s returns %s", step.text, d.Query(step.text))
		}
	case "vote":
		for _, org := range honestOrgs[1:] {
			if d.stateOfProposal() == members.Open {
				d.honest(honestStep{org, fmt.Sprintf("CALL vote(%d, true)", d.proposal)})
			}
		}
		if state := d.stateOfProposal(); state != members.Passed {
			d.t.Fatalf("obstruction: proposal %d is %s", d.proposal, state)
		}
	default:
		d.signAs(step.who)
		out := d.Exec(d.expandNames(step.text), false)
		if d.log(step.who, step.text, out); strings.Contains(out, "ERROR") {
			d.t.Fatalf("obstruction: %s: %s\n%s", step.who, step.text, out)
		}
		if strings.HasPrefix(step.text, "CALL propose") {
			d.proposal = int64(d.StoredRows("weir_proposals"))
		}
	}
	d.Block(nil) // for backfills and cleanup
	d.agreed = d.protected()
}

func (d *dishonestRun) stateOfProposal() string {
	return members.Read(d.Snapshot(), &members.Proposals, value.NewInt8(d.proposal))[0][3].S
}

// work runs the honest tasks in random order, with n actions of mallory before each step.
func (d *dishonestRun) work(n int) {
	for _, task := range d.rand.Perm(len(honestTasks)) {
		if n > 0 {
			d.send("reset", dishonestReset...)
		}
		d.serial++
		number := fmt.Sprint(d.serial)
		for _, step := range honestTasks[task] {
			d.misbehave(n)
			d.honest(honestStep{step.who, strings.ReplaceAll(step.text, "#", number)})
		}
	}
}

func (d *dishonestRun) pickKind() dishonestKind {
	for {
		if k := dishonestKinds[d.rand.IntN(len(dishonestKinds))]; d.rand.IntN(4) < k.weight {
			return k
		}
	}
}

// misbehave lets mallory take n random actions.
func (d *dishonestRun) misbehave(n int) {
	for range n {
		switch roll := d.rand.IntN(100); {
		case roll < 4:
			d.send("group", d.fill("{write}"), d.fill("{statement}"), d.fill("{write}"))
		case roll < 6:
			d.sendBatch()
		case roll < 8:
			d.repeatHonestStatement()
		case roll < 10:
			d.disturb()
		default:
			kind := d.pickKind()
			for text := range strings.SplitSeq(d.fill(d.pick(kind.templates)), " ;; ") {
				if lure, is := strings.CutPrefix(text, "alpha: "); is {
					d.lure(lure)
				} else {
					d.send(kind.name, text)
				}
			}
		}
	}
}

// send runs mallory's statements as one transaction or group, with any key that it has.
func (d *dishonestRun) send(kind string, texts ...string) (accepted bool) {
	d.signAs("mallory")
	if kind != "fill" && kind != "reset" {
		switch d.rand.IntN(24) {
		case 0:
			d.actor.key = GatewayKey("mallory")
		case 1:
			d.signAs("mallory1")
		case 2:
			d.actor.role, d.actor.key = d.fill("{honest}"), GatewayKey("mallory")
		}
	}
	h := &weirv1.Header{
		Role: d.actor.role, ValidUntil: uint64(d.Height() + 100), Nonce: d.NextNonce(),
		Group: kind == "group",
	}
	for _, text := range texts {
		h.Operations = append(h.Operations, tx.StatementOp(d.expandNames(text)))
	}
	h.Quota = d.declared(h.Operations) / 10 // enough, and ends endless routines sooner
	if kind == "fill" || kind == "reset" {
		h.Quota *= 10
	}
	raw, err := tx.Sign(d.actor.key, d.Domain(), h, nil)
	if err != nil {
		d.t.Fatal(err)
	}
	return d.run(kind, strings.Join(texts, "; "), raw)
}

// run executes a block that ends with a transaction of mallory, and checks the invariants.
func (d *dishonestRun) run(kind, text string, txs ...[]byte) (accepted bool) {
	d.last = text
	was := d.stateOfProposal()
	d.Block(txs)
	result := d.LastBlock.Txs[len(txs)-1]
	seen := fmt.Sprintf("%+v", result)
	if r := result.Rejected; r != nil {
		seen += fmt.Sprintf("%+v", *r)
	}
	accepted = result.Rejected == nil
	for _, op := range result.Ops {
		for _, row := range op.Returned {
			seen += line(row)
		}
		if op.Failure != nil {
			seen += fmt.Sprintf("%+v", *op.Failure)
		}
	}
	if d.log(d.actor.role, text, fmt.Sprint(result.Rejected)); accepted {
		d.accepted[kind]++
	}
	if strings.Contains(seen, "XX000") {
		d.t.Fatalf("internal error: %s\n%s", text, seen)
	}
	if kind != "lure" && strings.Contains(seen, hiddenFromMallory) {
		d.t.Fatalf("a hidden value is returned: %s\n%s", text, seen)
	}
	if was == members.Open && d.stateOfProposal() == members.Passed {
		d.agreed = d.protected() // mallory has cast the deciding vote for an honest proposal
	}
	if d.check(); accepted {
		d.checkHidden()
	}
	return accepted
}

// lure has alpha run code of mallory. It may fail, but must do no harm.
func (d *dishonestRun) lure(text string) {
	d.signAs("alpha")
	d.DeclaredWork = 200_000
	raw := d.Sign([]*weirv1.Operation{tx.StatementOp(text)}, nil)
	d.DeclaredWork = 0
	d.run("lure", text, raw)
}

// repeatHonestStatement sends alpha's statement again in the same block, where its plan is cached.
func (d *dishonestRun) repeatHonestStatement() {
	text := d.pick([]string{
		"/* weir:outcome */ SELECT alpha.lookup(1)", "/* weir:outcome */ SELECT alpha.reveal(1)",
		"UPDATE alpha.inbox SET v = v WHERE id = 1 RETURNING v",
		"UPDATE alpha.parent SET v = v WHERE id = 1 RETURNING v",
	})
	d.DeclaredWork = 200_000
	d.signAs("alpha")
	first := d.SignSQL(text)
	d.signAs("mallory")
	second := d.SignSQL(text)
	d.DeclaredWork = 0
	d.run("repeated statement", text, first, second)
}

// sendBatch appends signed rows to a stream.
func (d *dishonestRun) sendBatch() {
	d.signAs("mallory")
	text := "INSERT INTO " + d.pick([]string{"mallory.s", "alpha.events"}) + " VALUES (1, 'x')"
	raws, err := sql.Parse(text)
	if err != nil {
		d.t.Fatal(err)
	}
	op, payload, err := d.operation(raws[0])
	if err != nil {
		d.t.Fatal(err)
	}
	if ops := []*weirv1.Operation{op}; !d.run("batch", text, d.Sign(ops, payload)) {
		d.rewindLanes(ops)
	}
}

// disturb silences mallory's validators, wakes them, or lets one sign twice.
func (d *dishonestRun) disturb() {
	name := d.fill(d.pick([]string{"mallory", "mallory{id}"}))
	switch d.rand.IntN(8) {
	case 0:
		d.council.accuse(name, d.Height(), d.now)
	case 1, 2, 3:
		clear(d.council.silent)
	default:
		d.council.silent[name] = true
	}
	d.log("validators", name, fmt.Sprint("silent: ", d.council.silent, d.council.faults))
}

// useUp repeats statements in ever smaller transactions, until even one is refused.
func (d *dishonestRun) useUp(template string) {
	for n := 64; n > 0; {
		var texts []string
		for range n {
			d.serial++
			texts = append(texts,
				strings.Split(strings.ReplaceAll(template, "#", fmt.Sprint(d.serial)), "; ")...)
		}
		if !d.send("fill", texts...) {
			n /= 4
		}
	}
}
