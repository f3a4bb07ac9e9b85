package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"weir/client"
	"weir/node/setup"
	"weir/testnet"
)

const (
	// liveWriter is the writer name of the sender, in both of its streams.
	liveWriter = "live"
	sendEvery  = time.Second
	// salesHistory is the period of sales that exists when the sender starts.
	salesHistory = time.Hour
)

// keepSending creates the agency's relations, and leaves a process behind that runs Send.
func (d *story) keepSending(ctx context.Context) error {
	owner, err := d.signer(ctx, setup.OwnerKey, setup.OwnerRole)
	if err != nil {
		return err
	}
	// Windows wait for every writer that is granted by name, so this one is admitted only now.
	grant := fmt.Sprintf("GRANT INSERT ON flights TO %s WRITERS (%s)", airport, liveWriter)
	if err := d.execAll(ctx, owner, grant); err != nil {
		return err
	}
	key, err := client.HomeKeys(d.dir).Load(agency)
	if err != nil {
		return err
	}
	signer, err := d.client.NewSigner(ctx, key, agency)
	if err != nil {
		return err
	}
	share := fmt.Sprintf("GRANT SELECT ON %s TO %s, %s", salesView, airline, setup.OwnerRole)
	if err := d.execAll(ctx, signer, createBookings, createSales, share); err != nil {
		return err
	}
	w, err := d.client.NewWriter(ctx, client.WriterConfig{
		Key: key, Role: agency, Writer: "history", Relation: agency + ".bookings",
	})
	if err != nil {
		return err
	}
	now := time.Now()
	if err := errors.Join(writeCSV(w, bookings(now.Add(-salesHistory), now)), w.Close()); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(d.dir, "sender.log"))
	if err != nil {
		return fmt.Errorf("create the sender's log: %w", err)
	}
	defer log.Close()
	cmd := exec.Command(d.net.Executable(), "demo", "send", "--dir", d.dir)
	cmd.Stdout, cmd.Stderr = log, log // a caller that reads our output must not wait for the sender
	testnet.OwnGroup(cmd)
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the sender: %w", err)
	}
	d.say("   process %d replays the flights and simulates ticket sales until the network stops\n",
		cmd.Process.Pid)
	return cmd.Process.Release()
}

// Send writes flights and bookings every second to the network that Run has kept in dir. It returns
// once no node of the network runs. Failed writes are reported to log, and sending then resumes.
func Send(ctx context.Context, dir string, log io.Writer) error {
	n, err := testnet.Open(dir)
	if err != nil {
		return err
	}
	c, err := client.New(n.URLs()...)
	if err != nil {
		return err
	}
	defer c.Close()
	records, err := newReplay()
	if err != nil {
		return fmt.Errorf("read the flight records: %w", err)
	}
	sold := time.Now()
	feeds := []feed{
		{role: airport, relation: flightsStream, next: records.batch},
		{role: agency, relation: agency + ".bookings", next: func(uint64) ([]byte, error) {
			now := time.Now()
			from := slices.MaxFunc([]time.Time{sold, now.Add(-salesHistory)}, time.Time.Compare)
			sold = now
			return bookings(from, now), nil
		}},
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, f := range feeds {
		key, err := client.HomeKeys(n.Dir).Load(f.role)
		if err != nil {
			return err
		}
		wg.Go(func() {
			for tick(ctx) {
				if err := f.send(ctx, c, key); err != nil && ctx.Err() == nil {
					fmt.Fprintf(log, "%s: %v\n", f.relation, err)
				}
			}
		})
	}
	for running(dir) && tick(ctx) {
	}
	return nil
}

// feed is a stream that the sender fills.
type feed struct {
	role, relation string
	// next returns the next batch as CSV, given the number of rows sent so far.
	next func(sent uint64) ([]byte, error)
}

// send writes a batch at every tick, until ctx ends or a write fails.
func (f feed) send(ctx context.Context, c *client.Client, key *client.Key) error {
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: key, Role: f.role, Writer: liveWriter, Relation: f.relation,
	})
	if err != nil {
		return err
	}
	defer w.Close()
	for tick(ctx) {
		batch, err := f.next(w.LastSeq())
		if err != nil {
			return err
		}
		if err := writeCSV(w, batch); err != nil {
			return err
		}
	}
	return nil
}

// writeCSV writes the rows of a CSV text, and waits until they are committed.
func writeCSV(w *client.Writer, text []byte) error {
	src, err := client.NewCSV(bytes.NewReader(text), w.Schema())
	if err != nil {
		return err
	}
	for {
		cols := w.Schema().NewColumns(0)
		n, err := src.Fill(cols, client.DefaultBatchRows)
		if err != nil {
			return err
		}
		if n == 0 {
			return w.Flush()
		}
		if err := w.Write(cols); err != nil {
			return err
		}
	}
}

// tick waits for sendEvery, and returns false if ctx ends first.
func tick(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(sendEvery):
		return true
	}
}

// running reports whether any node of the network in dir runs. It reads the state file each time,
// because a restart changes the process ID of a node.
func running(dir string) bool {
	n, err := testnet.Open(dir)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(n.Nodes, func(node *testnet.Node) bool { return n.Running(node.Index) })
}
