// Code generated from the exported names of format version 2. DO NOT EDIT.

package outside_test

import (
	"context"
	"log/slog"
	"time"

	"weir/client"
	"weir/client/follow"
	"weir/client/verify/comet"
)

const (
	_ = follow.AnswerWait
	_ = follow.LeftOut
	_ = follow.MaxLag
	_ = follow.TrustPeriod
	_ = follow.Witnesses
)

var (
	_ func([]string, func(...string) (*client.Client, error), string, *slog.Logger) (*follow.Nodes, error) = follow.Dial
	_ func(follow.Options) (*follow.Follower, error)                                                       = follow.New
)

func _(x *follow.Follower) {
	var _ func(context.Context, int64) (*follow.Head, error) = x.At
	var _ func(context.Context, int64, time.Duration) (*follow.Head, error) = x.Newest
	var _ func(context.Context, int64) (*follow.Head, error) = x.Next
	var _ func(context.Context) error = x.Run
}

func _(x *follow.Head) {
	var _ comet.Signed = x.Signed
	var _ time.Time = x.Now
	var _ comet.Address = x.Proposer
	var _ int = x.Witnesses
	var _ func() comet.Root = x.Root
	var _ func() int64 = x.State
	var _ func() time.Time = x.Time
}

type _ = follow.Nodes

type _ = follow.Fork

type _ = follow.Expired

func _(x *follow.Options) {
	var _ comet.Root = x.Root
	var _ *follow.Nodes = x.Nodes
	var _ int = x.Witnesses
	var _ string = x.Dir
	var _ *slog.Logger = x.Log
	var _ func(string) string = x.Again
}
