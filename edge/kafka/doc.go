// Package kafka implements the Kafka source and sink of the gateway. Both use addresses of this
// form, which Parse reads:
//
//	broker1:9092,broker2:9092/till?tls&sasl=scram-sha-512&user=weir
//
// # Source
//
// OpenSource reads each record of a topic exactly once, and only from committed transactions. Each
// partition has its own reader and client, so that a slow partition does not hold back the others.
// Records point into the client's buffer.
//
// A position is the offset after a record, under the source ID "cluster ID/topic ID/partition". A
// recreated topic has a new ID, and is a gap. The leader epoch is stored with the position, so that
// a broker can detect that records already read have been truncated. So is the time at which the
// reader was last caught up, which shows whether compaction may have removed unread tombstones,
// and the number of partitions, whose growth is a gap. Offsets are also committed to a consumer
// group, but only for lag monitoring; they are never read back.
//
// The client must never reset its offset by itself. When offsets are gone it would go back one
// minute, which duplicates or loses rows. The reader stops instead and reports which offsets
// remain. With the option accept-gap, it continues there and records a gap.
//
// # Sink
//
// OpenSink writes the changes of a relation to a topic, exactly once for consumers that read
// committed records. Each Kafka transaction contains one record per change, and the sink's position
// in the topic weir-positions. The position names the ID of the topic, which it outlives.
//
// A record's key is the relation's key as JSON, and its value is the row. A deletion is a
// tombstone, and an update is a single record. The headers weir-height and weir-index identify the
// change. If the relation has no key, records have no key either and carry the header weir-diff.
//
// To resume, the sink first fences the previous producer and then reads the position. In the
// opposite order, the previous producer could commit in between, and its changes would be written
// twice. Between the two steps the sink writes a marker record, which no earlier position can
// follow, and it reads up to that marker. Reading only to the visible end of the topic would not
// suffice, because an open transaction of another sink hides all later records.
package kafka
