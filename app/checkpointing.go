package app

// Checkpointing reports whether the block that awaits Commit is a checkpoint. It must be called on
// the goroutine that executes blocks.
func (a *App) Checkpointing() bool { return a.pending != nil && a.state.Work.Height == 0 }
