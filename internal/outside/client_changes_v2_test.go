// Code generated from the exported names of format version 2. DO NOT EDIT.

//lint:file-ignore SA1019 deprecated names must keep compiling

package outside_test

import (
	"context"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
)

const (
	_ = changes.Silence
)

var (
	_ error = changes.ErrColumns
	_ error = changes.ErrNetwork
	_ func(context.Context, *client.Client, changes.Feed,
		func(*api.Changes) error) error = changes.Follow
)

func _(x *changes.Feed) {
	var _ string = x.Relation
	var _ string = x.Query
	var _ changes.Place = x.From
	var _ int64 = x.UpTo
	var _ api.Hex = x.Network
}

func _(x *changes.Place) {
	var _ int64 = x.Height
	var _ bool = x.Snapshot
	var _ int64 = x.Rows
}
