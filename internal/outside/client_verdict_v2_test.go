// Code generated from the exported names of format version 2. DO NOT EDIT.

//lint:file-ignore SA1019 deprecated names must keep compiling

package outside_test

import (
	"time"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
)

var (
	_ func([]byte, []byte, verdict.Options) ([]byte, [2]int64, error)          = verdict.Against
	_ func([]byte, verdict.Options) (*verdict.Verdict, error)                  = verdict.Judge
	_ func([]byte, string, func(int64, int64) ([]byte, error)) ([]byte, error) = verdict.Renew
	_ func([]byte, comet.Root, verify.Options) (*verdict.Verdict, error)       = verdict.Under
)

func _(x *verdict.Header) {
	var _ string = x.ChainID
	var _ api.Hex = x.Genesis
	var _ int64 = x.Height
	var _ api.Hex = x.Hash
	var _ time.Time = x.Time
}

func _(x *verdict.Options) {
	var _ []byte = x.Genesis
	var _ string = x.Header
	var _ time.Duration = x.MaxAge
	var _ time.Time = x.Now
}

func _(x *verdict.Signer) {
	var _ api.Hex = x.Address
	var _ string = x.Name
}

func _(x *verdict.Verdict) {
	var _ string = x.SQL
	var _ api.Result = x.Answer
	var _ []string = x.ReliedOn
	var _ uint64 = x.Errors
	var _ []string = x.CompleteFrom
	var _ []string = x.Through
	var _ verdict.Header = x.Header
	var _ []verdict.Signer = x.Signers
	var _ int = x.Validators
	var _ []string = x.Consistency
}
