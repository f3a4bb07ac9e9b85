package node_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/internal/longtest"
	"weir/protocol"
	"weir/stream/value"
)

// TestKilledReadersResumeExactlyOnce runs source readers without local state that write numbers to
// two streams as the same producer, with 8 transactions in flight. The readers, and sometimes the
// node, are killed at random moments. Their successors resume from the position stored in the
// network, and each number must appear exactly once.
func TestKilledReadersResumeExactlyOnce(t *testing.T) {
	longtest.Require(t, "kills readers and a validator")
	const seed, numbers = 20261220, 150_000
	rng := rand.New(rand.NewPCG(seed, 5))
	key, err := client.GenerateKey("p0")
	if err != nil {
		t.Fatal(err)
	}
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 20 }, func(g *auth.Genesis) {
		g.ProtocolVersion = protocol.Newest
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Writers: []string{"p0"}}}
	})
	cmd := n.spawn(t)
	conn := n.reach(t)
	streams := []string{"odd", "even"}
	for _, s := range streams {
		run(t, conn, "CREATE STREAM", "CREATE STREAM "+s+" (id bigint)")
	}
	kills, deaths := 0, 0
	for done := false; !done; kills++ {
		life, batch := time.Duration(rng.IntN(300))*time.Millisecond, 1+rng.IntN(300)
		var wg sync.WaitGroup
		errs := make([]error, len(streams))
		for i, s := range streams {
			wg.Go(func() { errs[i] = count(t.Context(), n, key, s, batch, numbers, life) })
		}
		wg.Wait()
		for i, err := range errs {
			if err != nil && !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("reader of %s, round %d of seed %d: %v", streams[i], kills, seed, err)
			}
		}
		done = errors.Join(errs...) == nil
		if !done && rng.IntN(10) == 0 {
			deaths++
			_ = cmd.Process.Signal(syscall.SIGKILL)
			_ = cmd.Wait()
			cmd = n.spawn(t)
			conn = n.reach(t)
		}
	}
	t.Logf("%d numbers in each stream; %d readers and %d nodes killed", numbers, kills, deaths)
	for _, s := range streams {
		var rows, distinct int
		err := conn.QueryRow(t.Context(), "SELECT count(*), count(DISTINCT id) FROM "+s).
			Scan(&rows, &distinct)
		if err != nil || rows != numbers || distinct != numbers {
			t.Errorf("%s has %d rows, %d of them distinct, not %d: %v", s, rows, distinct, numbers, err)
		}
	}
}

// count writes the numbers after the stream's stored position, and stops abruptly after some time.
// If in-flight transactions of a killed reader commit in the meantime, it reads the position again.
func count(ctx context.Context, n *network, key *client.Key, stream string, batch, numbers int,
	life time.Duration,
) error {
	ctx, kill := context.WithCancelCause(ctx)
	defer kill(nil)
	defer time.AfterFunc(life, func() { kill(context.DeadlineExceeded) }).Stop()
	c, err := client.New("http://" + n.http)
	if err != nil {
		return err
	}
	defer c.Close()
	for {
		err := countOn(ctx, c, key, stream, batch, numbers)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !client.IsLaneConflict(err) {
			return err
		}
	}
}

func countOn(
	ctx context.Context, c *client.Client, key *client.Key, stream string, batch, numbers int,
) error {
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: key, Role: "weir", Writer: "p0", Relation: stream,
	})
	if err != nil {
		return err
	}
	places, _, err := w.Positions()
	if err != nil {
		return err
	}
	next := 0
	if i := slices.IndexFunc(places, func(p client.Position) bool { return p.Source == "n" }); i >= 0 {
		next = int(places[i].Next)
	}
	for ; next < numbers; next += batch {
		ids := value.NewVec(value.Of(value.Int8), batch)
		for i := next; i < min(next+batch, numbers); i++ {
			ids.AppendDatum(value.NewInt8(int64(i)))
		}
		if err := w.WriteAt([]*value.Vec{ids}, func(rows int) (client.Position, error) {
			at := int64(next + rows)
			return client.Position{Source: "n", Next: at, Rows: at}, nil
		}); err != nil {
			return err
		}
	}
	return w.Close()
}
