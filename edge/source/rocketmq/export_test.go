package rocketmq

import (
	"context"
	"strconv"
	"time"
)

// SetRouteAge shortens the interval between route lookups until restore is called.
func SetRouteAge(every time.Duration) (restore func()) {
	before := routeAge
	routeAge = every
	return func() { routeAge = before }
}

// createTopic is the request code that creates or updates a topic.
const createTopic = 17

// CreateTopic creates a topic on a broker or adds queues to it, and waits until the name server has
// the new route.
func CreateTopic(ctx context.Context, server, broker, name string, queues int) error {
	c, err := dial(ctx, broker, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	number := strconv.Itoa(queues)
	h, _, err := c.roundTrip(ctx, requestTimeout, createTopic, map[string]string{
		"topic": name, "defaultTopic": "TBW102", "readQueueNums": number, "writeQueueNums": number,
		"perm": "6", "topicFilterType": "SINGLE_TAG", "topicSysFlag": "0", "order": "false",
	})
	if err == nil && h.Code != success {
		err = &refusal{h.Code, h.Remark}
	}
	t := &topic{servers: []string{server}, name: name}
	for known := 0; err == nil && known != queues; time.Sleep(10 * time.Millisecond) {
		if r, err := t.lookUp(ctx); err == nil {
			known = len(r.all())
		}
		err = ctx.Err()
	}
	return err
}
