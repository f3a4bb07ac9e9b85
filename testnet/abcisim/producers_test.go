package abcisim

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// producerBench is one node with a stream to which many producers append in turn.
type producerBench struct {
	sim
	b      *testing.B
	height int64
	turn   int
	lanes  [][2]scriptedSeq // for each producer, the lanes of its rows and of its position
}

func newProducerBench(b *testing.B, producers int) *producerBench {
	c := &producerBench{sim: sim{now: start}, b: b, lanes: make([][2]scriptedSeq, producers)}
	var g auth.Genesis
	var err error
	if c.world, err = newWorld(rand.New(rand.NewPCG(1, 1)), protocol.Newest); err == nil {
		err = json.Unmarshal(c.world.appState, &g)
	}
	if g.Parameters = auth.DefaultParameters(); err == nil {
		c.world.appState, err = json.Marshal(g)
	}
	n := newNode()
	n.committed = func(did *app.Committed) {
		for _, r := range did.Txs {
			if r.Rejected != nil {
				b.Fatal(r.Rejected)
			}
		}
	}
	if c.nodes = []*node{n}; err == nil {
		err = c.open(n)
	}
	if err != nil {
		b.Fatal(err)
	}
	c.block(c.world.statement(1, "CREATE STREAM s (at timestamp, WATERMARK FOR at AS at)"))
	return c
}

// block executes and commits a block whose transactions must all succeed, and returns the CPU time.
func (c *producerBench) block(txs ...[]byte) time.Duration {
	c.height++
	c.now = c.now.Add(time.Millisecond)
	began := cputime.Now()
	_, _, err := c.nodes[0].execute(c.height, decided{time: c.now, txs: txs})
	took := cputime.Now() - began
	if err != nil {
		c.b.Fatal(err)
	}
	return took
}

// next returns a transaction of the producer that is furthest behind, which therefore advances the
// stream's watermark. Like those of loads and gateways, it has one row and the position in the
// source.
func (c *producerBench) next() []byte {
	i := c.turn % len(c.lanes)
	c.turn++
	name, lanes, stream := fmt.Sprint("p", i), &c.lanes[i], c.world.stream
	at := value.NewVec(value.Of(value.Timestamp), 1)
	at.AppendInt(start.UnixMicro() + int64(c.turn))
	cat := c.nodes[0].app.Snapshot().Catalog
	positions, storage := cat.Lookup("weir_positions"), int64(cat.ByID(stream).StorageID())
	var types []value.Type
	for _, column := range positions.Columns {
		types = append(types, column.Type)
	}
	id, seq := value.NewInt8(int64(stream)), value.NewInt8(int64(lanes[0].last+1))
	position := batch.FromRows(types, [][]value.Datum{{
		value.NewText("weir"), value.NewText(name), id, value.NewText("a"), value.NewInt8(storage),
		seq, seq, seq, value.NewBytea([]byte{1}),
	}}, nil)
	payloads := [][]byte{
		row.EncodePayload([]*value.Vec{at}, 1),
		row.EncodeChanges([]row.Op{row.OpUpsert}, position.Cols, 1),
	}
	spec := func(k int, relation uint32, writer string) tx.Spec {
		was := lanes[k]
		lanes[k] = scriptedSeq{last: was.last + 1, hash: sha256.Sum256(payloads[k])}
		return tx.Spec{
			Relation: relation, SchemaVersion: 1, Writer: writer, FirstSeq: was.last + 1, Rows: 1,
			Previous: was.hash, Payload: payloads[k],
		}
	}
	raw, err := tx.Sign(c.world.owner, c.world.domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(c.height) + 100, Operations: []*weirv1.Operation{
			tx.AppendOp(spec(0, stream, name)), tx.ChangeOp(spec(1, positions.ID, tx.LaneFor(name, stream))),
		},
	}, payloads)
	if err != nil {
		c.b.Fatal(err)
	}
	return raw
}

// appends runs blocks of the given size, and returns the CPU time per append in microseconds.
func (c *producerBench) appends(blocks, size int) float64 {
	var took time.Duration
	for range blocks {
		txs := make([][]byte, size)
		for i := range txs {
			txs[i] = c.next()
		}
		took += c.block(txs...)
	}
	return float64(took.Microseconds()) / float64(blocks*size)
}

// BenchmarkProducers reports a node's cost per append and per block, including signature checks,
// for different numbers of producers. Run it with -benchtime 1x.
func BenchmarkProducers(b *testing.B) {
	for _, n := range []int{100, 10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				c := newProducerBench(b, n)
				b.ReportMetric(c.appends(n/100, 100), "us/first-append")
				b.ReportMetric(c.appends(50, 100), "us/append")
				var empty time.Duration
				for range 200 {
					empty += c.block()
				}
				b.ReportMetric(float64(empty.Microseconds())/200, "us/empty-block")
				c.now = c.now.Add(time.Hour)
				b.ReportMetric(float64(c.block().Microseconds())/1000, "ms/all-go-idle")
				b.ReportMetric(c.appends(200, 1), "us/block-of-one")
			}
		})
	}
}
