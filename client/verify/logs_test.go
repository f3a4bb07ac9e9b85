package verify_test

import (
	"bytes"
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"weir/app/logproof"
	names "weir/app/units"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/logtest"
)

// streams is a world with a stream in it, and what belongs to that.
type streams struct {
	*world
	of *logtest.World
}

func newStreams(t testing.TB, batches int) *streams {
	t.Helper()
	s := &streams{newWorld(t, 3), logtest.New(rand.New(rand.NewSource(1)))}
	for i := range batches {
		s.of.Append(i % 5)
	}
	var leaves []tree.Change
	for _, def := range s.of.Relations {
		status := &catalog.Status{State: catalog.Live}
		leaves = append(leaves,
			tree.Change{
				Key: names.CatalogKey(def.ID, 1), Value: catalog.AppendDefinition(nil, def),
			},
			tree.Change{
				Key: names.CatalogKey(def.ID, 2), Value: catalog.AppendStatus(nil, status),
			})
	}
	s.put(t, verify.CatalogUnit(), leaves)
	s.putLog(t, s.of.Stream.Def.ID, s.of.Log)
	return s
}

// scan reads all columns of the stream or of what stands beside it.
func (s *streams) scan(kind catalog.Kind) *plan.Scan {
	def := s.of.Relation(kind)
	n := &plan.Scan{Relation: def.ID, Version: def.Version, AppendOnly: true}
	for i, c := range def.RowSpace() {
		n.Columns = append(n.Columns, i)
		n.Fields = append(n.Fields, plan.Field{
			Name: c.Name, Type: c.Type, Hidden: i >= len(def.Columns),
		})
	}
	return n
}

// between filters the offsets of a scan.
func between(n *plan.Scan, from, to int64) plan.Node {
	at := slices.IndexFunc(n.Fields, func(f plan.Field) bool { return f.Name == "weir_offset" })
	compare := func(op string, v int64) expr.Expr {
		return &expr.Call{
			Fn: fn.Func(op + "(int8,int8)"), T: value.Of(value.Bool), Args: []expr.Expr{
				expr.Column{Index: at, T: int8Type}, expr.Const{D: value.NewInt8(v), T: int8Type},
			},
		}
	}
	return &plan.Filter{
		Input: n, Pred: &expr.And{Args: []expr.Expr{compare("ge", from), compare("le", to)}},
	}
}

// prove makes the evidence of a plan over the stream and relation 1027.
func (s *streams) prove(t testing.TB, n plan.Node) *verify.Evidence {
	t.Helper()
	e := s.evidence(t, 1027, -1)
	e.Plan, e.Relations, e.Ranges = plan.Encode(n), nil, nil
	ids, units := plan.Inputs(n), []proof.Unit{verify.CatalogUnit()}
	for _, id := range ids {
		if id != 1027 {
			ids = append(ids, s.of.Stream.Def.ID)
		}
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		lo, hi := verify.CatalogRange(id)
		b, err := s.units[verify.CatalogUnit()].ProveRange(lo, hi)
		if err != nil {
			t.Fatal(err)
		}
		e.Relations = append(e.Relations, verify.Relation{ID: id, Catalog: b})
		switch id {
		case 1027:
			units = append(units, names.Rows(id))
		case s.of.Stream.Def.ID:
			units = append(units, verify.LogUnit(id))
		}
	}
	var err error
	if e.Units, err = s.top.ProveUnits(units...); err != nil {
		t.Fatal(err)
	}
	for _, a := range access.Of(n) {
		b, err := s.units[names.Rows(1027)].ProveRange(a.Lo, a.Hi)
		if err != nil {
			t.Fatal(err)
		}
		e.Ranges = append(e.Ranges, b)
	}
	log := logproof.Log{Log: s.of.Log, Erased: func(uint64) *logproof.Erased { return nil }}
	for _, span := range access.Spans(n) {
		i := slices.IndexFunc(s.of.Relations, func(d *catalog.Relation) bool {
			return d.ID == span.Relation
		})
		q := logproof.Question{Kind: s.of.Relations[i].Shown(), Span: span}
		p, err := log.Prove(q, verify.MaxFile)
		if err != nil {
			t.Fatal(err)
		}
		e.Logs = append(e.Logs, *p)
	}
	return e
}

// stored reads relation 1027.
func stored(t testing.TB) plan.Node {
	t.Helper()
	n, err := plan.Decode(encodePlan(1027, [2]string{"k", "v"}, -1))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestStreams compares proven rows of a stream, alone, with others and with a table, with the list
// of all rows.
func TestStreams(t *testing.T) {
	s := newStreams(t, 40)
	want := func(kind catalog.Kind, from, to int64) (out []string) {
		for _, r := range s.of.Rows {
			if _, ok := r.As(s.of.Relation(kind).Shown()); ok && from <= r.Offset && r.Offset <= to {
				vals := r.Vals[:min(len(r.Vals), len(s.of.Relation(kind).Columns))]
				out = append(out, fmt.Sprintf("%x", row.AppendRowDatums(nil, vals)))
			}
		}
		slices.Sort(out)
		return out
	}
	const all = 1 << 40
	for name, c := range map[string]struct {
		n      plan.Node
		want   []string
		format byte
	}{
		"stream":       {s.scan(catalog.Stream), want(catalog.Stream, 0, all), 2},
		"late":         {s.scan(catalog.Late), want(catalog.Late, 0, all), 2},
		"rejected":     {s.scan(catalog.Rejected), want(catalog.Rejected, 0, all), 2},
		"between":      {between(s.scan(catalog.Stream), 10, 20), want(catalog.Stream, 10, 20), 2},
		"late between": {between(s.scan(catalog.Late), 10, 50), want(catalog.Late, 10, 50), 2},
		"overlapping": {&plan.UnionAll{Inputs: []plan.Node{
			between(s.scan(catalog.Stream), 10, 20), between(s.scan(catalog.Stream), 15, 30),
		}}, slices.Concat(want(catalog.Stream, 10, 20), want(catalog.Stream, 15, 30)), 2},
		"a table": {stored(t), nil, 0},
	} {
		file := build(t, s.prove(t, c.n))
		rep, err := verify.Verify(file, s.root, opts)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var got []string
		for _, r := range rep.Answer.Rows {
			got = append(got, fmt.Sprintf("%x", row.AppendRowDatums(nil, r)))
		}
		slices.Sort(got)
		slices.Sort(c.want)
		if name != "a table" && !slices.Equal(got, c.want) || file[8] != c.format {
			t.Errorf("%s: %d rows, want %d; format %d", name, len(got), len(c.want), file[8])
		}
		if e, err := verify.Decode(file); err != nil || !bytes.Equal(build(t, e), file) {
			t.Errorf("%s: codec: %v", name, err)
		}
	}
	counted := func(n plan.Node) plan.Node {
		return &plan.Aggregate{Input: n, Names: []string{"n"}, Calls: []plan.AggCall{
			plan.Call(plan.CountStar, -1, int8Type),
		}}
	}
	both := counted(&plan.Join{Left: s.scan(catalog.Stream), Right: stored(t)})
	rep, err := verify.Verify(build(t, s.prove(t, both)), s.root, opts)
	rows := int64(len(want(catalog.Stream, 0, all)))
	if err != nil || rep.Answer.Rows[0][0].I != rows*4 { // three rows, one of them twice
		t.Errorf("a product of %d rows with 4: %+v, %v", rows, rep, err)
	}
}

// TestStreamAttacks lists what a dishonest prover may try beyond the proof of a log itself, whose
// lies app/logproof tells; none may pass.
func TestStreamAttacks(t *testing.T) {
	for name, c := range map[string]struct {
		forge func(s *streams, e *evidence)
		want  refusal.Code
	}{
		"no rows": {func(_ *streams, e *evidence) { e.Logs = nil }, refusal.Incomplete},
		"rows twice": {func(_ *streams, e *evidence) {
			e.Logs = append(e.Logs, e.Logs[0])
		}, refusal.Incomplete},
		"late rows as those on time": {func(s *streams, e *evidence) {
			e.Logs = s.prove(t, s.scan(catalog.Late)).Logs
		}, refusal.Incomplete},
		"fewer offsets": {func(s *streams, e *evidence) {
			e.Logs = s.prove(t, between(s.scan(catalog.Stream), 10, 19)).Logs
		}, refusal.Incomplete},
		"the log of another height": {func(s *streams, e *evidence) {
			s.of.Append(3)
			e.Logs = s.prove(t, between(s.scan(catalog.Stream), 10, 30)).Logs
		}, refusal.Incomplete},
		"a stream that poses as a table": {func(s *streams, e *evidence) {
			n := s.scan(catalog.Stream)
			n.Stored = true
			e.Plan, e.Logs, e.Ranges = plan.Encode(n), nil, s.evidence(t, 1027, -1).Ranges
		}, refusal.Plan},
		"a table that poses as a stream": {func(s *streams, e *evidence) {
			n := stored(t).(*plan.Scan)
			n.Stored = false
			o := s.prove(t, stored(t))
			o.Plan, o.Ranges, o.Logs = plan.Encode(n), nil, e.Logs
			*e = *o
		}, refusal.Plan},
		"height in the place of offset": {func(s *streams, e *evidence) {
			n := s.scan(catalog.Stream)
			n.Columns[3], n.Columns[4] = n.Columns[4], n.Columns[3]
			e.Plan = plan.Encode(between(n, 10, 30))
		}, refusal.Plan},
		"another key": {func(s *streams, e *evidence) {
			n := s.scan(catalog.Stream)
			n.Key = []int{0}
			e.Plan = plan.Encode(between(n, 10, 30))
		}, refusal.Plan},
		"late rows without their stream": {func(s *streams, e *evidence) {
			*e = *s.prove(t, s.scan(catalog.Late))
			e.Relations = e.Relations[1:]
		}, refusal.Catalog},
		"a stream that nobody asks for": {func(s *streams, e *evidence) {
			o := s.prove(t, stored(t))
			o.Units, o.Relations = s.prove(t, &plan.UnionAll{Inputs: []plan.Node{
				stored(t), s.scan(catalog.Stream),
			}}).Units, append(e.Relations, o.Relations...)
			*e = *o
		}, refusal.Catalog},
		"a query with EMIT ON WINDOW CLOSE cannot be proven": {func(s *streams, e *evidence) {
			e.Plan = plan.Encode(&plan.EmitOnClose{Input: s.scan(catalog.Stream), WindowEnd: 1})
		}, refusal.Plan},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStreams(t, 30)
			e := s.prove(t, between(s.scan(catalog.Stream), 10, 30))
			if _, err := verify.Verify(build(t, e), s.root, opts); err != nil {
				t.Fatal(err)
			}
			c.forge(s, e)
			_, err := verify.Verify(build(t, e), s.root, opts)
			wantCode(t, err, c.want)
		})
	}
}

// TestLogLimits checks the number of ranges of logs at n and n+1, and that the format says what is
// there.
func TestLogLimits(t *testing.T) {
	s := newStreams(t, 3)
	for over := range 2 {
		e := s.prove(t, s.scan(catalog.Stream))
		e.Logs = make([]logproof.Proof, verify.MaxRanges+over)
		_, err := verify.Build(e)
		wantCode(t, err, map[int]refusal.Code{1: refusal.TooLarge}[over])
	}
	file := build(t, s.prove(t, stored(t)))
	file[8] = verify.FormatLogs
	_, err := verify.Decode(file)
	wantCode(t, err, refusal.Malformed)
}

// BenchmarkBatch makes and verifies the evidence of one batch of 500 rows out of a log of 100,000.
func BenchmarkBatch(b *testing.B) {
	s := newStreams(b, 0)
	for i := range 100_000 {
		rows := 1
		if i == 70_000 {
			rows = 500
		}
		s.of.Append(rows)
	}
	s.putLog(b, s.of.Stream.Def.ID, s.of.Log)
	n := between(s.scan(catalog.Stream), 70_000, 70_499)
	e := s.prove(b, n)
	file := build(b, e)
	b.Run("make", func(b *testing.B) {
		log := logproof.Log{Log: s.of.Log, Erased: func(uint64) *logproof.Erased { return nil }}
		q := logproof.Question{Kind: s.of.Stream.Def.Shown(), Span: access.Spans(n)[0]}
		for b.Loop() {
			p, err := log.Prove(q, verify.MaxFile)
			if err != nil {
				b.Fatal(err)
			}
			e.Logs = []logproof.Proof{*p}
			build(b, e)
		}
	})
	b.Run("verify", func(b *testing.B) {
		for b.Loop() {
			if _, err := verify.Verify(file, s.root, opts); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(len(file)), "file-bytes")
		b.ReportMetric(float64(len(s.of.Payloads[70_000])), "payload-bytes")
	})
}
