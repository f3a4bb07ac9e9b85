// Package mqtt implements the mqtt: source, which subscribes to topics on a broker that speaks
// MQTT 5 or 3.1.1.
//
// A message is acknowledged only after it is durable in the spool. With QoS 1 and 2, the broker
// keeps the session and all unacknowledged messages while the gateway is down. A message whose
// acknowledgement was lost is redelivered. With QoS 2, the spool recognises it by its receipt. With
// QoS 1, it is a duplicate unless the id setting identifies it. QoS 0 delivers at most once.
//
// The source stores what it expects of the session in a file. When the broker has lost the session,
// or did not keep messages for it, the time without a connection becomes a gap. The file also names
// the subscriptions to end after a change of the settings, and the topics whose retained messages
// have been read.
//
// The source must never pass on a message that matches none of the configured topics.
package mqtt
