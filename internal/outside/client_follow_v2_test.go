// Code generated from the exported names of format version 2. DO NOT EDIT.

package outside_test

import (
	"context"
	"log/slog"
	"time"

	"weir/client"
	"weir/client/lightclient"
	"weir/client/verify/comet"
)

const (
	_ = lightclient.AnswerWait
	_ = lightclient.LeftOut
	_ = lightclient.MaxLag
	_ = lightclient.TrustPeriod
	_ = lightclient.Witnesses
)

var (
	_ func([]string, func(...string) (*client.Client, error), string,
		*slog.Logger) (*lightclient.Nodes, error) = lightclient.Dial
	_ func(lightclient.Options) (*lightclient.Follower,
		error) = lightclient.New
)

func _(x *lightclient.Follower) {
	var _ func(context.Context, int64) (*lightclient.Head, error) = x.At
	var _ func(context.Context, int64, time.Duration) (*lightclient.Head, error) = x.Newest
	var _ func(context.Context, int64) (*lightclient.Head, error) = x.Next
	var _ func(context.Context) error = x.Run
}

func _(x *lightclient.Head) {
	var _ comet.Signed = x.Signed
	var _ time.Time = x.Now
	var _ comet.Address = x.Proposer
	var _ int = x.Witnesses
	var _ func() comet.Root = x.Root
	var _ func() int64 = x.State
	var _ func() time.Time = x.Time
}

type _ = lightclient.Nodes

type _ = lightclient.Fork

type _ = lightclient.Expired

func _(x *lightclient.Options) {
	var _ comet.Root = x.Root
	var _ *lightclient.Nodes = x.Nodes
	var _ int = x.Witnesses
	var _ string = x.Dir
	var _ *slog.Logger = x.Log
	var _ func(string) string = x.Again
}
