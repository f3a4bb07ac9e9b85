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

// extraSources lists the source types that weir edge supports and the smaller weir-edge binary does
// not.
var extraSources = map[string]source.Open{
	"kafka":      kafka.OpenSource,
	"postgres":   database.Open,
	"postgresql": database.Open,
	"rocketmq":   rocketmq.Open,
}

// sinks maps address schemes to sinks. weir-edge does not include any of them.
var sinks = map[string]sink.Open{
	"files":      files.Open,
	"kafka":      kafka.OpenSink,
	"postgres":   postgres.Open,
	"postgresql": postgres.Open,
	"webhook":    hook.Open,
}
