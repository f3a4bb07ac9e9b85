package kafka

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"weir/edge/frame"
	"weir/edge/settings"
	"weir/edge/source"
)

// OpenSource implements source.Open for kafka:BROKER,.../TOPIC.
func OpenSource(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	address, err := Parse(at)
	if err != nil {
		return nil, err
	}
	t := &topic{
		Address: address, name: s.Name, log: env.Log,
		group:   cmp.Or(address.Option("group"), "weir-"+s.Name),
		refresh: metadataAge, offsets: map[int32]int64{}, wake: make(chan struct{}, 1),
	}
	if t.acceptGap, err = address.Flag("accept-gap"); err != nil {
		return nil, err
	}
	if since := address.Option("since"); since != "" {
		if t.since, err = time.Parse(time.RFC3339, since); err != nil {
			return nil, fmt.Errorf("option since is %q, but it must be a time such as "+
				"2026-03-01T00:00:00Z", since)
		}
	}
	if t.rule, err = frame.Parse(s.Frame); err != nil {
		return nil, err
	}
	apicurio := strings.Contains(address.rest.Get("registry"), "/ccompat")
	if t.registry, err = address.parseRegistry(t.rule); err != nil {
		return nil, err
	}
	t.skipSchemas = settings.Split(address.Option("skip-schemas"))
	known := append([]string{"accept-gap", "group", "since"}, registryOptions...)
	if err := address.Done(known...); err != nil {
		return nil, err
	}
	return &source.Instance{
		Find: t.find, Problem: t.currentProblem, Close: t.close,
		Keyed: true, Lossy: t.acceptGap, Apicurio: apicurio,
	}, nil
}
