// Code generated from the exported names of format version 2. DO NOT EDIT.

//lint:file-ignore SA1019 deprecated names must keep compiling

package outside_test

import (
	"time"

	"weir/client/api"
)

const (
	_ = api.PathAbove
	_ = api.PathChanges
	_ = api.PathGenesis
	_ = api.PathHeaders
	_ = api.PathNetwork
	_ = api.PathRanges
	_ = api.PathRelations
	_ = api.PathReport
	_ = api.PathWay
)

func _(x *api.Block) {
	var _ int64 = x.Rows
	var _ api.Hex = x.Hash
	var _ api.Hex = x.Proposer
	var _ []api.Hex = x.Signed
	var _ []api.Hex = x.Proven
}

func _(x *api.Changes) {
	var _ int64 = x.Height
	var _ []api.Column = x.Columns
	var _ bool = x.Snapshot
	var _ []api.RowChange = x.Changes
	var _ bool = x.Whole
	var _ *api.Error = x.Error
}

func _(x *api.Error) {
	var _ int = x.Position
	var _ uint64 = x.Expected
}

func _(x *api.Header) {
	var _ string = x.ChainID
	var _ int64 = x.Oldest
	var _ int64 = x.Newest
	var _ []byte = x.LightBlock
	var _ []byte = x.Parameters
}

func _(x *api.Joining) {
	var _ string = x.Waits
}

func _(x *api.Judged) {
	var _ func(*api.Receipt) = x.Add
	var _ func(string) []string = x.LateRows
	var _ func(string) string = x.RejectedRows
	var _ uint64 = x.Late
	var _ uint64 = x.Rejected
	var _ map[string]uint64 = x.Reasons
	var _ *time.Time = x.OnTimeFrom
}

func _(x *api.Lane) {
	var _ int64 = x.Height
}

func _(x *api.Listed) {
	var _ api.Relation = x.Relation
	var _ string = x.Schema
	var _ string = x.Text
	var _ string = x.Owner
	var _ bool = x.System
	var _ string = x.SQL
	var _ uint32 = x.Of
	var _ string = x.Part
	var _ *uint64 = x.Rows
	var _ uint64 = x.Next
	var _ uint64 = x.Late
	var _ uint64 = x.Rejected
	var _ uint64 = x.Errors
	var _ string = x.State
	var _ string = x.Reason
	var _ []api.Watermark = x.Watermarks
}

func _(x *api.Network) {
	var _ string = x.ChainID
	var _ int64 = x.Height
	var _ time.Time = x.BlockTime
	var _ time.Time = x.Now
	var _ string = x.Problem
	var _ string = x.SaidBy
	var _ []api.Validator = x.Validators
}

func _(x *api.Notice) {
	var _ string = x.SQLState
	var _ string = x.Message
	var _ string = x.Hint
}

func _(x *api.Receipt) {
	var _ string = x.Hint
	var _ uint64 = x.Expected
	var _ uint64 = x.Late
	var _ uint64 = x.Rejected
	var _ map[string]uint64 = x.Reasons
	var _ *time.Time = x.OnTimeFrom
	var _ []api.Notice = x.Notices
}

func _(x *api.Relation) {
	var _ uint64 = x.Storage
}

func _(x *api.Relations) {
	var _ int64 = x.Height
	var _ time.Time = x.BlockTime
	var _ string = x.SaidBy
	var _ []api.Listed = x.Relations
}

func _(x *api.Reported) {
	var _ []api.Hex = x.Guilty
}

func _(x *api.RowChange) {
	var _ int64 = x.Diff
	var _ []*string = x.Row
}

func _(x *api.Status) {
	var _ string = x.Header
	var _ int64 = x.ProtocolVersion
	var _ int = x.SessionsPort
	var _ *api.ViewState = x.ViewState
}

func _(x *api.Validator) {
	var _ string = x.Name
	var _ string = x.Organisation
	var _ api.Hex = x.Address
	var _ int64 = x.Power
	var _ int64 = x.Signed
	var _ *time.Time = x.LastSeen
	var _ bool = x.Silent
}

func _(x *api.ViewState) {
	var _ int64 = x.Memory
	var _ int64 = x.Held
	var _ int64 = x.Disk
	var _ int64 = x.Budget
	var _ uint64 = x.Reads
	var _ float64 = x.WaitSeconds
	var _ []string = x.NearLimit
}

func _(x *api.Watermark) {
	var _ string = x.Column
	var _ *time.Time = x.Upto
	var _ float64 = x.Waits
}
