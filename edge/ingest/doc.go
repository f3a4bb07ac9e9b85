// Package ingest brings records into a relation, each once.
//
//	Reader --> records --> Shape --> rows --> client.Writer --> network
//	   ^                     '-- bad ones --> Config.Aside         |
//	   '------------- weir_positions: goes on here <---------------'
//
// How far a source has been read is a row of the network, in the body that has the rows that it
// stands for. So nothing on this machine has to be kept, and whatever is killed, nothing is lost or
// there twice.
//
// A producer's lane belongs to one pump. Where another program writes to it, such as the copy of a
// gateway, the pump ends and says so: were both to go on, they would take turns.
package ingest
