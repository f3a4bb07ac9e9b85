package blockfuzz

import (
	"fmt"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// operations has the kinds without a text. Each adds transactions to the next block.
var operations = map[string]func(*run, Step){
	"typed rows":      (*run).typed,
	"typed upserts":   (*run).typed,
	"typed documents": (*run).documents,
	"load parts":      (*run).loadPart,
	"shared locks":    (*run).sharedLocks,
	"exclusive locks": (*run).exclusiveLocks,
	"notifications":   (*run).notifications,
	"restricted role": (*run).restrict,
	"imported table":  (*run).relay,
	"imported stream": (*run).relay,
}

// restrict lets the clerk sign from now on.
func (r *run) restrict(Step) {
	r.restricted = true
	r.add([]string{sink + "t"}, false)
}

// preparations has the statements that the owner executes once before a step of some kinds.
var preparations = map[string]string{
	"typed documents": "CREATE STREAM IF NOT EXISTS documents (d jsonb)",
	"restricted role": "GRANT ALL ON t, u, h, k TO " + clerk +
		"; GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + clerk,
	"imported table": createServer + "CREATE TABLE IF NOT EXISTS copy_of_$R (network text, id int, " +
		columns + ") FROM NETWORK self TABLE $R",
	"imported stream": createServer + "CREATE STREAM IF NOT EXISTS copy_of_s (network text, id int, " +
		columns + ") FROM NETWORK self STREAM s",
	"inherited state":        createInherited,
	"replaced from a window": createInherited,
	"signed call of a function": "CREATE OR REPLACE FUNCTION called(n int) RETURNS SETOF $R " +
		"LANGUAGE plpgsql AS $$ BEGIN UPDATE k SET a = n WHERE false; RETURN QUERY TABLE $R; END $$",
	"renamed labels":        "CREATE TYPE e AS ENUM ('l'); ALTER TABLE $R ADD COLUMN e e DEFAULT 'l'",
	"corrections":           createCorrected,
	"corrected windows":     createCorrected,
	"corrections by offset": createCorrected,
}

const createInherited = "CREATE MATERIALIZED VIEW IF NOT EXISTS i AS " + inherited

// createCorrected creates the stream c, which a step then fills before its statements.
const createCorrected = "CREATE STREAM IF NOT EXISTS c (id int, " + columns +
	", WATERMARK FOR ts AS ts - INTERVAL '1 second') WITH (corrections = true)"

var packer, _ = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false),
	zstd.WithSingleSegment(true))

// compress returns a payload as it is sent, and its original length if it is compressed.
func compress(raw []byte) ([]byte, uint32) {
	if frame := packer.EncodeAll(raw, nil); len(frame) < len(raw) {
		return frame, uint32(len(raw))
	}
	return raw, 0
}

// batchRows returns the number of rows of a step that fit in a batch.
func batchRows(s Step) int { return max(1, min(s.Rows, 8192, (3<<20)/(s.Width+32))) }

// rows returns n rows for the given columns of a relation of Schema. Later columns are NULL.
func (r *run) rows(types []value.Type, first, n int, s Step) []*value.Vec {
	rows, text := batch.NewBuilder(types, n), value.NewText(strings.Repeat("x", s.Width))
	vals := make([]value.Datum, len(types))
	for id := int64(first); id < int64(first+n); id++ {
		copy(vals, []value.Datum{
			value.NewInt(types[0].Kind, id), value.NewInt(types[1].Kind, id%int64(s.Count)),
			value.NewInt(types[2].Kind, id), text, value.NewTimestampTZ(r.now.UnixMicro() + id%1000*1000),
		})
		rows.Add(vals, 1)
	}
	return rows.Cols
}

func (r *run) typed(s Step) { r.typedInto(names[s.Rel], s) }

// typedInto adds a batch for a stream or table. The batch uses the first schema version, so that
// the network has to fill in all later columns.
func (r *run) typedInto(name string, s Step) {
	def := r.app.Snapshot().Catalog.Lookup(name)
	if def == nil {
		return
	}
	n, first := batchRows(s), r.nextID
	if r.nextID += n; s.Kind == "typed upserts" {
		first = 1
	}
	var types []value.Type
	for _, c := range def.Columns {
		if c.Since <= 1 {
			types = append(types, c.Type)
		}
	}
	cols := r.rows(types, first, n, s)
	if def.Kind != catalog.Table {
		r.send(def, tx.AppendOp, row.Format2.Payload(cols, n), n)
		return
	}
	kind := row.OpUpsert
	if def.RowNumber() >= 0 {
		kind = row.OpInsert
	}
	r.send(def, tx.ChangeOp, row.Format2.Changes(slices.Repeat([]row.Op{kind}, n), cols, n), n)
}

// send adds a transaction with one batch, from a new producer.
func (r *run) send(def *catalog.Relation, op func(tx.Spec) *weirv1.Operation, raw []byte, n int) {
	spec := tx.Spec{
		Relation: def.ID, SchemaVersion: 1, Writer: fmt.Sprint("w", r.serial), FirstSeq: 1,
		Rows: uint32(n),
	}
	if spec.Payload, spec.RawLength = compress(raw); spec.RawLength > 0 {
		spec.Compression = weirv1.Compression_COMPRESSION_ZSTD
	}
	r.pending = append(r.pending, &body{
		ops: []*weirv1.Operation{op(spec)}, payloads: [][]byte{spec.Payload}, bytes: len(raw), rows: n,
	})
}

// documents adds a batch of documents with many members.
func (r *run) documents(s Step) {
	def := r.app.Snapshot().Catalog.Lookup("documents")
	if def == nil {
		return
	}
	member := []string{"0", `{"": {"": 0}}`, `"\n"`, "1" + strings.Repeat("0", 40)}[s.Count%4]
	members, n := strings.Repeat(member+", ", s.Width/(len(member)+2)), batchRows(s)
	rows := batch.NewBuilder([]value.Type{def.Columns[0].Type}, n)
	for i := range n {
		rows.Add([]value.Datum{{Kind: value.JSONB, S: fmt.Sprintf("[%s%d]", members, i)}}, 1)
	}
	r.send(def, tx.AppendOp, row.Format2.Payload(rows.Cols, n), n)
}

// loadPart adds a part with all columns of a table. Every Count parts, it attaches the load.
func (r *run) loadPart(s Step) {
	def := r.app.Snapshot().Catalog.Lookup(names[s.Rel])
	if def == nil {
		return
	}
	var types []value.Type
	for _, c := range def.ShownColumns() {
		types = append(types, def.Columns[c].Type)
	}
	n := min(batchRows(s), (24<<20)/len(types))
	raw := row.Format2.Payload(r.rows(types, r.nextID, n, s), n)
	p := &tx.Part{
		Load: uint64(1 + r.serial/s.Count), Relation: def.ID, SchemaVersion: def.Version,
		First: uint64(r.nextID), Rows: uint32(n),
	}
	p.Payload, p.Raw = compress(raw)
	r.nextID += n
	r.pending = append(r.pending, &body{
		ops: []*weirv1.Operation{tx.StageOp(p)}, payloads: [][]byte{p.Payload}, bytes: len(raw), rows: n,
	})
	if (r.serial+1)%s.Count == 0 {
		r.add([]string{fmt.Sprintf("COPY %s FROM 'load:%d'", def.Name, p.Load)}, false)
	}
}

// sharedLocks adds a transaction in which many sessions take or renew one lock.
func (r *run) sharedLocks(s Step) {
	var effects tx.Beside
	for i := range min(s.Rows, 9999) {
		effects.Locks = append(effects.Locks, tx.LockStep{
			Lock: tx.Lock{Shared: true}, Action: weirv1.LockAction_LOCK_ACTION_TAKE, Session: uint32(2 + i),
		})
	}
	r.pending = append(r.pending, &body{ops: effects.Ops(), bytes: 12 * len(effects.Locks)})
}

// exclusiveLocks adds a transaction that takes and releases locks, last of all that of sharedLocks.
func (r *run) exclusiveLocks(s Step) {
	var effects tx.Beside
	for key := s.Count - 1; key >= 0; key-- {
		l := tx.Lock{Key: int64(key)}
		effects.Locks = append(effects.Locks,
			tx.LockStep{Lock: l, Action: weirv1.LockAction_LOCK_ACTION_TAKE, Session: 1},
			tx.LockStep{Lock: l, Action: weirv1.LockAction_LOCK_ACTION_RELEASE, Session: 1})
	}
	r.pending = append(r.pending, &body{ops: effects.Ops(), bytes: 12 * len(effects.Locks)})
}

func (r *run) notifications(s Step) {
	message := tx.Message{Channel: "c", Payload: strings.Repeat("n", s.Width%(tx.MessageBytes+1))}
	size := len(message.Payload) + 8
	effects := tx.Beside{
		Messages: slices.Repeat([]tx.Message{message}, min(s.Rows, bodyOps, bodyTexts/size)),
	}
	r.pending = append(r.pending, &body{ops: effects.Ops(), bytes: size * len(effects.Messages)})
}
