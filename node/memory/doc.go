// Package memory finds how much memory a node's process may take, and divides it.
//
//	machine, control group, GOMEMLIMIT ──► Available ──► StateBytes: the budget of views' state
//	                                                └──► Limit: of the Go runtime
//
// What it must never do: override a GOMEMLIMIT that is set; refuse to start for want of memory.
package memory
