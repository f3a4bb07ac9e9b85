// Package bench measures networks from outside, as their users see them, and the engine alone.
//
//	Network  a running one: idle blocks, latency, throughput of several writers
//	Steady   a running one under load for long, part by part
//	Local    either on a network that it runs for the time of it
//	Join     restarts and state sync with much state
//	Light    light nodes: first answer, rows by key, panels, copies
//	Engine   the stream engine on one core, without consensus or disk
//
// It makes streams and tables of its own. Its figures are of this machine at this moment: compare
// them only within one run, or with care.
package bench
