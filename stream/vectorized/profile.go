package vectorized

import (
	"fmt"
	"strings"
	"sync/atomic"

	"weir/internal/txt"
	"weir/stream/engine"
	"weir/stream/plan"
)

// profile counts the rows and the time of each node for EXPLAIN ANALYZE. The time is that of all
// workers together. A nil profile counts nothing.
type profile struct {
	x     *execution
	nodes map[plan.Node]*nodeProfile
	order []*nodeProfile // inputs first
	since []int64        // by worker, the time up to which it has been accounted for
}

type nodeProfile struct {
	engine.DrawnNode
	number      int
	parent      *nodeProfile
	rows, nanos atomic.Int64
}

func newProfile(x *execution, root plan.Node) *profile {
	p := &profile{x: x, nodes: map[plan.Node]*nodeProfile{}, since: make([]int64, len(x.workers))}
	np := p.add(root)
	np.parent, p.since[0] = np, x.job.Clock()
	return p
}

func (p *profile) add(n plan.Node) *nodeProfile {
	if np := p.nodes[n]; np != nil {
		return np
	}
	np := &nodeProfile{}
	np.Operator = txt.ToLower(strings.TrimPrefix(fmt.Sprintf("%T", n), "*plan."))
	if scan, ok := n.(*plan.Scan); ok {
		np.Operator, np.Relation = "source", scan.Relation
	}
	for _, child := range n.Children() {
		in := p.add(child)
		in.parent, np.In = np, append(np.In, in.number)
	}
	np.number, p.nodes[n], p.order = len(p.order), np, append(p.order, np)
	return np
}

// charge adds the time since a worker was last accounted for to a node.
func (p *profile) charge(worker int, np *nodeProfile) {
	now := p.x.job.Clock()
	np.nanos.Add(now - p.since[worker])
	p.since[worker] = now
}

// resume notes that a worker was idle until now. The first one also runs the serial steps.
func (p *profile) resume(w *worker) {
	if p != nil && w.id > 0 {
		p.since[w.id] = p.x.job.Clock()
	}
}

// measure wraps the stage that receives the rows of n.
func (p *profile) measure(n plan.Node, out *stage) *stage {
	if p == nil {
		return out
	}
	np := p.nodes[n]
	return p.x.stage(func(w *worker) consumer {
		next := out.on(w)
		return func(c *chunk) {
			np.rows.Add(int64(c.n))
			p.charge(w.id, np)
			next(c)
			p.charge(w.id, np.parent)
		}
	})
}

// finish charges n for the work after its last row.
func (p *profile) finish(n plan.Node) {
	if p != nil {
		p.charge(0, p.nodes[n])
	}
}

func (p *profile) report(job *engine.Job) {
	if p == nil {
		return
	}
	job.Profile = &engine.Drawing{}
	for _, np := range p.order {
		np.Rows, np.Nanos = np.rows.Load(), np.nanos.Load()
		job.Profile.Nodes = append(job.Profile.Nodes, np.DrawnNode)
	}
}
