// Package memory finds how much memory a node's process may take, and divides it.
//
//	machine, control group, GOMEMLIMIT ──► Available ──► StateBytes: the budget of views' state
//	                                                └──► Limit: of the Go runtime
//
// Relax keeps a small heap from being collected all the time.
//
// What it must never do: override a GOMEMLIMIT or GOGC that is set; refuse to start for want of
// memory.
package memory
