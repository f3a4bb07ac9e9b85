package abcisim

import (
	"slices"
	"testing/synctest"
	"time"

	"weir/consensus/simulator"
)

// wires are the simulated network of a cluster.
type wires struct {
	loss    float64
	delay   time.Duration // at most
	packets []packet
	sent    map[transmission]time.Time // when each is due to be sent again
}

type transmission struct {
	from, to *process
	message  string
}

type packet struct {
	simulator.Message
	to      *replica
	process *process
	arrival time.Time
}

const retransmitAfter = 200 * time.Millisecond

func (c *cluster) upTo(d time.Duration) time.Duration {
	return time.Duration(c.rng.Int64N(int64(d) + 1))
}

// gossip sends each replica what its neighbours have and it lacks, unless their reactors do.
func (c *cluster) gossip() {
	now := time.Now()
	for _, from := range c.replicas {
		for _, to := range c.replicas {
			if from == to || !from.running() || !to.running() || from.side != to.side || from.mute {
				continue
			}
			messages := c.forgedProposal(from, to)
			if c.mesh == nil {
				messages = append(messages, from.process.machine.Gossip(to.process.machine)...)
			}
			for _, m := range messages {
				t := transmission{from.process, to.process, m.Name}
				if m.Payload && from.withholds || now.Before(c.sent[t]) {
					continue
				}
				arrival := now.Add(c.upTo(c.delay))
				if c.sent[t] = arrival.Add(retransmitAfter); c.rng.Float64() >= c.loss {
					c.packets = append(c.packets, packet{m, to, to.process, arrival})
				}
			}
		}
	}
}

// deliver hands over the packets that have arrived, each after the previous one has been handled.
func (c *cluster) deliver() error {
	slices.SortStableFunc(c.packets, func(a, b packet) int { return a.arrival.Compare(b.arrival) })
	for ; len(c.packets) > 0 && !c.packets[0].arrival.After(time.Now()); c.packets = c.packets[1:] {
		if p := c.packets[0]; p.to.process == p.process && p.to.running() {
			if err := p.Deliver(); err != nil {
				return err
			}
			synctest.Wait()
		}
	}
	return nil
}

func (c *cluster) heal() {
	c.loss, c.delay = 0, 40*time.Millisecond
	for _, r := range c.replicas {
		r.side, r.mute, r.withholds = 0, false, false
	}
}

// disturb adds a random fault to those in effect, or ends them.
func (c *cluster) disturb() {
	victim := c.replicas[c.rng.IntN(len(c.replicas))]
	switch c.rng.IntN(19) {
	case 0, 1:
		c.counts["partitions"]++
		for _, r := range c.replicas {
			r.side = c.rng.IntN(2)
		}
	case 2:
		c.loss = 0.7 * c.rng.Float64()
	case 3:
		c.delay = c.upTo(3 * time.Second)
	case 4:
		victim.mute = true
	case 5:
		victim.withholds = true
	case 6, 7:
		if victim.powered() {
			victim.process.stepsLeft = 1 + c.rng.IntN(12)
		}
	case 8, 9:
		all := c.rng.IntN(3) == 0
		for _, r := range c.replicas {
			if r.powered() && (all || r == victim) {
				r.process.losePower()
			}
		}
	case 10, 11:
		if c.fragile != nil && c.fragile.powered() {
			c.fragile.process.losePower()
		}
	default:
		c.heal()
	}
}
