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

// routeAge is how soon a new queue is noticed, and a broker that has moved.
var routeAge = 30 * time.Second // tests have less time

// topic is what the readers of its queues share.
type topic struct {
	servers   []string
	name      string
	source    string // the name of the source
	group     string // under which brokers hear how far it is read
	anew      string
	acceptGap bool
	since     time.Time
	login     *login
	log       func(format string, args ...any)

	queues []*queue

	mu     sync.Mutex
	silent string // the last failure that was told
}

// route says which brokers have a topic.
type route struct {
	Brokers []struct {
		Cluster   string            `json:"cluster"`
		Name      string            `json:"brokerName"`
		Addresses map[string]string `json:"brokerAddrs"` // by number: 0 is the master
	} `json:"brokerDatas"`
	Queues []struct {
		Broker string `json:"brokerName"`
		Read   int    `json:"readQueueNums"`
		Perm   int    `json:"perm"`
	} `json:"queueDatas"`
}

// readable is the bit of Perm that lets clients read.
const readable = 4

// queueID names a queue.
type queueID struct {
	cluster, broker string
	number          int
}

// numbered are keys that older servers write without quotes.
var numbered = regexp.MustCompile(`([{,])(\d+):`)

// lookUp asks the name servers in turn, until one answers.
func (t *topic) lookUp(ctx context.Context) (*route, error) {
	var failed error
	for _, server := range t.servers {
		c, err := dial(ctx, server, t.login)
		if err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		h, body, err := c.ask(ctx, patience, routeOfTopic, map[string]string{
			"topic": t.name, "acceptStandardJsonOnly": "true",
		})
		_ = c.Close()
		switch {
		case err != nil:
			failed = errors.Join(failed, fmt.Errorf("name server %s: %w", server, err))
			continue
		case h.Code != okay:
			return nil, &refusal{h.Code, h.Remark}
		}
		r := new(route)
		if json.Unmarshal(body, r) != nil {
			err = json.Unmarshal(numbered.ReplaceAll(body, []byte(`$1"$2":`)), r)
		}
		return r, err
	}
	return nil, failed
}

// all are the queues that can be read.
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

// master is the address of the broker that has all messages. The others may be behind.
func (r *route) master(broker string) string {
	for _, b := range r.Brokers {
		if b.Name == broker {
			return b.Addresses["0"]
		}
	}
	return ""
}

// find asks for the topic's queues, and waits for a server that does not answer.
func (t *topic) find(ctx context.Context) ([]source.Partition, error) {
	wait := backoff.New()
	for {
		r, err := t.lookUp(ctx)
		var no *refusal
		switch {
		case errors.As(err, &no) && no.code == topicMissing:
			return nil, fmt.Errorf("topic %q does not exist in RocketMQ", t.name)
		case errors.As(err, &no):
			return nil, no
		case err == nil && len(r.all()) > 0:
			t.tell(nil)
			return t.parts(r.all()), nil
		}
		t.tell(err)
		if err := wait.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

func (t *topic) parts(all []queueID) (parts []source.Partition) {
	for _, id := range all {
		q := &queue{topic: t, id: id}
		t.queues = append(t.queues, q)
		parts = append(parts, source.Partition{Name: id.part(), Reader: q})
	}
	return parts
}

// part is the name of the queue's producer, behind that of the source.
func (id queueID) part() string { return id.broker + "-" + strconv.Itoa(id.number) }

// tell logs a failure once, however often it comes, and its end.
func (t *topic) tell(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch text := fmt.Sprint(err); {
	case err == nil && t.silent != "":
		t.silent = ""
		t.log("topic %q can be read again", t.name)
	case err != nil && t.silent == "":
		t.silent = text
		t.log("topic %q cannot be read, trying again: %v", t.name, err)
	}
}

// grown returns an error if the topic has a queue that nobody reads. Its rows would come later than
// those of the others, so that all wait until it has a producer.
func (t *topic) grown(r *route) error {
	for _, id := range r.all() {
		if slices.ContainsFunc(t.queues, func(q *queue) bool { return q.id == id }) {
			continue
		}
		return fmt.Errorf("topic %q has a new queue %d on broker %s, whose rows need a producer of "+
			"their own: weir edge enrol prints the GRANT for producer %q; run it, then start the source "+
			"again", t.name, id.number, id.broker, t.source+"-"+id.part())
	}
	return nil
}

func (t *topic) close() error {
	for _, q := range t.queues {
		q.leave()
	}
	return nil
}
