// Package rocketmq implements the rocketmq: source, which reads each message of a topic exactly
// once.
//
// The source asks a name server for the topic's queues, and pulls from each queue's broker. Every
// queue has its own connection, and a goroutine that prefetches a bounded number of responses.
//
// The package implements the small part of RocketMQ's protocol that reading needs: looking up a
// route, pulling from an offset, and querying the minimum and maximum offsets. It does not use
// Apache's Go client, which manages offsets itself, blocks after its context is done, and trusts
// the lengths that it receives.
//
// A position is the offset after a message, under the source ID "cluster/broker/topic/queue".
// RocketMQ has no topic ID that would reveal a recreated topic. The position therefore carries a
// mark: the store timestamp and commit log offset of the last message read. If the broker has a
// different message there, the reader stops with an error.
package rocketmq
