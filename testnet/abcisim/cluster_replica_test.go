package abcisim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/consensus"
	"weir/consensus/simulator"
	"weir/ledger/layout"
	"weir/ledger/store"
)

// replica is a node of a cluster.
type replica struct {
	node // with the application of its last process
	name string
	// twin is set if another replica has the same key. Twins equivocate without any malicious code
	// (Bano et al., "Twins: BFT Systems Made Robust").
	twin         bool
	skew         time.Duration
	deceived     bool // twins send it forged proposals
	disk         *disk
	process      *process // nil while it is down
	restart      time.Time
	acknowledged int64 // the highest block that it has reported to clients
	damaged      bool  // its disk may be corrupt, so it may stop; it must still not be wrong
	forgetful    bool  // it has lost its WAL or its signing state, or rejoined
	votedAt      int64 // the height at which it was last seen running
	votes        int   // its own at that height

	side      int // of a partition
	mute      bool
	withholds bool // the parts of blocks
}

// process is one life of a replica. It shares nothing with others, whose timers may fire together.
type process struct {
	*app.App
	machine    *simulator.Machine
	started    atomic.Pointer[simulator.Machine] // the same, for its own goroutines
	rng        *rand.Rand
	disk       *disk
	dropsSyncs bool
	executing  execution
	committed  []execution // not yet checked

	power     sync.Mutex // keeps all goroutines from writing and sending while the disk is copied
	stepsLeft int        // until the power fails; 0: it does not
	// remains is the disk at the moment of the failure. Whatever the process does later is ignored.
	remains *disk
	err     error
	exit    error // the reason why the process ends by itself
}

type execution struct {
	request  *abci.RequestFinalizeBlock
	response *abci.ResponseFinalizeBlock
	// acknowledged is false if the power failed during Commit. The block may be durable all the same.
	acknowledged bool
}

// step is a moment at which the power may fail.
func (p *process) step() {
	p.power.Lock()
	defer p.power.Unlock()
	if p.stepsLeft--; p.stepsLeft == 0 {
		p.keepRemains()
	}
}

func (p *process) losePower() {
	p.power.Lock()
	defer p.power.Unlock()
	p.keepRemains()
}

func (p *process) keepRemains() {
	if p.remains == nil {
		remains, err := p.disk.afterPowerLoss(p.rng)
		p.remains, p.err = remains, errors.Join(p.err, err)
	}
}

func (p *process) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	response, err := p.App.FinalizeBlock(ctx, r)
	p.executing = execution{request: r, response: response}
	return response, err
}

// blocksPerTick paces a sole validator. Its blocks take no virtual time, so the clock would stand
// still for as long as it has a backfill or a training to continue. That includes a process that
// has lost power, which runs until the end of the tick.
const blocksPerTick = 4

func (p *process) Commit(ctx context.Context, r *abci.RequestCommit) (*abci.ResponseCommit, error) {
	p.step()
	powered := p.remains == nil
	response, err := p.App.Commit(ctx, r)
	if p.executing.acknowledged = p.remains == nil; err == nil && powered {
		p.committed = append(p.committed, p.executing)
	}
	if m := p.started.Load(); m != nil && (!powered || len(p.committed) >= blocksPerTick) {
		m.DelayNextHeight(time.Second)
	}
	return response, err
}

// forbiddenLog matches failures that a node survives: a contained panic, and a rejected proposal.
// Forged proposals must be discarded before they are validated.
var forbiddenLog = regexp.MustCompile(
	"contained an internal error|deems this block invalid|rejected a proposed block|" +
		"WAL does not contain #ENDHEIGHT for [1-9]|Corrupted entry")

// Write reads the log of a process.
func (p *process) Write(line []byte) (int, error) {
	if p.remains == nil && forbiddenLog.Match(line) {
		p.err = fmt.Errorf("a node logs %.2000s", line)
	}
	return len(line), nil
}

func (r *replica) powered() bool { return r.process != nil && r.process.remains == nil }

// running reports whether a replica takes part in consensus.
func (r *replica) running() bool {
	return r.powered() && r.process.machine.Err() == nil && !r.process.machine.Syncing()
}

// guarded calls f, which uses a replica's application as a session does. If that finds the ledger
// corrupt, the process exits.
func (r *replica) guarded(f func() error) (err error) {
	defer func() {
		if r.damaged && layout.IsDamage(err) {
			r.process.exit, err = err, nil
		}
	}()
	defer app.Recover(&err)
	return f()
}

func (c *cluster) boot(r *replica) (err error) {
	p := &process{
		rng: rand.New(rand.NewPCG(c.rng.Uint64(), 0)), disk: r.disk, dropsSyncs: c.bug == droppedSync,
	}
	log := slog.New(slog.NewTextHandler(p, &slog.HandlerOptions{Level: slog.LevelError}))
	if *clusterLog {
		log = slog.New(slog.NewTextHandler(io.MultiWriter(p, os.Stdout), nil)).With("node", r.name)
	}
	p.App, err = app.New(app.Config{
		AdmitOnOldVersions: true,
		Domain:             c.world.domain, Founders: c.council.founders, Each: backwards,
		Store: poweredStore{r.disk.store("ledger"), p}, StateBytes: -c.rng.IntN(2),
		Window: r.window, SnapshotBlocks: r.snapshots, Log: log,
	})
	if err != nil {
		return err
	}
	config := consensus.Config{
		Home: r.disk.home, App: p, Backend: store.BackendMemory, Logger: log,
		DBWrap: func(name string, db cmtdb.DB) (cmtdb.DB, error) {
			return mirror(db, poweredStore{r.disk.store(name), p})
		},
	}
	start := simulator.Start
	if c.mesh != nil {
		start = simulator.StartWithReactors
	}
	if p.machine, err = start(context.Background(), config, r.skew); err != nil {
		return err
	}
	p.started.Store(p.machine)
	synctest.Wait()
	if height, _ := p.machine.Round(); height <= r.acknowledged && !r.damaged {
		return fmt.Errorf("block %d, which it had acknowledged, is lost", r.acknowledged)
	}
	r.process, r.app = p, p.App
	return nil
}

// supervise acts as a replica's operator. It checks what the replica has committed, restarts it
// some time after a loss of power, and lets it rejoin if it stops on a damaged disk.
func (c *cluster) supervise(r *replica) error {
	p := r.process
	if p == nil {
		if time.Now().Before(r.restart) {
			return nil
		}
		if err := c.boot(r); err != nil {
			return c.stopped(r, fmt.Errorf("%s does not restart: %w", r.name, err))
		}
		p = r.process
	}
	for _, e := range p.committed {
		if e.acknowledged {
			r.acknowledged = max(r.acknowledged, e.request.Height)
		}
		if err := c.check(e); err != nil {
			return fmt.Errorf("%s, height %d: %w", r.name, e.request.Height, err)
		}
	}
	p.committed = nil
	switch exit := errors.Join(p.exit, p.machine.Err()); {
	case p.remains != nil:
		c.counts["power losses"]++
		c.logf("%s loses power after block %d", r.name, r.acknowledged)
		r.disk = p.remains
		return errors.Join(p.err, c.shutDown(r), c.tamper(r))
	case exit != nil:
		p.losePower()
		r.disk = p.remains
		return errors.Join(p.err, c.shutDown(r),
			c.stopped(r, fmt.Errorf("%s has stopped: %w", r.name, exit)))
	case p.machine.Joining():
		return c.fetchSnapshot(r)
	case p.machine.Syncing(): // it replays its WAL afterwards
		return p.err
	}
	return errors.Join(p.err, r.checkVotes())
}

// checkVotes checks that a replica with a sound disk keeps its votes and its lock across restarts.
// Losing them leads to a fork or a halt only under rare schedules.
func (r *replica) checkVotes() error {
	height, _ := r.process.machine.Round()
	votes, unlocked := r.process.machine.OwnVotes()
	if !r.twin && !r.damaged && !r.forgetful && (unlocked || height == r.votedAt && votes < r.votes) {
		return fmt.Errorf("after a restart, %s has %d of its %d votes at height %d; unlocked: %t",
			r.name, votes, r.votes, height, unlocked)
	}
	r.votedAt, r.votes = height, votes
	return nil
}

func (c *cluster) shutDown(r *replica) error {
	machine := r.process.machine
	r.process, r.restart = nil, time.Now().Add(c.upTo(4*time.Second))
	return machine.Stop()
}

// stopped returns the reason why a replica has stopped, unless a fault explains it.
func (c *cluster) stopped(r *replica, reason error) error {
	if c.logf("%v", reason); !r.damaged {
		return reason
	}
	c.counts["stops on a damaged disk"]++
	return c.rejoin(r, false)
}
