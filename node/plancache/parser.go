package plancache

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"sync"

	"weir/node/memory"
	"weir/protocol"
	"weir/stream/cost"
	"weir/stream/sql"
)

// parseWorkers returns the job channel of a pool of goroutines that only parse. The grammar needs a
// large stack. The garbage collector shrinks a session's stack between statements, and growing it
// again takes as long as the parsing itself.
var parseWorkers = sync.OnceValue(func() chan<- *parseJob {
	jobs := make(chan *parseJob)
	for range runtime.GOMAXPROCS(0) {
		go func() {
			for p := range jobs {
				p.run()
			}
		}()
	}
	return jobs
})

// parseJob is a text to parse. Its results are valid once done is closed.
type parseJob struct {
	text     string
	database string
	pool     *memory.Pool
	raws     []sql.Raw
	err      error
	panicked any // the parser's panic, if any
	done     chan struct{}
}

func (p *parseJob) run() {
	defer close(p.done)
	defer func() {
		if r := recover(); r != nil {
			p.panicked = fmt.Sprintf("%v\n%s", r, debug.Stack())
		}
	}()
	p.raws, p.err = p.parse()
}

func (p *parseJob) parse() ([]sql.Raw, error) {
	step := memory.Step{Pool: p.pool}
	defer step.Close()
	meter := cost.New(cost.MaxWork).Watch(step.Watch)
	raws, err := sql.ParseAs(p.text, sql.Options{Rules: protocol.Rules{}.In(p.database), Meter: meter})
	return raws, step.Cause(err)
}

// parseOnWorker is sql.Parse on an idle worker, or on the calling goroutine if all workers are
// busy.
func parseOnWorker(text, database string, pool *memory.Pool) ([]sql.Raw, error) {
	p := &parseJob{text: text, database: database, pool: pool, done: make(chan struct{})}
	select {
	case parseWorkers() <- p:
	default:
		return p.parse()
	}
	<-p.done
	if p.panicked != nil {
		panic(p.panicked)
	}
	return p.raws, p.err
}
