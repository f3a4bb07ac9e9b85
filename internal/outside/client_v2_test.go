// Code generated from the exported names of format version 2. DO NOT EDIT.

//lint:file-ignore SA1019 deprecated names must keep compiling

package outside_test

import (
	"context"
	"io"
	"net/http"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/detect"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	_ = client.PositionsTable
)

var (
	_ func([]client.Together) (*api.Receipt, error) = client.ChangeTogether
	_ error                                         = client.ErrNoPositions
	_ error                                         = client.ErrTooLong
	_ func(string) client.Keys                      = client.KeysIn
	_ func(error) bool                              = client.Moved
	_ func(error) string                            = client.Reason
	_ func(error) bool                              = client.Refused
)

func _(x *client.Client) {
	var _ func(context.Context, int64, int64) ([]byte, error) = x.Above
	var _ func(context.Context, string, string, []byte) ([]byte, error) = x.Ask
	var _ func(string, ...string) error = x.Authorize
	var _ func(context.Context) (time.Time, error) = x.Clock
	var _ func(string, string) error = x.Identify
	var _ func(context.Context) (*api.Network, error) = x.Network
	var _ func(context.Context, *client.Key, string, string) string = x.Producer
	var _ func(context.Context, []byte) (*api.Reported, error) = x.Report
	var _ func(context.Context, string, http.Header) (io.ReadCloser, func(), error) = x.Stream
	var _ func(string) error = x.Trust
	var _ func() = x.Wary
}

func _(x *client.InputError) {
	var _ bool = x.Row
	var _ bool = x.Blank
}

func _(x *client.Position) {
	var _ string = x.Source
	var _ int64 = x.Next
	var _ int64 = x.Rows
	var _ []byte = x.Mark
	var _ uint64 = x.Seq
}

func _(x *client.Schema) {
	var _ func() []detect.Column = x.Columns
	var _ func() bool = x.HasNotNull
	var _ func() bool = x.IsTable
}

func _(x *client.Together) {
	var _ *client.Writer = x.Writer
	var _ []row.Op = x.Ops
	var _ []*value.Vec = x.Cols
	var _ client.Position = x.At
}

func _(x *client.Unplaced) {
	var _ func([]*value.Vec) bool = x.EndsWith
	var _ uint64 = x.Rows
	var _ [32]byte = x.Last
}

func _(x *client.Writer) {
	var _ func([]row.Op, []*value.Vec, func(int) (client.Position, error)) error = x.ChangeAt
	var _ func() <-chan struct{} = x.Failed
	var _ func(int) int = x.Fitting
	var _ func() int64 = x.Height
	var _ func() ([]client.Position, *client.Unplaced, error) = x.Positions
	var _ func() row.Op = x.Put
	var _ func([]*value.Vec, func(int) (client.Position, error)) error = x.WriteAt
	var _ func(client.Position) error = x.WritePosition
}

func _(x *client.WriterConfig) {
	var _ bool = x.Replace
	var _ func(client.Position) = x.Committed
}
