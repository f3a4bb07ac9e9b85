package plancache

import (
	"runtime"
	"sync"
	"testing"

	"weir/stream/sql"
)

// BenchmarkParse imitates sessions that are idle between statements while the garbage collector
// runs.
func BenchmarkParse(b *testing.B) {
	const sessions = 64
	for _, one := range []struct {
		name  string
		parse func(string) error
	}{
		{"on the session's stack", func(s string) error { _, err := sql.Parse(s); return err }},
		{"on a parser's stack", func(s string) error { _, err := parseOnWorker(s, "", nil); return err }},
	} {
		b.Run(one.name, func(b *testing.B) {
			turns := make([]chan bool, sessions)
			var all sync.WaitGroup
			for i := range turns {
				turns[i] = make(chan bool)
				all.Go(func() {
					for range turns[i] {
						if err := one.parse("INSERT INTO s VALUES (1, 'x')"); err != nil {
							b.Error(err)
						}
						turns[i] <- true
					}
				})
			}
			for n := 0; b.Loop(); n++ {
				if n%sessions == 0 {
					b.StopTimer()
					runtime.GC()
					b.StartTimer()
				}
				turns[n%sessions] <- true
				<-turns[n%sessions]
			}
			for _, t := range turns {
				close(t)
			}
			all.Wait()
		})
	}
}
