package abcisim

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"testing/synctest"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/consensus"
	"weir/ledger/store"
)

// replica is a node of a cluster.
type replica struct {
	name string
	// twin is set if another replica has the same key. Twins equivocate without any malicious code
	// (Bano et al., "Twins: BFT Systems Made Robust").
	twin         bool
	skew         time.Duration
	disk         *disk
	process      *process // nil while it is down
	restart      time.Time
	acknowledged int64 // the highest block that it has reported to clients

	side      int // of a partition
	mute      bool
	withholds bool // the parts of blocks
}

// process is one life of a replica. It shares nothing with others, whose timers may fire together.
type process struct {
	*app.App
	machine    *consensus.Machine
	rng        *rand.Rand
	disk       *disk
	dropsSyncs bool
	executing  execution
	committed  []execution // not yet checked

	stepsLeft int // until the power fails; 0: it does not
	// remains is the disk at the moment of the failure. Whatever the process does later is ignored.
	remains *disk
	err     error
}

type execution struct {
	request  *abci.RequestFinalizeBlock
	response *abci.ResponseFinalizeBlock
}

// step is a moment at which the power may fail.
func (p *process) step() {
	if p.stepsLeft--; p.stepsLeft == 0 {
		p.losePower()
	}
}

func (p *process) losePower() {
	if p.remains == nil {
		p.remains, p.err = p.disk.afterPowerLoss(p.rng)
	}
}

func (p *process) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	response, err := p.App.FinalizeBlock(ctx, r)
	p.executing = execution{r, response}
	return response, err
}

func (p *process) Commit(ctx context.Context, r *abci.RequestCommit) (*abci.ResponseCommit, error) {
	p.step()
	response, err := p.App.Commit(ctx, r)
	if err == nil && p.remains == nil {
		p.committed = append(p.committed, p.executing)
	}
	return response, err
}

func (r *replica) running() bool {
	return r.process != nil && r.process.remains == nil && r.process.machine.Err() == nil
}

func (c *cluster) boot(r *replica) (err error) {
	p := &process{
		rng: rand.New(rand.NewPCG(c.rng.Uint64(), 0)), disk: r.disk, dropsSyncs: c.bug == droppedSync,
	}
	p.App, err = app.New(app.Config{
		Domain: c.world.domain, Founders: c.council.founders, Each: backwards,
		Store: poweredStore{r.disk.store("ledger"), p}, StateBytes: -c.rng.IntN(2),
	})
	if err != nil {
		return err
	}
	config := consensus.Config{
		Home: r.disk.home, App: p, Backend: store.BackendMemory,
		DBWrap: func(name string, db cmtdb.DB) (cmtdb.DB, error) {
			return mirror(db, poweredStore{r.disk.store(name), p})
		},
	}
	if *clusterLog {
		config.Logger = slog.New(slog.NewTextHandler(os.Stdout, nil)).With("node", r.name)
	}
	if p.machine, err = consensus.StartMachine(context.Background(), config, r.skew); err != nil {
		return fmt.Errorf("%s does not restart: %w", r.name, err)
	}
	synctest.Wait()
	if height, _ := p.machine.Round(); height <= r.acknowledged {
		return fmt.Errorf("%s restarts without block %d, which it had acknowledged", r.name,
			r.acknowledged)
	}
	r.process = p
	return nil
}

// supervise checks what a replica has committed, and restarts it some time after a loss of power.
func (c *cluster) supervise(r *replica) error {
	p := r.process
	if p == nil {
		if time.Now().Before(r.restart) {
			return nil
		}
		return c.boot(r)
	}
	for _, e := range p.committed {
		r.acknowledged = max(r.acknowledged, e.request.Height)
		if err := c.check(e); err != nil {
			return fmt.Errorf("%s, height %d: %w", r.name, e.request.Height, err)
		}
	}
	p.committed = nil
	if err := p.machine.Err(); err != nil && !r.twin {
		return fmt.Errorf("%s has stopped: %w", r.name, err)
	}
	if p.remains == nil {
		return p.err
	}
	c.counts["power losses"]++
	c.logf("%s loses power after block %d", r.name, r.acknowledged)
	r.process, r.disk, r.restart = nil, p.remains, time.Now().Add(c.upTo(4*time.Second))
	return p.machine.Stop()
}
