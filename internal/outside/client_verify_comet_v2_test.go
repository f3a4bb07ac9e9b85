// Code generated from the exported names of format version 2. DO NOT EDIT.

package outside_test

import (
	"weir/client/verify/comet"
)

func _(x *comet.Chain) {
	var _ func(*comet.Root) ([]comet.Signed, error) = x.Headers
	var _ func() bool = x.Long
}

func _(x *comet.Commit) {
	var _ func(comet.Set, comet.Set) int64 = x.PowerIn
}

func _(x *comet.Genesis) {
	var _ comet.Time = x.Time
	var _ []string = x.Names
	var _ map[comet.Address]string = x.Named
}

func _(x *comet.Link) {
	var _ func() bool = x.Long
}

func _(x *comet.Relied) {
	var _ bool = x.Equal
	var _ comet.Time = x.Last
}

func _(x *comet.Root) {
	var _ func(*comet.Header) bool = x.Names
}

func _(x *comet.Signed) {
	var _ comet.SignedHeader = x.SignedHeader
	var _ comet.Set = x.Set
}
