package consensus

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cometbft/cometbft/blocksync"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/libs/service"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cosmos/gogoproto/proto"

	"weir/consensus/gossip"
	"weir/consensus/relay"
)

// This file lists what Weir assumes of CometBFT beyond its API. A change to any of it would
// compile, and then panic in a rare situation or have no visible effect.

// upstreamFields has the names and types of the fields that privateField reaches.
func upstreamFields() map[reflect.Type]map[string]string {
	pool := reflect.TypeFor[blocksync.BlockPool]()
	requesters, _ := pool.FieldByName("requesters")
	return map[reflect.Type]map[string]string{
		pool: {
			"mtx": "sync.Mutex", "peers": "map[p2p.ID]*blocksync.bpPeer", "startHeight": "int64",
			"requesters": "map[int64]*blocksync.bpRequester", "startTime": "time.Time",
		},
		requesters.Type.Elem().Elem(): {
			"mtx": "sync.Mutex", "block": "*types.Block", "gotBlockFrom": "p2p.ID",
		},
		reflect.TypeFor[blocksync.Reactor](): {
			"blockExec": "*state.BlockExecutor", "pool": "*blocksync.BlockPool",
			"intervalSwitchToConsensus": "time.Duration",
		},
		reflect.TypeFor[cs.State](): {
			"mtx": "sync.RWMutex", "state": "state.State", "blockExec": "*state.BlockExecutor",
			"wal": "consensus.WAL", "evsw": "events.EventSwitch",
			"decideProposal": "func(int64, int32)", "doPrevote": "func(int64, int32)",
		},
		reflect.TypeFor[cs.Reactor]():           {"rsMtx": "sync.RWMutex", "rs": "types.RoundState"},
		reflect.TypeFor[sm.BlockExecutor]():     {"evpool": "state.EvidencePool", "store": "state.Store"},
		reflect.TypeFor[service.BaseService]():  {"impl": "service.Service"},
		reflect.TypeFor[mempool.CListMempool](): {"txsAvailable": "chan struct {}"},
		reflect.TypeFor[p2p.Switch](): {
			"reactors": "map[string]p2p.Reactor", "reactorsByCh": "map[uint8]p2p.Reactor",
			"msgTypeByChID": reflect.TypeFor[map[byte]proto.Message]().String(),
		},
	}
}

func TestUpstreamFields(t *testing.T) {
	listed := map[string]bool{}
	for owner, fields := range upstreamFields() {
		for name, want := range fields {
			listed[name] = true
			if f, _ := owner.FieldByName(name); fmt.Sprint(f.Type) != want {
				t.Errorf("%v.%s has the type %v, but a call of privateField expects %s", owner, name, f.Type,
					want)
			}
		}
	}
	call := regexp.MustCompile(`privateField\(.*?, "(\w+)"\)`)
	for _, declaration := range declarations(t, ".") {
		for _, match := range call.FindAllStringSubmatch(declaration.text, -1) {
			if !listed[match[1]] {
				t.Errorf("%s uses the field %s, which upstreamFields lacks", declaration.name, match[1])
			}
		}
	}
}

// assumption is a text in a package of CometBFT, and the declarations that have it, in the order of
// their names. A declaration other than a function is named by its keyword.
type assumption struct{ pkg, text, in string }

// logged returns the start of a call that logs a message, or a longer one.
func logged(level, message string) string { return "." + level + `("` + message }

// upstreamTexts has the assumptions of each file.
var upstreamTexts = map[string][]assumption{
	"alarm.go": {
		{"consensus", logged("Error", failureMessage), "receiveRoutine"},
		{"node", logged("Error", joinMessage+`", "err", err`), "performStateSync"},
		{"evidence", logged("Error", evidenceMessage+`"`), "Receive"},
		{"p2p", `"Stopped accept routine, as transport is closed"`, "acceptRoutine"},
		{"node", logged("Error", `Error serving server", "err", err`), "startRPC"},
		{"blocksync", logged("Error", `Error stopping pool", "err", err`), "OnStop poolRoutine"},
	},
	"alarm_wal.go": {
		{"consensus", logged("Error", walMessages[0]), "newStep receiveRoutine"},
		{"consensus", logged("Error", walMessages[1]), "Write"},
		{"consensus", ".Error(`" + walMessages[2], "WriteSync"},
		{"consensus", logged("Error", walMessages[3]), "processFlushTicks"},
		{"libs/autofile", logged("Error", walMessages[4]), "checkHeadSizeLimit checkTotalSizeLimit"},
		{"consensus", logged("Error", walMessages[5]), "signAddVote"},
		{"consensus", logged("Error", flushMessage+`"`), "defaultDecideProposal"},
	},
	"block_sync.go": {
		{"blocksync", "peerConnWait = " + fmt.Sprint(peerConnWait.Seconds()) + " * time.Second", "const"},
		{
			"blocksync", "(pool *BlockPool) OnStart() error { pool.startTime = time.Now() " +
				"go pool.makeRequestersRoutine() return nil }", "OnStart",
		},
		{"blocksync", "func (pool *BlockPool) makeRequestersRoutine() {", "makeRequestersRoutine"},
		{"node", `AddReactor("` + blockSync + `"`, "createCometSwitch"},
	},
	"block_time.go": {
		{"state", "state.LastValidators", "Bootstrap Copy FromProto MakeBlock ToProto validateBlock"},
		{"state", "MedianTime(lastCommit, state.LastValidators)", "MakeBlock"},
		{
			"consensus", ".LastValidators",
			"recordMetrics updateToState votesFromExtendedCommit votesFromSeenCommit",
		},
		{"state", "tol := vopts.blockTimeTolerance; tol > 0 &&", "validateBlock"},
	},
	"check.go": {{"node", `genesisDocKey = []byte("genesisDoc")`, "var"}},
	"evidence_admission.go": {
		{"evidence", fmt.Sprintf("baseKeyCommitted = byte(0x%02x)", committedPrefix), "const"},
		{"evidence", fmt.Sprintf("baseKeyPending = byte(0x%02x) )", pendingPrefix), "const"},
	},
	"fetch.go":          {{"node", `AddReactor("` + reactorName + `"`, "createCometSwitch"}},
	"gossip/reactor.go": {{"node", `AddReactor("` + gossip.ReactorName + `"`, "createCometSwitch"}},
	"history/window.go": {
		{"store", `"H:%v"`, "calcBlockMetaKey"},
		{"store", `"C:%v"`, "calcBlockCommitKey"},
		{"state", `"validatorsKey:%v"`, "calcValidatorsKey"},
	},
	"proposal.go": {
		{"consensus", "cs.Logger" + logged("Info", proposalMessage+`"`), "addProposalBlockPart"},
	},
	"relay.go": {
		{
			"consensus", "subscriber = " + strconv.Quote(reactorListener),
			"subscribeToBroadcastEvents unsubscribeFromBroadcastEvents",
		},
	},
	"relay/reactor.go": {{"node", `AddReactor("` + relay.ReactorName + `"`, "createCometSwitch"}},
	"state_store.go": {
		{"state", "lastABCIResponseKey = []byte(" + strconv.Quote(lastResponseKey), "var"},
		{"state", "SetSync(lastABCIResponseKey", "SaveFinalizeBlockResponse"},
	},
	"wal_sync.go": {{"consensus", "cs.wal.FlushAndSync()", "defaultDecideProposal signVote"}},
	"wal_votes.go": {
		{"consensus", "msgInfo struct { Msg Message `json:\"msg\"` PeerID p2p.ID", "type"},
	},
}

func TestUpstreamTexts(t *testing.T) {
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/cometbft/cometbft").
		Output()
	if err != nil {
		t.Fatal(err)
	}
	packages := map[string][]declaration{}
	for file, assumptions := range upstreamTexts {
		for _, a := range assumptions {
			if packages[a.pkg] == nil {
				packages[a.pkg] = declarations(t, filepath.Join(strings.TrimSpace(string(root)), a.pkg))
			}
			var found []string
			for _, d := range packages[a.pkg] {
				if strings.Contains(d.text, a.text) {
					found = append(found, d.name)
				}
			}
			if slices.Sort(found); strings.Join(found, " ") != a.in {
				t.Errorf("%s expects %s in [%s] of CometBFT's package %s, but it is in %v", file, a.text, a.in,
					a.pkg, found)
			}
		}
	}
}

// declaration is a top-level declaration, with single spaces between the words of its text.
type declaration struct{ name, text string }

// declarations returns those of the package in a directory, without its tests.
func declarations(t *testing.T, dir string) (all []declaration) {
	t.Helper()
	names, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			words := strings.Fields(string(source[d.Pos()-file.FileStart : d.End()-file.FileStart]))
			one := declaration{words[0], strings.Join(words, " ")}
			if f, ok := d.(*ast.FuncDecl); ok {
				one.name = f.Name.Name
			}
			all = append(all, one)
		}
	}
	return all
}
