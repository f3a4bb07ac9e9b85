package session

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// FORMER PACKAGE diagram draws plans and circuits for EXPLAIN, as text, as JSON and in Graphviz's
// language.

// Graph is a plan or a circuit, the output last.
type Graph struct {
	Nodes []DiagramNode `json:"nodes"`
	Info  []string      `json:"info,omitempty"`
	// Executor is set for the plan of a query. Text omits it.
	Executor *Executor `json:"executor,omitempty"`
}

// DiagramNode is an operator. What is not known is left out.
type DiagramNode struct {
	ID      int    `json:"id"`
	Label   string `json:"label"`
	In      []int  `json:"in,omitempty"`
	Entries int    `json:"state_entries,omitempty"`
	Bytes   int    `json:"state_bytes,omitempty"`
	// Of a state of which this node has a part on disk alone: the bytes that it takes in memory, those
	// that the rest would take, and the chunks that were read from disk.
	Memory int     `json:"state_memory,omitempty"`
	Disk   int     `json:"state_disk,omitempty"`
	Reads  uint64  `json:"state_reads,omitempty"`
	Rows   *int64  `json:"rows,omitempty"`
	Micros float64 `json:"microseconds,omitempty"`
}

// facts are what is known of a node beside its label.
func (n *DiagramNode) facts() string {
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

// JSON writes the graph as an object.
func (g *Graph) JSON() (string, error) {
	raw, err := json.MarshalIndent(g, "", "  ")
	if err != nil {
		return "", fmt.Errorf("drawing a plan: %w", err)
	}
	return string(raw), nil
}

// Text writes a line for each node.
func (g *Graph) Text() string {
	var b strings.Builder
	for _, n := range g.Nodes {
		fmt.Fprintf(&b, "%d %s", n.ID, n.Label)
		for _, in := range n.In {
			fmt.Fprintf(&b, " <- %d", in)
		}
		if f := n.facts(); f != "" {
			b.WriteString("  (" + f + ")")
		}
		b.WriteByte('\n')
	}
	for _, i := range g.Info {
		b.WriteString(i + "\n")
	}
	return b.String()
}

// DOT draws the graph in Graphviz's language.
func (g *Graph) DOT() string {
	var b strings.Builder
	b.WriteString("digraph plan {\n\trankdir=LR\n")
	for _, n := range g.Nodes {
		label := n.Label
		if f := n.facts(); f != "" {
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

// circuit is a circuit with names.
func circuit(cat *catalog.Catalog, d *engine.Drawing) *Graph {
	g := &Graph{}
	for i, n := range d.Nodes {
		label := n.Operator
		if r := cat.ByID(n.Relation); r != nil {
			label += " " + r.Name
		}
		g.Nodes = append(g.Nodes, DiagramNode{
			ID: i, Label: label, In: n.In, Entries: n.Entries, Bytes: n.Bytes,
		})
		if u, at := n.Usage, &g.Nodes[i]; u.Away > 0 {
			at.Memory, at.Disk, at.Reads = u.Memory, u.Away, u.Reads
		}
	}
	return g
}

// diagramRunning is a view as it runs, with its state and watermarks.
func diagramRunning(
	cat *catalog.Catalog, view *catalog.Relation, d *engine.Drawing, now catalog.Status,
) *Graph {
	g := circuit(cat, d)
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

// Plan is a plan, children before parents.
func Plan(n plan.Node) *Graph {
	g := &Graph{}
	var visit func(n plan.Node) int
	visit = func(n plan.Node) int {
		var in []int
		for _, c := range n.Children() {
			in = append(in, visit(c))
		}
		g.Nodes = append(g.Nodes, DiagramNode{ID: len(g.Nodes), Label: plan.Describe(n), In: in})
		return len(g.Nodes) - 1
	}
	visit(n)
	return g
}
