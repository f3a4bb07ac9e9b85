// Package bench contains Weir's benchmarks. Most measure a network from outside, as its clients see
// it; the others run the application or the engine without consensus.
//
//	Network          a running network: idle blocks, latency, throughput of several writers
//	Steady           a running network under sustained load, interval by interval
//	Local            runs Network or Steady on a temporary network
//	Join             restarts and state sync with a large state
//	Churn            a network whose validator set changes under load
//	Light            light nodes: first result, point lookups, repeated queries, replicas
//	Changefeeds      the cost of subscribers, without consensus
//	LargeState       a view whose state exceeds the buffer pool, without consensus
//	SerialDelays     the gateway's latency from a serial port to a TCP client
//	SerialRecording  the gateway's cost of recording many serial ports
//	Wide             ordinary workloads on one validator, against PostgreSQL
//	Engine           the stream engine on one core, without consensus or disk
//
// The benchmarks create their own streams and tables. Their figures depend on the machine and its
// current load, so compare them across runs only with care.
package bench
