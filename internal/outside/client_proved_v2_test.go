// Code generated from the exported names of format version 2. DO NOT EDIT.

//lint:file-ignore SA1019 deprecated names must keep compiling

package outside_test

import (
	"context"

	"weir/client/lightclient"
	"weir/client/proved"
)

const (
	_ = proved.Ahead
	_ = proved.EveryMax
	_ = proved.HeadersMax
	_ = proved.RunMax
)

var _ func(context.Context, *lightclient.Follower, proved.Feed,
	proved.Deliver) error = proved.Follow

type _ = proved.Deliver

func _(x *proved.Feed) {
	var _ string = x.Relation
	var _ int64 = x.From
	var _ string = x.Header
	var _ bool = x.Snapshot
	var _ int64 = x.Every
	var _ int64 = x.UpTo
}

func _(x *proved.Proof) {
	var _ int64 = x.Since
	var _ string = x.Header
}
