// Package queuetest runs Kafka and RocketMQ brokers for tests, from the jars that scripts/peers
// installs.
//
// StartKafka and StartRocketMQ return a broker that can be killed and restarted. KillTest kills a
// gateway, the node or the broker at random moments, and checks that every row arrives exactly
// once.
//
// A test is skipped if Java or the jars are missing. The tests of a package share one broker, which
// must never outlive the test process, however that process ends.
package queuetest
