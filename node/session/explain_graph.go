package session

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file renders plans and circuits for EXPLAIN, as text, JSON or Graphviz DOT.

// Graph describes a plan or a circuit. Its last node is the output.
type Graph struct {
	Nodes []GraphNode `json:"nodes"`
	Info  []string    `json:"info,omitempty"`
	// Executor is set for the plan of a query. Text omits it.
	Executor *Executor `json:"executor,omitempty"`

	took time.Duration // of EXPLAIN ANALYZE
}

// GraphNode describes an operator. Statistics that are not known are omitted.
type GraphNode struct {
	ID      int    `json:"id"`
	Label   string `json:"label"`
	In      []int  `json:"in,omitempty"`
	Entries int    `json:"state_entries,omitempty"`
	Bytes   int    `json:"state_bytes,omitempty"`
	// These are set only if part of the operator's state has been evicted to disk. They are the bytes
	// in memory, the bytes that the evicted part would occupy, and the number of chunks read back.
	Memory int     `json:"state_memory,omitempty"`
	Disk   int     `json:"state_disk,omitempty"`
	Reads  uint64  `json:"state_reads,omitempty"`
	Rows   *int64  `json:"rows,omitempty"`
	Micros float64 `json:"microseconds,omitempty"`

	plan     plan.Node // nil in a circuit
	relation uint32    // the one that it reads, or 0
}

// statistics formats the node's state size, disk usage and row count.
func (n *GraphNode) statistics() string {
	var list []string
	if n.Entries > 0 || n.Bytes > 0 {
		list = append(list, fmt.Sprintf("state: %d entries, %d bytes", n.Entries, n.Bytes))
	}
	if n.Disk > 0 {
		share := 100 * int64(n.Disk) / int64(n.Disk+n.Memory)
		list = append(list, fmt.Sprintf("on disk: %d %%, %d reads", share, n.Reads))
	}
	if n.Rows != nil {
		list = append(list, fmt.Sprintf("rows: %d, time: %.3f ms", *n.Rows, n.Micros/1000))
	}
	return strings.Join(list, "; ")
}

// Text renders the graph with one line for each node.
func (g *Graph) Text() string {
	var b strings.Builder
	for _, n := range g.Nodes {
		fmt.Fprintf(&b, "%d %s", n.ID, n.Label)
		for _, in := range n.In {
			fmt.Fprintf(&b, " <- %d", in)
		}
		if f := n.statistics(); f != "" {
			b.WriteString("  (" + f + ")")
		}
		b.WriteByte('\n')
	}
	for _, i := range g.Info {
		b.WriteString(i + "\n")
	}
	return b.String()
}

// DOT renders the graph in Graphviz's DOT language.
func (g *Graph) DOT() string {
	var b strings.Builder
	b.WriteString("digraph plan {\n\trankdir=LR\n")
	for _, n := range g.Nodes {
		label := n.Label
		if f := n.statistics(); f != "" {
			label += "\n" + f
		}
		fmt.Fprintf(&b, "\tn%d [label=%q]\n", n.ID, label)
		for _, in := range n.In {
			fmt.Fprintf(&b, "\tn%d -> n%d\n", in, n.ID)
		}
	}
	for _, i := range slices.Concat(g.Info, g.Executor.Lines()) {
		b.WriteString("\t// " + i + "\n")
	}
	b.WriteString("}\n")
	return b.String()
}

// circuitGraph returns the graph of a circuit, labelled with the names of its relations.
func circuitGraph(cat *catalog.Catalog, d *engine.Drawing) *Graph {
	g := &Graph{}
	for i, n := range d.Nodes {
		label := n.Operator
		if r := cat.ByID(n.Relation); r != nil {
			label += " " + r.Name
		}
		g.Nodes = append(g.Nodes, GraphNode{
			ID: i, Label: label, In: n.In, Entries: n.Entries, Bytes: n.Bytes, relation: n.Relation,
		})
		if u, at := n.Usage, &g.Nodes[i]; u.Away > 0 {
			at.Memory, at.Disk, at.Reads = u.Memory, u.Away, u.Reads
		}
	}
	return g
}

// runningViewGraph returns the graph of a running view, with its status and watermarks.
func runningViewGraph(
	cat *catalog.Catalog, view *catalog.Relation, d *engine.Drawing, now catalog.Status,
) *Graph {
	g := circuitGraph(cat, d)
	status := pgcatalog.StateName(now.State)
	if now.Reason != "" {
		status += " (" + now.Reason + ")"
	}
	g.Info = append(g.Info, "state: "+status)
	if now.Debt > 0 {
		g.Info = append(g.Info, fmt.Sprintf("debt: %d rows", now.Debt))
	}
	if now.ErrorCount > 0 {
		g.Info = append(g.Info, fmt.Sprintf("rows with errors: %d", now.ErrorCount))
	}
	for i, w := range d.Marks {
		if i < len(view.Columns) && w > value.MinTimestamp {
			at := value.AppendText(nil, value.NewTimestamp(w))
			if view.Columns[i].Type.Kind == value.Date {
				at = value.AppendText(nil, value.NewDate(w))
			}
			g.Info = append(g.Info, "watermark of "+view.Columns[i].Name+": "+string(at))
		}
	}
	return g
}

// planGraph returns the graph of a plan, with children before their parents.
func planGraph(n plan.Node) *Graph {
	g := &Graph{}
	var visit func(n plan.Node) int
	visit = func(n plan.Node) int {
		var in []int
		for _, c := range n.Children() {
			in = append(in, visit(c))
		}
		one := GraphNode{ID: len(g.Nodes), Label: plan.Describe(n), In: in, plan: n}
		if scan, ok := n.(*plan.Scan); ok {
			one.relation = scan.Relation
		}
		g.Nodes = append(g.Nodes, one)
		return len(g.Nodes) - 1
	}
	visit(n)
	return g
}
