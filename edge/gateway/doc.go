// Package gateway runs the sources and sinks that an edge.toml file configures.
//
//	source --> spool --> reader --> ingest --> relation
//	   |                   ^          |-----> gaps stream
//	   '--- partitions ----'          '-----> dead-letter file
//
// An input is a configured source, and an output is a configured sink. An input has one flow for
// each target relation and partition. A flow reads from the spool, or directly from the source if
// the source can be replayed.
//
// Sources, flows and sinks fail independently. Transient errors are retried with backoff and logged
// once. A gateway that was killed resumes where it stopped; packages ingest and spool describe how.
//
// The package must never delete a dead letter, or let a flow pass a bad record or a gap without
// storing it. It must never depend on a particular kind of source or sink. The program that runs
// the gateway supplies them in Config.
package gateway
