package train

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"weir/stream/model"
	"weir/stream/model/fmath"
)

// kMeans runs several independent clusterings in the same passes and keeps the best.
//
// Each of the first passes chooses one centre by k-means++ (Arthur and Vassilvitskii, 2007). To
// draw a row in proportion to its squared distance without an order of rows, it takes the row with
// the least key -ln(u)/distance², where u is a hash of the row (Efraimidis and Spirakis, 2006). The
// remaining passes are Lloyd's iterations.
type kMeans struct {
	*Trainer
	scale float64 // common to all features, so that distances keep their proportions
	runs  []clustering
	best  int
	z     []float64
}

type clustering struct {
	centres   []float64
	key       float64 // of the row that is drawn as the next centre
	converged bool
	inertia   float64
	sums      []sum // the inertia; then for each centre, its count and the sums of the features
}

func newKMeans(t *Trainer) (learner, error) {
	k, d := t.options.Clusters, t.features()
	if t.rows < k {
		return nil, fmt.Errorf("%w: %d are too few for %d clusters", ErrData, t.rows, k)
	}
	m := &kMeans{Trainer: t, z: make([]float64, d), scale: 0x1p-300}
	for _, c := range t.columns[:d] {
		if c.least < c.greatest {
			m.scale = max(m.scale, c.scale)
		}
	}
	for range t.options.Restarts {
		m.runs = append(m.runs, clustering{
			centres: slices.Repeat([]float64{math.Inf(1)}, k*d), key: math.Inf(1),
			sums: make([]sum, 1+k*(d+1)),
		})
	}
	return m, nil
}

func (m *kMeans) code(c *codec) {
	c.int(&m.best, len(m.runs)-1)
	for i := range m.runs {
		r := &m.runs[i]
		c.floats(r.centres)
		c.float(&r.key)
		c.bool(&r.converged)
		c.float(&r.inertia)
		c.sums(r.sums)
	}
}

func (m *kMeans) nanos() (add, finish int) {
	k, d := m.options.Clusters, len(m.z)
	return len(m.runs) * (200 + 10*d + k*(10+3*d)), 1000 + 30*len(m.runs)*k*(d+1)
}

// nearest returns the index of the centre that is nearest to z, and the squared distance.
func nearest(centres, z []float64) (index int, least float64) {
	least = math.Inf(1)
	for i := 0; i*len(z) < len(centres); i++ {
		square := 0.0
		for j, c := range centres[i*len(z):][:len(z)] {
			square = float64(square + float64(float64(z[j]-c)*float64(z[j]-c)))
		}
		if square < least {
			index, least = i, square
		}
	}
	return index, least
}

func (m *kMeans) add(row []float64) {
	d := len(m.z)
	for j := range m.z {
		c := column{mean: m.columns[j].mean, scale: m.scale}
		m.z[j] = c.normalize(row[j])
	}
	if m.round() < m.options.Clusters {
		m.draw()
		return
	}
	for i := range m.runs {
		if r := &m.runs[i]; !r.converged {
			index, square := nearest(r.centres, m.z)
			r.sums[0].add(float64(square / float64(4*d)))
			cells := r.sums[1+index*(d+1):]
			cells[0].add(1)
			for j, v := range m.z {
				cells[1+j].add(v)
			}
		}
	}
}

func (m *kMeans) draw() {
	chosen := m.round() * len(m.z)
	hash := mix(mix(m.options.Seed) + uint64(m.round()))
	for _, v := range m.z {
		hash = mix(hash ^ math.Float64bits(v))
	}
	for i := range m.runs {
		r := &m.runs[i]
		hash = mix(hash)
		key := -fmath.Ln(float64(float64(hash>>11|1) * 0x1p-53))
		if chosen > 0 {
			_, square := nearest(r.centres[:chosen], m.z)
			key = float64(key / square)
		}
		next := r.centres[chosen:][:len(m.z)]
		if key < r.key || key == r.key && slices.Compare(m.z, next) < 0 {
			r.key = key
			copy(next, m.z)
		}
	}
}

func (m *kMeans) finishPass() (done bool, err error) {
	iterations := m.round() + 1 - m.options.Clusters
	done, m.best = iterations > 0, 0
	for i := range m.runs {
		r := &m.runs[i]
		if r.key = math.Inf(1); iterations > 0 && !r.converged {
			r.moveCentres(len(m.z))
		}
		if done = done && r.converged; r.inertia < m.runs[m.best].inertia {
			m.best = i
		}
	}
	return done || iterations >= m.options.Iterations, nil
}

// moveCentres moves each centre to the mean of its rows. A centre without rows stays.
func (r *clustering) moveCentres(d int) {
	r.inertia, r.converged = r.sums[0].float(), true
	for i := range r.centres {
		cells := r.sums[1+i/d*(d+1):]
		if count := cells[0].float(); count > 0 {
			mean := float64(cells[1+i%d].float() / count)
			r.centres[i], r.converged = mean, r.converged && mean == r.centres[i]
		}
	}
	clear(r.sums)
}

func (m *kMeans) describe(spec *model.Spec) {
	d := len(m.z)
	step := model.Step{Op: model.Distance, In: m.impute(spec)}
	for i, c := range m.runs[m.best].centres {
		step.Values = append(step.Values, float64(m.columns[i%d].mean+float64(c*m.scale)))
	}
	spec.Task, spec.Steps = model.Clustering, append(spec.Steps, step)
	for k, slot := range sequence(3*d, m.options.Clusters) {
		spec.Outputs = append(spec.Outputs, model.Output{Name: strconv.Itoa(k), Slot: slot, Margin: slot})
	}
}
