// Package stages runs the work of a block with fork-join parallelism, and times its stages.
//
// A [Task] is one sequential piece of work. [Task.Run] forks subtasks and joins them. Each task
// adds up its own time by [Stage], so the root ends with the block's work (the time of all tasks)
// and its critical path (the longest chain of tasks that must follow each other).
//
// The package has no clock and starts no goroutine: a node supplies both. Times are local to a
// node, and must never affect replicated state.
package stages
