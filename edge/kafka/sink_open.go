package kafka

import (
	"context"
	"crypto/rand"
	"fmt"

	"weir/edge/settings"
	"weir/edge/sink"
)

// OpenSink implements sink.Open for kafka:BROKER,.../TOPIC.
func OpenSink(
	_ context.Context, name string, at settings.Address, env sink.Env,
) (sink.Target, error) {
	address, err := Parse(at)
	if err != nil {
		return nil, err
	}
	acceptGap, err := address.Flag("accept-gap")
	if err != nil {
		return nil, err
	}
	if err := address.Done("accept-gap"); err != nil {
		return nil, err
	}
	if address.Topic == positionsTopic {
		return nil, fmt.Errorf("topic %s is reserved for the positions of sinks: choose another one",
			positionsTopic)
	}
	return &target{
		Address: address, name: name, log: env.Log, acceptGap: acceptGap, id: rand.Text(),
	}, nil
}
