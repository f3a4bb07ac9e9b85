package demo

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"weir/client"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
)

// texts is a gateway source that reads records from memory.
type texts struct {
	list []string
	at   int64
}

func (t *texts) Source() string    { return "charging points" }
func (t *texts) Mark(int64) []byte { return nil }
func (t *texts) Committed(int64)   {}
func (t *texts) Seek(_ context.Context, next int64, _ []byte) error {
	t.at = next
	return nil
}

func (t *texts) Read(_ context.Context, most int) (out []record.Record, err error) {
	for ; len(out) < most && t.at < int64(len(t.list)); t.at++ {
		out = append(out, record.Record{Next: t.at + 1, Body: []byte(t.list[t.at])})
	}
	if len(out) == 0 {
		return nil, io.EOF
	}
	return out, nil
}

// gateway ingests records as weir edge does, including the signature check, and returns the number
// rejected.
func (c *charging) gateway(ctx context.Context, list []string) (refused int, err error) {
	keys := filepath.Join(c.dir, "meters")
	var lines strings.Builder
	for _, k := range c.meters.keys {
		fmt.Fprintf(&lines, "%s %s\n", k[0], k[1])
	}
	if err := os.WriteFile(keys, []byte(lines.String()), 0o600); err != nil {
		return 0, fmt.Errorf("store the keys of the meters: %w", err)
	}
	return c.pump(ctx, "gateway", frame.Rule{Format: frame.OCMF, Keys: keys}, list)
}

// pump ingests records with the given framing rule.
func (c *charging) pump(ctx context.Context, writer string, rule frame.Rule, list []string) (
	refused int, err error,
) {
	p := &c.party[operator]
	err = ingest.Run(ctx, &texts{list: list}, ingest.Config{
		Client: p.client,
		Writer: client.WriterConfig{
			Key: p.key, Role: partyNames[operator], Writer: writer, Relation: "operator.records",
		},
		NewDecoder: func(schema *client.Schema) (ingest.Decoder, error) {
			return decode.New(rule, &settings.Source{Name: "points"}, "", schema)
		},
		DeadLetter: func(_ *record.Record, cause error) error {
			refused++
			c.say("   refused: %v\n", cause)
			return nil
		},
	})
	if err != nil {
		return refused, err
	}
	st, err := p.client.Status(ctx)
	if err != nil {
		return refused, err
	}
	return refused, c.reach(ctx, st.Height)
}

// send sends all records through the gateway, after altering one of them.
func (c *charging) send(ctx context.Context) error {
	m := c.meters
	list := append([]string{}, m.records...)
	last := &list[len(list)-1]
	end := strings.LastIndex(*last, `"RV":`) + len(`"RV":`)
	*last = (*last)[:end] + "9" + (*last)[end:]
	c.altered = *last
	c.say("   %d records are sent, and one of them is altered in transit\n", len(list))
	refused, err := c.gateway(ctx, list)
	if err != nil {
		return err
	}
	if refused != 1 {
		return fmt.Errorf("the gateway refused %d records, not the one that was altered", refused)
	}
	c.say("   %d accepted: %d from real meters by KEBA, DZG, eBZ, LEM and NZR, and %d from "+
		"simulated meters\n", len(list)-refused, m.real, len(list)-refused-m.real)
	return nil
}
