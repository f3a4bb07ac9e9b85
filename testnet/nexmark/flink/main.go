package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"strconv"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/testnet/nexmark"
)

func main() {
	events, err := strconv.Atoi(os.Args[len(os.Args)-1])
	if err != nil || events%round != 0 {
		fmt.Fprintf(os.Stderr, "flink: give the number of events, a multiple of %d\n", round)
		os.Exit(2)
	}
	if err := write(os.Stdout, events); err != nil {
		fmt.Fprintln(os.Stderr, "flink:", err)
		os.Exit(1)
	}
}

// round is the number of events in one cycle of the generator: a person, then auctions, then bids.
const round = 50

func write(to io.Writer, events int) error {
	w, g := bufio.NewWriterSize(to, 1<<20), nexmark.New(nexmark.Config{Seed: 1})
	for range events / round {
		s := g.Next(round)
		for kind, b := range []*batch.Batch{s.Persons, s.Auctions, s.Bids} {
			for i := range b.Len {
				if _, err := w.Write(appendEvent(w.AvailableBuffer(), kind, b, i)); err != nil {
					return err
				}
			}
		}
	}
	return w.Flush()
}

func appendEvent(out []byte, kind int, b *batch.Batch, row int) []byte {
	out = append(out, byte(kind))
	for _, c := range b.Cols[:len(b.Cols)-catalog.NumHidden] {
		if c.Type.Kind != value.Text {
			out = binary.BigEndian.AppendUint64(out, uint64(c.Ints[row]))
			continue
		}
		text := c.Text(row)
		out = append(binary.BigEndian.AppendUint16(out, uint16(len(text))), text...)
	}
	return out
}
