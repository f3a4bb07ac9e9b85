// Package mqtt implements the mqtt: source, which subscribes to topics on an MQTT 5 broker.
//
// A message is acknowledged only after it is durable in the spool. With QoS 1 and 2 none is lost,
// because the broker retains the session and all unacknowledged messages while the gateway is down.
// A message whose acknowledgement was lost is redelivered, and the duplicate is discarded if the id
// setting names a column that identifies it. With QoS 0, delivery is at most once.
//
// MQTT 3.1.1 is not supported. The client library implements only MQTT 5, which brokers have
// supported since 2019.
package mqtt
