package source

import (
	"strings"
	"testing"

	"weir/edge/frame"
	"weir/edge/record"
)

type nowhere struct{}

func (nowhere) Add(record.Record) error { return nil }
func (nowhere) Sync() error             { return nil }

func TestOversizedRecordIsAcknowledgedOnce(t *testing.T) {
	acks, in := 0, strings.NewReader(strings.Repeat("x", 3*frame.MaxFrame)+"\n")
	cfg := streamConfig{Ack: func(n int) error { acks += n; return nil }}
	if err := receiveStream(t.Context(), in, nowhere{}, cfg); err != nil || acks != 1 {
		t.Errorf("%d acknowledgements: %v", acks, err)
	}
}
