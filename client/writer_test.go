package client_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/stream/value/valuetest"
)

// readings writes a CSV of n rows.
func readings(n int) string {
	var b strings.Builder
	b.WriteString("name,id,price,at\n")
	for i := range n {
		fmt.Fprintf(&b, "n%d,%d,%d.5,2001-01-01 00:%02d:00\n", i, i, i%90, i%60)
	}
	return b.String()
}

// load writes a CSV through one lane.
func (n *network) load(t *testing.T, c *client.Client, text string, end bool) (uint64, error) {
	t.Helper()
	w, err := c.NewWriter(t.Context(), n.writerConfig())
	if err != nil {
		t.Fatal(err)
	}
	src, err := client.NewCSV(strings.NewReader(text), w.Schema())
	if err != nil {
		t.Fatal(err)
	}
	sent, err := client.Load(t.Context(), w, src, client.LoadConfig{BatchRows: 7, CloseLane: end})
	_ = w.Close()
	return sent, err
}

// checkRows checks that the stream holds the readings 0..want-1, in order, each once.
func checkRows(t *testing.T, n *network, want int) {
	t.Helper()
	res, err := n.direct.Query(t.Context(), "SELECT id, name FROM readings ORDER BY weir_offset")
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Rows) != want {
		t.Fatalf("%d rows are in, want %d", len(res.Rows), want)
	}
	for i, r := range res.Rows {
		if *r[0] != fmt.Sprint(i) || *r[1] != fmt.Sprint("n", i) {
			t.Fatalf("row %d is %s, %s", i, *r[0], *r[1])
		}
	}
}

// closed reports whether the lane's last batch was a close, whose payload is empty.
func (n *network) closed(t *testing.T) bool {
	empty := sha256.Sum256(nil)
	return bytes.Equal(n.lane(t).LastPayloadHash, empty[:])
}

func TestLoad(t *testing.T) {
	n := newNetwork(t)
	c := n.direct
	sent, err := n.load(t, c, readings(100), true)
	if err != nil || sent != 100 {
		t.Fatal(sent, err)
	}
	checkRows(t, n, 100)
	if !n.closed(t) {
		t.Error("the lane is not closed")
	}
	// Loading the same file again sends no row, and closing again is a resend.
	if sent, err = n.load(t, c, readings(100), true); err != nil || sent != 0 {
		t.Error("a second load:", sent, err)
	}
	// A longer file goes on where the lane stands.
	if sent, err = n.load(t, c, readings(150), false); err != nil || sent != 50 {
		t.Error("a longer load:", sent, err)
	}
	checkRows(t, n, 150)
	if _, err = n.load(t, c, readings(20), false); err == nil {
		t.Error("a shorter file than the lane is taken")
	}
}

func TestWriterPacks(t *testing.T) {
	n := newNetwork(t)
	var sentBytes atomic.Int64
	c := dial(t, intercept(t, n.URL(), func(sent *tx.Tx) *api.Receipt {
		sentBytes.Add(int64(sent.Batches[0].PayloadLength))
		return nil
	}))
	config := n.writerConfig()
	config.InFlight = 1 // so that no batch is sent twice
	w, err := c.NewWriter(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	text := readings(3000)
	src, err := client.NewCSV(strings.NewReader(text), w.Schema())
	if err == nil {
		_, err = client.Load(t.Context(), w, src, client.LoadConfig{BatchRows: 1000})
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	checkRows(t, n, 3000)
	if got := int(sentBytes.Load()); got > len(text)/3 {
		t.Errorf("%d bytes of CSV were sent as %d", len(text), got)
	}

	// A load finds where such a lane ends in its file.
	end := client.UntrackedLane{Last: [32]byte(n.lane(t).LastPayloadHash)}
	for from, want := range map[uint64]bool{2000: true, 2001: false} {
		src, err := client.NewCSV(strings.NewReader(text), w.Schema())
		if err != nil {
			t.Fatal(err)
		}
		cols := valuetest.Columns(w.Schema().Types, nil)
		_, skipErr := src.Skip(from)
		_, err = src.Fill(cols, 1000)
		if err := errors.Join(skipErr, err); err != nil || end.EndsWith(cols) != want {
			t.Errorf("rows from %d on: the last batch is found: %v, %v", from, !want, err)
		}
	}
}

// refuseEarly starts a proxy that rejects, with a code, each batch that is not next in its lane.
func refuseEarly(t *testing.T, n *network, code uint32) string {
	info, _ := tx.Info(code)
	return intercept(t, n.URL(), func(sent *tx.Tx) *api.Receipt {
		lane, err := n.direct.Lane(t.Context(), readingsLane)
		if err != nil || sent.Batches[0].FirstSeq <= lane.LastSeq+1 {
			return nil
		}
		return &api.Receipt{Hash: sent.Hash[:], Code: code, SQLState: info.SQLState}
	})
}

// Whatever connections break, every row is in once and in order: if early batches wait at the node,
// if it has no room for them, and if it refuses them as a gap.
func TestExactlyOnceUnderTrouble(t *testing.T) {
	for _, code := range []uint32{0, tx.CodeWaitingFull, tx.CodeSeqGap} {
		for seed := range uint64(3) {
			t.Run(fmt.Sprintf("code=%d/seed=%d", code, seed), func(t *testing.T) {
				t.Parallel()
				n := newNetwork(t)
				node := n.URL()
				if code != 0 {
					node = refuseEarly(t, n, code)
				}
				c := dial(t, serve(t, node, 10, seed), serve(t, node, 10, seed+100))
				sent, err := n.load(t, c, readings(300), true)
				if err != nil || sent != 300 {
					t.Fatalf("rerun: go test ./client -run '%s': %d %v", t.Name(), sent, err)
				}
				checkRows(t, n, 300)
			})
		}
	}
}

// A row that cannot be one stops the load; the batches before it are in.
func TestLoadStopsAtBadRow(t *testing.T) {
	n := newNetwork(t)
	c := n.direct
	text := strings.Replace(readings(100), "n50,50,", "n50,fifty,", 1)
	_, err := n.load(t, c, text, true)
	var bad *client.InputError
	if !errors.As(err, &bad) || bad.Line != 52 || bad.Column != "id" {
		t.Errorf("got %v", err)
	}
	checkRows(t, n, 49)
	if n.closed(t) {
		t.Error("a lane whose load failed is closed")
	}
	if sent, err := n.load(t, c, readings(100), true); err != nil || sent != 51 {
		t.Error("the mended file:", sent, err)
	}
	checkRows(t, n, 100)
}

// A batch that the network refuses for good ends the writer with the reason and its rows.
func TestWriterEndsAtRefusal(t *testing.T) {
	n := newNetwork(t)
	c := n.direct
	w, err := c.NewWriter(t.Context(), n.writerConfig())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.load(t, c, readings(7), false); err != nil { // another goes first
		t.Fatal(err)
	}
	other := strings.ReplaceAll(readings(70), "n1", "m1")
	src, err := client.NewCSV(strings.NewReader(other), w.Schema())
	if err != nil {
		t.Fatal(err)
	}
	_, err = client.Load(t.Context(), w, src, client.LoadConfig{BatchRows: 7})
	var refused *api.Error
	if !errors.As(err, &refused) || refused.Code != tx.CodeSeqConflict ||
		!strings.HasPrefix(err.Error(), "rows 1 to 7 of writer p0: ") {
		t.Errorf("got %v", err)
	}
	checkRows(t, n, 7)
}

func TestInFlightLimit(t *testing.T) {
	n := newNetwork(t)
	c := n.direct
	for inFlight, ok := range map[int]bool{
		-1: false, 1: true, client.MaxInFlight: true, client.MaxInFlight + 1: false,
	} {
		config := n.writerConfig()
		config.InFlight = inFlight
		_, err := c.NewWriter(t.Context(), config)
		if (err == nil) != ok {
			t.Errorf("%d in flight: %v", inFlight, err)
		}
	}
}

func TestBatchRowsLimit(t *testing.T) {
	n := newNetwork(t)
	c := n.direct
	w, err := c.NewWriter(t.Context(), n.writerConfig())
	if err != nil {
		t.Fatal(err)
	}
	for rows, ok := range map[int]bool{
		-1: false, 1: true, client.MaxBatchRows: true, client.MaxBatchRows + 1: false,
	} {
		src, err := client.NewCSV(strings.NewReader(readings(0)), w.Schema())
		if err != nil {
			t.Fatal(err)
		}
		_, err = client.Load(t.Context(), w, src, client.LoadConfig{BatchRows: rows})
		if (err == nil) != ok {
			t.Errorf("%d rows in a batch: %v", rows, err)
		}
	}
}
