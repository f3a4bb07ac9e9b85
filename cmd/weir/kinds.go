package main

import (
	"weir/edge/kafka"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/postgres"
	hook "weir/edge/sink/webhook"
	"weir/edge/source"
	database "weir/edge/source/postgres"
	"weir/edge/source/rocketmq"
)

// queues are the kinds of sources that weir edge has and the small weir-edge has not.
var queues = map[string]source.Open{
	"kafka":      kafka.OpenSource,
	"postgres":   database.Open,
	"postgresql": database.Open,
	"rocketmq":   rocketmq.Open,
}

// sinks are the kinds of targets, which weir-edge has not either.
var sinks = map[string]sink.Open{
	"files":      files.Open,
	"kafka":      kafka.OpenSink,
	"postgres":   postgres.Open,
	"postgresql": postgres.Open,
	"webhook":    hook.Open,
}
