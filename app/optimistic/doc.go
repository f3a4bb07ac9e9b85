// Package optimistic runs the statements of a session's transaction block before they are signed.
//
//	Snapshot ─> staged.State ─ the validators' own code ─> rows, counts, errors at once
//	                                     │
//	                                     └─ a digest of what was shown, which the body carries
//
// Validators run the body again and refuse it with 40001 if its program would have been shown
// something else: see table.Shown. So COMMIT applies what the program has seen, or nothing.
//
// Nothing here is agreed state. A Trial serves one session, which calls it from one goroutine at a
// time.
package optimistic
