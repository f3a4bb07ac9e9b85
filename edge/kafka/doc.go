// Package kafka reaches a Kafka cluster by its address.
//
//	broker1:9092,broker2:9092/till?tls&sasl=scram-sha-512&user=weir --> Parse --> Address --> Options
//
// It knows neither sources nor sinks, and connects to nothing itself.
package kafka
