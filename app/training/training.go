package training

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/model"
	"weir/stream/model/train"
	"weir/stream/value"
)

// Limits of training.
const (
	MaxJobs       = 16      // models in training; else 53400
	MaxStateBytes = 8 << 20 // of one trainer; else its training fails
)

const (
	chunkRows  = 256       // rows under one key
	stateChunk = 256 << 10 // bytes of a trainer under one key

	// Prices: how many of each thing cost one unit of work.
	valuesPerUnit = 64 // reading or writing a row's values
	statePerUnit  = 16 // bytes of a trainer, loaded or saved
	chunkWork     = 4  // units for looking up a chunk
)

// The kinds of keys. Each key is tag, kind, the model's id and, except for a job, a chunk number.
const (
	jobKey   = 1 // next row u32, chunks u32, columns u32
	rowsKey  = 2 // float64 values, column after column; NaN is NULL
	stateKey = 3 // train.Trainer.Bytes
	turnKey  = 4 // a Turn; this key has neither an id nor a number
)

func prefix(kind byte, id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{units.Tag, kind}, id)
}

func key(kind byte, id uint32, chunk int) []byte {
	return binary.BigEndian.AppendUint32(prefix(kind, id), uint32(chunk))
}

// Jobs returns the ids of the models that have a job, in ascending order.
func Jobs(unit *replicated.Overlay) (ids []uint32) {
	for _, k := range unit.Keys([]byte{units.Tag, jobKey}) {
		ids = append(ids, binary.BigEndian.Uint32(k[2:]))
	}
	return ids
}

// position is the cursor of a trainer in its rows, and the shape of those.
type position struct{ next, chunks, columns int }

func (p position) encode() (b []byte) {
	for _, n := range [...]int{p.next, p.chunks, p.columns} {
		b = binary.BigEndian.AppendUint32(b, uint32(n))
	}
	return b
}

// decodePosition is the inverse of encode. ok is false unless a job can have the position.
func decodePosition(b []byte) (p position, ok bool) {
	if len(b) != 12 {
		return p, false
	}
	at := func(i int) int { return int(int32(binary.BigEndian.Uint32(b[4*i:]))) }
	p = position{at(0), at(1), at(2)}
	return p, p.chunks > 0 && p.chunks <= train.MaxRows/chunkRows &&
		p.next >= 0 && p.next <= p.chunks*chunkRows && p.columns > 0 && p.columns <= train.MaxFeatures+1
}

// job is a model in training.
type job struct {
	unit *replicated.Overlay
	id   uint32
	position
}

func (j *job) save(state []byte) {
	j.unit.Set(prefix(jobKey, j.id), j.encode())
	j.clear(stateKey)
	for i := 0; i*stateChunk < len(state); i++ {
		j.unit.Set(key(stateKey, j.id, i), state[i*stateChunk:min((i+1)*stateChunk, len(state))])
	}
}

func load(unit *replicated.Overlay, id uint32) (j *job, state []byte) {
	p, ok := decodePosition(unit.Get(prefix(jobKey, id)))
	invariant.Check(ok, "the position of the job of model %d is malformed", id)
	unit.Scan(key(stateKey, id, 0), key(stateKey, id, math.MaxInt32), func(_, chunk []byte) bool {
		state = append(state, chunk...)
		return true
	})
	return &job{unit, id, p}, state
}

// clear deletes the job's keys of a kind, and returns the size of their values.
func (j *job) clear(kind byte) (size int) {
	var keys [][]byte
	j.unit.Scan(prefix(kind, j.id), key(kind, j.id, math.MaxInt32), func(k, v []byte) bool {
		keys, size = append(keys, bytes.Clone(k)), size+len(v)
		return true
	})
	for _, k := range keys {
		j.unit.Set(k, nil)
	}
	return size
}

// End deletes a job with its rows, if there is one, and returns the work that took.
func End(unit *replicated.Overlay, id uint32) (work int64) {
	j := job{unit: unit, id: id}
	return 1 + int64(j.clear(jobKey)+j.clear(rowsKey)+j.clear(stateKey))/(8*valuesPerUnit)
}

// BeginWork returns the work of Begin, besides what the unit charges.
func BeginWork(rows, columns int) int64 { return int64(rows) * int64(columns) / valuesPerUnit }

// Begin replaces the job of a model. The options must be valid, and the rows must be float8 or
// NULL.
func Begin(unit *replicated.Overlay, id uint32, o train.Options, rows [][]value.Datum) {
	End(unit, id)
	j := &job{unit: unit, id: id, position: position{columns: len(rows[0])}}
	for chunk := range slices.Chunk(rows, chunkRows) {
		b := make([]byte, 0, 8*len(chunk)*j.columns)
		for c := range j.columns {
			for _, row := range chunk {
				bits := math.Float64bits(row[c].F)
				if row[c].IsNull() || math.IsNaN(row[c].F) {
					bits = 0x7ff8 << 48
				}
				b = binary.BigEndian.AppendUint64(b, bits)
			}
		}
		unit.Set(key(rowsKey, id, j.chunks), b)
		j.chunks++
	}
	t, err := train.Start(o)
	invariant.Check(err == nil, "accepted options do not start: %v", err)
	j.save(t.Bytes())
}

// Progress is the outcome of Advance.
type Progress struct {
	Work   int64 // units used
	Passes int   // finished so far
	// One of these is set when training has ended. The caller must then call End.
	Model *model.Model
	Err   error
}

// Advance trains until it has spent the given units of work. It can exceed them by one row, and by
// loading and saving the trainer. The end of a pass and building the model cannot be divided: if
// the remaining work does not cover one, it waits to be the first step of a later call.
func Advance(unit *replicated.Overlay, id uint32, work int64) (p Progress) {
	j, state := load(unit, id)
	t, err := train.Load(state)
	invariant.Check(err == nil, "the trainer of model %d does not load: %v", id, err)
	defer func() {
		p.Passes, _ = t.Progress()
		p.Work += int64(len(state)) / statePerUnit
	}()
	columns, passBegan := make([]model.Column, j.columns), int64(0)
	for p.Work < work && !t.Done() {
		if j.next < j.chunks*chunkRows {
			p.Work += j.add(t, columns, work-p.Work)
			continue
		}
		if p.Work > 0 && p.Work+t.FinishWork() > work {
			break
		}
		p.Work, j.next = p.Work+t.FinishWork(), 0
		if p.Err = t.FinishPass(); p.Err != nil {
			return p
		}
		// The state is smallest between passes, so stop here unless another one will fit.
		if 2*p.Work-passBegan > work {
			break
		}
		passBegan = p.Work
	}
	var saved []byte
	if p.Work > 0 || !t.Done() {
		saved = t.Bytes()
		p.Work += int64(len(saved)) / statePerUnit
	}
	// The size of the trainer stands for that of the model, which is not known yet.
	if t.Done() && (saved == nil || p.Work+modelWork(len(saved)) <= work) {
		if p.Model, p.Err = t.Model(); p.Err == nil {
			p.Work += modelWork(len(p.Model.Bytes()))
		}
		return p
	}
	if len(saved) > MaxStateBytes && !t.Done() { // train.MaxNodes bounds a finished one
		p.Err = fmt.Errorf("its state has %d bytes, but can have at most %d; lower depth or bins",
			len(saved), MaxStateBytes)
		return p
	}
	j.save(saved)
	return p
}

// modelWork is the price of building a model, and of decoding it for its first call.
func modelWork(size int) int64 { return 2 * model.DecodeWork(size) }

// add gives the trainer the rest of the current chunk, or as many of its rows as the remaining work
// pays for, but at least one. It returns the work that took.
func (j *job) add(t *train.Trainer, columns []model.Column, left int64) int64 {
	b := j.unit.Get(key(rowsKey, j.id, j.next/chunkRows))
	rows, first := len(b)/8/len(columns), j.next%chunkRows
	n := rows - first
	if t.AddWork(n) > left {
		n = min(n, int(max(1, left/t.AddWork(1))))
	}
	for c := range columns {
		values := columns[c].Values[:0]
		for i := first; i < first+n; i++ {
			values = append(values, math.Float64frombits(binary.BigEndian.Uint64(b[8*(c*rows+i):])))
		}
		columns[c].Values = values
	}
	work := chunkWork + BeginWork(n, len(columns)) + t.AddWork(n)
	t.Add(columns, n)
	if j.next += n; first+n == rows { // the last chunk may be short
		j.next += chunkRows - rows
	}
	return work
}
