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

// used is what has been used so far: seconds of processor time by the producers and by all
// validators, and bytes that validators have sent to one another.
type used struct{ producers, validators, sent float64 }

// usedBy asks validators for their metrics.
func usedBy(ctx context.Context, metrics []string) (used, error) {
	u := used{producers: cputime.Now().Seconds()}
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

// since is what each of some events has cost since an earlier moment, with so many validators.
func (u used) since(before used, name string, events, validators int) []Figure {
	if events == 0 || validators == 0 {
		return nil
	}
	all, each := float64(events), float64(events*validators)
	name += ": "
	return []Figure{
		{name + "time of a validator", 1e6 * (u.validators - before.validators) / each, "us/event"},
		{name + "time of producers", 1e6 * (u.producers - before.producers) / all, "us/event"},
		{name + "a validator sends", (u.sent - before.sent) / each, "bytes/event"},
	}
}
