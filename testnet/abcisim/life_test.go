package abcisim

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/changefeed"
	"weir/protocol"
	"weir/protocol/feature"
)

var (
	lives   = flag.Uint64("lives", 1, "number of seeds for TestLife, from -seed on")
	lifeLog = flag.Bool("life-log", false, "print the transactions of TestLife")
)

// lifeSeeds are the default seeds. If they come to lack a kind, choose others below completeSeeds
// by the output of -v.
var lifeSeeds = []uint64{3, 4}

// The seeds below completeSeeds are short, but have all events and milestones.
const completeSeeds = 100

// lifeKinds are the events and comparisons that the default seeds must contain.
var lifeKinds = []string{
	"batches", "late batches", "wide numerics", "expiries", "updates", "payments", "groups",
	"failed statements of groups", "views read in groups", "resends", "resends of a predecessor",
	"plans", "plans that would lose totals", "inherited states", "replacements from a window",
	"reshaped views", "handovers", "rollbacks", "replaced procedures", "changed columns",
	"joint roles", "scripts", "scheduled scripts", "lapsed scripts", "withdrawn approvals",
	"changed thresholds", "changed tariffs", "closed periods", "refused changes", "suspensions",
	"repairs", "changed retentions", "replaced windows", "corrections", "erasures",
	"changed tables", "overlapping suspensions",
	"upgrades", "departures", "elections", "recoveries", "returns", "restarts", "imports",
	"upgrades to the newest version", "upgrades amid writes", "recurring runs", "late runs",
	"retried scripts", "ended scripts", "periods closed on schedule", "settled adjustments",
	"attested answers", "refused answers", "statements", "statements with adjustments",
	"row programs", "calls as row programs", "writes after a grant in their block",
	"writes after a revocation in their block", "changed callers", "refused payments",
	"staged jobs", "conflicts of jobs",
	"comparisons of links", "comparisons of changefeeds", "comparisons of totals", "proofs",
}

// TestLife runs a billing application of four organisations for months of block time, and compares
// it after every block with a model that forgets nothing. See doc.go.
func TestLife(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	counts, seeds := map[string]int{}, lifeSeeds
	if *seed != 0 {
		seeds = nil
		for i := range *lives {
			seeds = append(seeds, *seed+i)
		}
	}
	for _, s := range seeds {
		passed := t.Run(fmt.Sprint("seed ", s), func(t *testing.T) {
			l := newLife(t, s)
			l.run()
			t.Logf("lacks %q", missingKinds(l.counts))
			for kind, n := range l.counts {
				counts[kind] += n
			}
		})
		if !passed {
			t.Errorf("run it again: go test ./testnet/abcisim -run 'TestLife$' -v -seed %d "+
				"-lives 1 -life-log", s)
		}
	}
	t.Log(counts)
	if missing := missingKinds(counts); len(missing) > 0 && *seed == 0 {
		t.Errorf("no seed has %q", missing)
	}
}

func missingKinds(counts map[string]int) []string {
	return slices.DeleteFunc(slices.Clone(lifeKinds), func(k string) bool { return counts[k] > 0 })
}

const oneDay = 24 * time.Hour

// life is one seed of TestLife.
type life struct {
	*Script
	lifeModel
	draw   *rand.Rand // separate from the choices of crashes
	counts map[string]int
	// complete is set below completeSeeds.
	complete bool

	queue  []queuedTx // the next block
	sent   []queuedTx // writes that have been acknowledged
	agenda []laterTask

	logged          string // by logViews
	version         uint32 // of the protocol in the last block
	upgradeAt       int64  // the height of an upgrade that has been voted for, or 0
	unhashedImports bool   // a link has imported rows under version 3

	observed *followers // has the rows of every relation at every height
	feeds    []*follower
	source   *linkSource // nil until there is a link
	job      *stagedJob  // nil unless one is in progress
	// interruptedAt has the last height at which each view was suspended, or each table rewritten.
	interruptedAt map[uint32]int64
}

// queuedTx is a signed transaction. done receives its result, in the order of the block.
type queuedTx struct {
	raw   []byte
	text  string
	chain string
	done  func(tx.Result)
	// signAgain is set for a batch, which a restarted producer sends in another transaction.
	signAgain func() []byte
}

// laterTask is what an organisation has to do at a later time.
type laterTask struct {
	org string
	at  time.Time
	do  func()
}

func newLife(t *testing.T, seed uint64) *life {
	draw := rand.New(rand.NewPCG(seed, 74))
	version := drawOne(draw, 3, protocol.Newest-1, protocol.Newest-1, protocol.Newest)
	// Small backfills spread replacements and handovers over several blocks.
	x := NewScript(t, "orgs=(alpha, beta, gamma, delta)",
		fmt.Sprint("version=", version),
		fmt.Sprint("checkpoint_blocks=", drawOne(draw, 3, 10, 30)),
		fmt.Sprint("backfill_rows=", drawOne(draw, 40, 120, 100_000)))
	x.rng, x.SkipChecks = rand.New(rand.NewPCG(seed, 75)), true
	third := newNode()
	third.window, third.versions = scriptWindow, 1
	l := &life{
		Script: x, lifeModel: newLifeModel(), draw: draw, counts: map[string]int{},
		version: version, complete: seed < completeSeeds,
		interruptedAt: map[uint32]int64{},
		observed:      &followers{sim: x.sim, sources: map[*app.App]*changefeed.Source{}},
	}
	l.must(x.open(third))
	x.nodes = append(x.nodes, third)
	return l
}

func drawOne[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func (l *life) oneIn(n int) bool { return l.draw.IntN(n) == 0 }

// steps returns the length of the life: about seven weeks, or three months.
func (l *life) steps() int {
	if l.complete {
		return 70
	}
	return 130
}

// milestone happens at most once, from its step on as soon as it can.
type milestone struct {
	step int
	try  func() bool
}

func (l *life) drawMilestones() []milestone {
	steps := l.steps()
	if l.complete {
		steps /= 2
	}
	return []milestone{
		{l.draw.IntN(steps / 3), func() bool { return l.upgrade(4) }},
		{l.draw.IntN(steps * 2 / 3), func() bool { return l.upgrade(protocol.Newest) }},
		{l.draw.IntN(steps / 3), l.foundClearing},
		{l.draw.IntN(l.steps()), l.createLinks},
		{l.draw.IntN(steps * 3 / 2), l.depart},
		{l.draw.IntN(steps * 3 / 2), l.recoverNetwork},
		{l.draw.IntN(l.steps()), l.readmit},
	}
}

// drawEvents favours some events and omits others, which makes rare combinations more likely.
func (l *life) drawEvents() (events []func()) {
	for _, event := range []func(){
		l.replaceView, l.replaceView, l.rollBack, l.replaceProcedure, l.changeColumn,
		l.changeTariff, l.changeThreshold, l.closePeriod, l.actAlone, l.suspend, l.resend,
		l.restart, l.prove, l.changeRetention, l.replaceWindows, l.erase, l.changeTable,
		l.revokeBriefly, l.recur, l.changeCallers, l.delegate, l.beginJob,
	} {
		n := drawOne(l.draw, 0, 1, 1, 2, 4)
		if l.complete {
			n = 1
		}
		events = append(events, slices.Repeat([]func(){event}, n)...)
	}
	if l.complete { // their kinds take several of them
		events = append(events, l.closePeriod, l.recur, l.beginJob)
	}
	return events
}

func (l *life) run() {
	l.block()
	l.install()
	milestones, events := l.drawMilestones(), l.drawEvents()
	for step := range l.steps() {
		l.Advance(time.Duration(l.draw.IntN(drawOne(l.draw, 1, 36, 72))) * time.Hour)
		l.doTasks(func(t laterTask) bool { return !t.at.After(l.now) })
		l.write()
		for l.upgradeAt > l.Height()+1 && l.upgradeAt <= l.Height()+4 { // an upgrade under load
			l.block()
			l.write()
		}
		l.continueJob()
		if l.complete { // in rounds, so that none is left out
			if step%len(events) == 0 {
				l.draw.Shuffle(len(events), reflect.Swapper(events))
			}
			events[step%len(events)]()
		} else if len(events) > 0 {
			drawOne(l.draw, events...)()
		}
		milestones = slices.DeleteFunc(milestones,
			func(m milestone) bool { return m.step <= step && m.try() })
		l.vote()
		// Backfills and handovers are too brief for other events to meet them by chance.
		if l.unsettled() != "" && l.oneIn(2) {
			drawOne(l.draw, l.suspend, l.suspend, l.revokeBriefly, l.restart, l.replaceView,
				l.changeColumn, l.changeTable)()
		}
		if l.oneIn(4) {
			l.repair(false)
		}
		l.relay()
		if l.oneIn(3) {
			drawOne(l.draw, l.attestTotal, l.attestTotal, l.attestStatement)()
		}
		l.block()
		l.followFeeds()
	}
	l.settle()
}

// write adds some of the everyday transactions to the next block.
func (l *life) write() {
	for range 1 + l.draw.IntN(4) {
		drawOne(l.draw, l.appendUsage, l.appendUsage, l.retract, l.update, l.pay, l.sendGroup)()
	}
}

// settle ends all suspensions. Every view must then become readable, and so be compared, and every
// link and schedule must catch up. All closed periods must still have their statements.
func (l *life) settle() {
	l.doTasks(func(laterTask) bool { return true })
	for len(l.absent) > 0 { // a repair may need their approval
		l.readmit()
	}
	for i := 0; l.unsettled() != ""; i++ {
		if i == 300 {
			l.fatalf("%s does not settle\n%s", l.unsettled(), l.status())
		}
		l.repair(i > 100 && i%2 == 0)
		l.relay()
		l.block()
	}
	l.awaitSchedules()
	l.endSchedules()
	if l.clearing != nil {
		for _, month := range l.clearing.periods {
			l.attestPeriod(month)
		}
		l.block()
	}
	l.counts["blocks"] += int(l.Height())
	l.counts["days"] += int(l.now.Sub(start) / oneDay)
}

// doTasks runs the selected tasks, and removes them from the agenda.
func (l *life) doTasks(selected func(laterTask) bool) {
	l.agenda = slices.DeleteFunc(l.agenda, func(t laterTask) bool {
		if !selected(t) {
			return false
		}
		t.do()
		return true
	})
}

// submit adds a transaction to the next block.
func (l *life) submit(raw []byte, text string, done func(tx.Result)) {
	l.queue = append(l.queue, queuedTx{
		raw: raw, text: l.actor.role + ": " + text, chain: l.Domain().ChainID, done: done,
	})
}

// exec ends the next block with a transaction of an organisation, and returns its result.
func (l *life) exec(org string, statements ...string) tx.Result {
	var result tx.Result
	l.submitSQL(org, func(r tx.Result) { result = r }, statements...)
	l.block()
	return result
}

func (l *life) mustExec(org string, statements ...string) {
	l.t.Helper()
	l.expect(l.exec(org, statements...).Rejected, "")
}

// expect requires one of the given SQLSTATEs, where "" is success, and reports whether it is that.
func (l *life) expect(rej *tx.Reject, states ...string) bool {
	l.t.Helper()
	got := cmp.Or(rej, &tx.Reject{Message: "success"})
	if !slices.Contains(states, got.SQLState) {
		l.fatalf("got %s (%s), want one of %q", got.SQLState, got.Message, states)
	}
	return rej == nil
}

// block executes the queued transactions on all nodes, which must agree, and runs all checks.
func (l *life) block() {
	queue := l.queue
	l.queue = nil
	var txs [][]byte
	for _, s := range queue {
		txs = append(txs, s.raw)
	}
	l.must(l.TryBlock(txs))
	l.noteUpgrade()
	for i, r := range l.LastBlock.Txs {
		l.logf("%s\n\t%v", queue[i].text, r.Rejected)
		queue[i].done(r)
	}
	if panics := l.LastBlock.Panics; len(panics) > 0 {
		l.fatalf("a panic was contained: %v", panics)
	}
	l.logViews()
	l.check()
}

func (l *life) restart() {
	l.counts["restarts"]++
	l.must(l.crash(drawOne(l.draw, l.nodes...)))
}

func (l *life) supports(f feature.Since) bool { return l.Snapshot().Rules().Supports(f) }

// upgraded reports whether the network has left protocol version 3.
func (l *life) upgraded() bool { return l.supports(feature.JointRoles) }

func (l *life) logf(format string, args ...any) {
	if *lifeLog {
		l.t.Logf("height %d, %s: %s", l.Height(), l.now.Format(time.DateTime),
			fmt.Sprintf(format, args...))
	}
}

func (l *life) fatalf(format string, args ...any) {
	l.t.Helper()
	l.t.Fatalf("%s, height %d: %s", l.t.Name(), l.Height(), fmt.Sprintf(format, args...))
}

func (l *life) must(err error) {
	l.t.Helper()
	if err != nil {
		l.fatalf("%v", err)
	}
}

var liveViews = regexp.MustCompile(`.* live .*\n`)

// logViews prints the views that are not live, whenever that list changes.
func (l *life) logViews() {
	if !*lifeLog {
		return
	}
	text := liveViews.ReplaceAllString(l.status(), "")
	for _, s := range l.Snapshot().Catalog.Successors() {
		st, _ := l.Snapshot().Status(s.ID)
		text += fmt.Sprintf("successor of %d: state %d %s\n", s.Of, st.State, st.Reason)
	}
	if text != l.logged {
		l.logf("not live: %s", strings.ReplaceAll(text, "\n", "; "))
		l.logged = text
	}
}
