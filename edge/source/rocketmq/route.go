package rocketmq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"weir/edge/source"
	"weir/internal/backoff"
)

// routeAge is the interval between route lookups, and thus the delay until a new queue or a moved
// broker is noticed.
var routeAge = 30 * time.Second // a variable so that tests can shorten it

// topic holds the state that the readers of a topic's queues share.
type topic struct {
	servers   []string
	name      string
	source    string // name of the source
	group     string // consumer group to which offsets are reported
	anew      string
	acceptGap bool
	since     time.Time
	login     *login
	log       func(format string, args ...any)

	queues []*queue

	mu      sync.Mutex
	failure string // the logged failure; empty while the topic is readable
}

// route is a name server's list of the brokers and queues of a topic.
type route struct {
	Brokers []struct {
		Cluster   string            `json:"cluster"`
		Name      string            `json:"brokerName"`
		Addresses map[string]string `json:"brokerAddrs"` // by broker ID; 0 is the master
	} `json:"brokerDatas"`
	Queues []struct {
		Broker string `json:"brokerName"`
		Read   int    `json:"readQueueNums"`
		Perm   int    `json:"perm"`
	} `json:"queueDatas"`
}

// readable is the read permission bit of Perm.
const readable = 4

// queueID identifies a queue.
type queueID struct {
	cluster, broker string
	number          int
}

// unquotedKey matches the numeric JSON keys that older servers write without quotes.
var unquotedKey = regexp.MustCompile(`([{,])(\d+):`)

// lookUp asks the name servers for the route in turn, until one responds.
func (t *topic) lookUp(ctx context.Context) (*route, error) {
	var failed error
	for _, server := range t.servers {
		c, err := dial(ctx, server, t.login)
		if err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		h, body, err := c.roundTrip(ctx, requestTimeout, routeOfTopic, map[string]string{
			"topic": t.name, "acceptStandardJsonOnly": "true",
		})
		_ = c.Close()
		switch {
		case err != nil:
			failed = errors.Join(failed, fmt.Errorf("name server %s: %w", server, err))
			continue
		case h.Code != success:
			return nil, &refusal{h.Code, h.Remark}
		}
		r := new(route)
		if json.Unmarshal(body, r) != nil {
			err = json.Unmarshal(unquotedKey.ReplaceAll(body, []byte(`$1"$2":`)), r)
		}
		return r, err
	}
	return nil, failed
}

// all returns the readable queues.
func (r *route) all() (all []queueID) {
	for _, q := range r.Queues {
		for _, b := range r.Brokers {
			if b.Name != q.Broker || q.Perm&readable == 0 {
				continue
			}
			for n := range q.Read {
				all = append(all, queueID{b.Cluster, b.Name, n})
			}
		}
	}
	return all
}

// master returns the address of a broker's master. Only the master is sure to have all messages.
func (r *route) master(broker string) string {
	for _, b := range r.Brokers {
		if b.Name == broker {
			return b.Addresses["0"]
		}
	}
	return ""
}

// find looks up the topic's queues, and retries until a name server responds.
func (t *topic) find(ctx context.Context) ([]source.Partition, error) {
	wait := backoff.New()
	for {
		r, err := t.lookUp(ctx)
		var refused *refusal
		switch {
		case errors.As(err, &refused) && refused.code == topicMissing:
			return nil, fmt.Errorf("topic %q does not exist in RocketMQ", t.name)
		case errors.As(err, &refused):
			return nil, refused
		case err == nil && len(r.all()) > 0:
			t.logState(nil)
			return t.newPartitions(r.all()), nil
		}
		t.logState(err)
		if err := wait.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

func (t *topic) newPartitions(all []queueID) (parts []source.Partition) {
	for _, id := range all {
		q := &queue{topic: t, id: id}
		t.queues = append(t.queues, q)
		parts = append(parts, source.Partition{Name: id.partitionName(), Reader: q})
	}
	return parts
}

// partitionName returns the suffix of the queue's producer name.
func (id queueID) partitionName() string { return id.broker + "-" + strconv.Itoa(id.number) }

// logState logs the first of a series of failures and, when err is nil, the recovery.
func (t *topic) logState(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch text := fmt.Sprint(err); {
	case err == nil && t.failure != "":
		t.failure = ""
		t.log("topic %q can be read again", t.name)
	case err != nil && t.failure == "":
		t.failure = text
		t.log("topic %q cannot be read, trying again: %v", t.name, err)
	}
}

// checkNewQueues returns an error if the topic has a queue without a reader. All queues stop until
// it has a producer, because its rows would otherwise be late.
func (t *topic) checkNewQueues(r *route) error {
	for _, id := range r.all() {
		if slices.ContainsFunc(t.queues, func(q *queue) bool { return q.id == id }) {
			continue
		}
		return fmt.Errorf("topic %q has a new queue %d on broker %s, whose rows need a producer of "+
			"their own: weir edge enrol prints the GRANT for producer %q; run it, then restart the source",
			t.name, id.number, id.broker, t.source+"-"+id.partitionName())
	}
	return nil
}

func (t *topic) close() error {
	for _, q := range t.queues {
		q.stopPrefetch()
	}
	return nil
}
