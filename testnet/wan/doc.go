// Package wan emulates a wide-area link with a TCP proxy, so that a network on one machine shows
// the effects of distance. It needs no privileges and no support from the kernel.
//
// Each direction of each connection has its own delay and bandwidth. A lost packet holds up the
// stream for one round trip, as TCP's fast retransmit does. Congestion control is not modelled, so
// loss costs a real link more throughput than it does here.
//
// The proxy must never change, drop or reorder bytes.
package wan
