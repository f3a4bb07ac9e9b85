package node

import "context"

// backgroundRunner returns a function that runs work in a goroutine that shutdown does not wait
// for, such as taking a snapshot of a large state. The work panics if the store is closed while it
// runs. Once ctx is done the result is no longer needed, so the panic is recovered.
func backgroundRunner(ctx context.Context) func(work func()) {
	return func(work func()) {
		go func() {
			defer func() {
				if ctx.Err() != nil {
					_ = recover()
				}
			}()
			work()
		}()
	}
}
