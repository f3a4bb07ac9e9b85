package bench

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"weir/internal/cputime"
)

// resourceUsage holds the cumulative CPU seconds of the producers and of all validators, the bytes
// that validators have sent to each other, the bytes of their blocks, and their current resident
// memory.
type resourceUsage struct{ producers, validators, sent, blocks, resident float64 }

// readUsage reads the resource usage from the validators' metrics endpoints.
func readUsage(ctx context.Context, metrics []string) (resourceUsage, error) {
	u := resourceUsage{producers: cputime.Now().Seconds()}
	for _, url := range metrics {
		text, err := fetch(ctx, url)
		if err != nil {
			return u, fmt.Errorf("reading metrics: %w", err)
		}
		for line := range strings.Lines(text) {
			v, _ := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' ')+1:]), 64)
			switch {
			case strings.HasPrefix(line, "process_cpu_seconds_total"):
				u.validators += v
			case strings.HasPrefix(line, "cometbft_p2p_message_send_bytes_total"):
				u.sent += v
			case strings.HasPrefix(line, "cometbft_consensus_chain_size_bytes"):
				u.blocks += v
			case strings.HasPrefix(line, "process_resident_memory_bytes"):
				u.resident += v
			}
		}
	}
	return u, nil
}

func fetch(ctx context.Context, url string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	return string(text), err
}

// since returns the usage accumulated since before.
func (u resourceUsage) since(before resourceUsage) resourceUsage {
	u.producers -= before.producers
	u.validators -= before.validators
	u.blocks -= before.blocks
	u.sent -= before.sent
	return u
}

// figures returns the cost per event and validator.
func (u resourceUsage) figures(name string, events, validators int) []Figure {
	if validators == 0 {
		return nil
	}
	all := float64(max(events, 1))
	each := all * float64(validators)
	name += ": "
	return []Figure{
		{name + "time of a validator", 1e6 * u.validators / each, "us/event"},
		{name + "time of producers", 1e6 * u.producers / all, "us/event"},
		{name + "a validator sends", u.sent / each, "bytes/event"},
		{name + "size in blocks", u.blocks / each, "bytes/event"},
		{name + "memory of a validator", u.resident / float64(validators) / (1 << 20), "MiB"},
	}
}
