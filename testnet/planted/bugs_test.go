package planted

import (
	"flag"
	"strings"
	"testing"
)

var long = flag.Bool("planted", false, "plant the bugs and search for them, which takes minutes")

// search is a test that generates its cases. None of them is aimed at a bug.
type search struct{ pkg, args string }

var (
	cluster    = search{"testnet/abcisim", "-test.run=TestCluster$ -seed=1 -clusters=60"}
	reactors   = search{"testnet/abcisim", "-test.run=TestClusterWithReactors -seed=2 -clusters=60"}
	slowBlocks = search{"testnet/blockfuzz", "-test.run=TestSweep -sweep"}
	amnesia    = search{"testnet/abcisim", "-test.run=TestNoRoleDiscards -amnesia -totals.seeds=10"}
	postgres   = search{"node", "-test.run=TestSearchPrograms -sqldiff.statements=20000"}
)

var bugs = []struct {
	name string
	edit
	search
	symptom string // a regular expression
}{
	{"skipped-retraction", edit{
		"app/execute/tree_writes.go", "	w := b.writesOf(v.ID, v.Changes)\n",
		`if n := len(v.Changes); planted == "skipped-retraction" && n > 1 && v.Changes[n-1].Value == nil {
			v.Changes = v.Changes[:n-1]
		}
		w := b.writesOf(v.ID, v.Changes)
		`,
	}, cluster, `view \w+ differs from the oracle`},
	{"map-order", edit{
		"app/execute/index.go", "	for _, k := range b.fillingIndexes() {\n		for k.Filling",
		`list := b.fillingIndexes()
		if planted == "map-order" {
			list = slices.Concat(slices.Collect(maps.Values(b.x.Indexes))...)
		}
		for _, k := range list {
			for k.Filling`,
	}, cluster, `the outcome is app hash`},
	{"status-only-in-memory", edit{
		"app/replicated/state.go", "		st.State, st.Reason, st.Links = to, reason, \"\"\n",
		`st.State, st.Reason, st.Links = to, reason, ""
		if planted == "status-only-in-memory" && to == catalog.Suspended {
			st.Links = "not stored"
		}
		`,
	}, amnesia, `after a restart, \w+ has the status`},
	{"dropped-fsync", edit{
		"consensus/restored.go", "	return blocks.NewBlockStore(synced{blockDB})",
		`if planted == "dropped-fsync" {
			return blocks.NewBlockStore(blockDB).SaveSeenCommit(c.Height, c)
		}
		return blocks.NewBlockStore(synced{blockDB})`,
	}, cluster, `does not restart: .*last commit`},
	{"no-fallback-from-compact-blocks", edit{
		"consensus/relay/reactor.go", "	l := linkOf(e.Src)\n",
		`l := linkOf(e.Src)
		if _, part := e.Message.(*cmtcons.BlockPart); planted == "no-fallback-from-compact-blocks" &&
			(part || e.ChannelID == fetchChannel) {
			return
		}
		`,
	}, reactors, `no progress`},
	{"block-sync-waits-for-every-peer", edit{
		"consensus/block_sync.go", "	ctx, cancel := context.WithTimeout(ctx, peerHeightsWait)\n",
		`wait := peerHeightsWait
		if planted == "block-sync-waits-for-every-peer" {
			wait, validators = time.Hour, 6
		}
		ctx, cancel := context.WithTimeout(ctx, wait)
		`,
	}, reactors, `is syncing at`},
	{"unchecked-list", edit{
		"consensus/gossip/reactor.go", "if len(list)%len(id{}) != 0 ||",
		`if len(list)%len(id{}) != 0 && planted != "unchecked-list" ||`,
	}, reactors, `runtime error: .* on channel 58`},
	{"read-without-quorum", edit{
		"consensus/readindex/round.go", "		if t.confirmed() {",
		`if t.confirmed() || planted == "read-without-quorum" && len(t.heights) > 0 {`,
	}, reactors, `stale read`},
	{"write-after-sleep", edit{
		"consensus/pacemaker.go", "s != nil && s.outdated() {",
		`s != nil && s.outdated() && planted != "write-after-sleep" {`,
	}, reactors, `outdated time`},
	{"timeouts-stay-short", edit{
		"consensus/timeouts.go", "	c.TimeoutCommit, c.SkipTimeoutCommit = t.commit, t.skipCommit\n",
		`c.TimeoutCommit, c.SkipTimeoutCommit = t.commit, t.skipCommit
		if planted == "timeouts-stay-short" && t.propose == 0 {
			c.TimeoutProposeDelta = 0
		}
		`,
	}, reactors, `no progress`},
	{"unmetered-loop", edit{
		"stream/operator/pattern/match.go", "	s := newMatchSearch(ctx, m.spec, m.in)\n",
		`s := newMatchSearch(ctx, m.spec, m.in)
		if planted == "unmetered-loop" {
			s.ctx = &operator.Context{Errors: ctx.Errors}
		}
		`,
	}, slowBlocks, `(?s)(seed \d+: block \d+: load|a program runs away).*(pattern|per match)`},
	{"dropped-join-condition", edit{
		"stream/sql/bind/dml_change.go", "b.rules.Has(legacy.WritesIgnoreJoinConditions)",
		`b.rules.Has(legacy.WritesIgnoreJoinConditions) || planted == "dropped-join-condition"`,
	}, postgres, `(?s)seed \d+: .*(UPDATE|DELETE) [^\n]* JOIN `},
}

func bugEdits() (edits []edit) {
	for _, bug := range bugs {
		edits = append(edits, bug.edit)
	}
	return edits
}

// TestEditsApply keeps the edits in step with the sources.
func TestEditsApply(t *testing.T) {
	_, edits := features(t)
	editedSources(t, edits)
	editedSources(t, bugEdits())
}

func TestPlantedBugsAreFound(t *testing.T) {
	if !*long {
		t.Skip("it compiles the repository again: pass -planted")
	}
	b := newBuild(t, bugEdits())
	for _, bug := range bugs {
		b.expect(t, bug.name, bug.symptom, bug.pkg, strings.Fields(bug.args)...)
	}
}
