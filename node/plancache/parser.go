package plancache

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"sync"

	"weir/stream/sql"
)

// FORMER PACKAGE parser parses the SQL texts of clients on goroutines that do nothing else, which
// have the large stack that the grammar needs.
//
// It decides nothing: what comes out is what sql.Parse says.

// parsing takes texts to goroutines that do nothing but parse. The grammar needs a large stack, and
// the collector takes that from a session between its statements: growing it anew takes as long as
// parsing itself.
var parsing = sync.OnceValue(func() chan<- *parsed {
	jobs := make(chan *parsed)
	for range runtime.GOMAXPROCS(0) {
		go func() {
			for p := range jobs {
				p.run()
			}
		}()
	}
	return jobs
})

// parsed is a text with its statements, once done is closed.
type parsed struct {
	text  string
	raws  []sql.Raw
	err   error
	fault any // what the parser panicked with
	done  chan struct{}
}

func (p *parsed) run() {
	defer close(p.done)
	defer func() {
		if r := recover(); r != nil {
			p.fault = fmt.Sprintf("%v\n%s", r, debug.Stack())
		}
	}()
	p.raws, p.err = sql.Parse(p.text)
}

// parseParser parses where there is room for it: here, if all those goroutines are busy.
func parseParser(text string) ([]sql.Raw, error) {
	p := &parsed{text: text, done: make(chan struct{})}
	select {
	case parsing() <- p:
	default:
		return sql.Parse(text)
	}
	<-p.done
	if p.fault != nil {
		panic(p.fault)
	}
	return p.raws, p.err
}
