// Code generated from the exported names of format version 2. DO NOT EDIT.

package outside_test

import (
	"time"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

const (
	_ = verify.FormatFunctions
	_ = verify.FormatKeys
	_ = verify.FormatLong
	_ = verify.FormatMore
	_ = verify.FormatNames
	_ = verify.FormatOld
	_ = verify.FormatViews
	_ = verify.MaxFunctionNames
	_ = verify.MaxMissing
	_ = verify.MaxOverloads
	_ = verify.MaxPath
	_ = verify.MaxSchemas
)

var (
	_ func([]byte, []byte, comet.Root) (*verify.Attack, error) = verify.Contradiction
	_ func([]byte) (*verify.Above, error)                      = verify.DecodeAbove
	_ func([]byte) (*verify.Attack, error)                     = verify.DecodeAttack
	_ func(uint32) ([]byte, []byte)                            = verify.FunctionRange
	_ func(string) bool                                        = verify.NeedsProof
	_ func(catalog.Name) ([]byte, []byte)                      = verify.OverloadRange
	_ func(catalog.Name) ([]byte, []byte)                      = verify.RelationRange
	_ func([]byte, *verify.Above) ([]byte, error)              = verify.Renew
	_ func(string) ([]byte, []byte)                            = verify.SchemaRange
	_ func(uint32) ([]byte, []byte)                            = verify.ViewRange
)

func _(x *verify.Above) {
	var _ func([]byte) []byte = x.Append
	var _ comet.Chain = x.Chain
	var _ verify.Tree = x.Tree
}

func _(x *verify.Attack) {
	var _ func([]byte) []byte = x.Append
}

func _(x *verify.Evidence) {
	var _ func() *comet.Header = x.StateHeader
	var _ *verify.Names = x.Names
	var _ []verify.Relation = x.Views
	var _ []verify.Overloads = x.Overloads
	var _ bool = x.Keys
	var _ *verify.Old = x.Old
}

func _(x *verify.Missing) {
	var _ func(catalog.Name) int = x.Compare
	var _ catalog.Name = x.Name
	var _ []byte = x.Proof
}

func _(x *verify.Names) {
	var _ []string = x.Path
	var _ []verify.Schema = x.Schemas
	var _ []verify.Missing = x.Missing
}

func _(x *verify.Old) {
	var _ comet.Header = x.Header
	var _ verify.Tree = x.Tree
}

func _(x *verify.Options) {
	var _ func(*verify.Report, []byte) error = x.CheckText
}

func _(x *verify.Overloads) {
	var _ func(catalog.Name) int = x.Compare
	var _ catalog.Name = x.Name
	var _ []byte = x.Proof
	var _ [][]byte = x.Leaves
}

func _(x *verify.Report) {
	var _ func() (int64, comet.Hash, time.Time) = x.Newest
	var _ func() []string = x.ReliedOn
	var _ func() ([]verify.Signer, int) = x.Signers
	var _ comet.Hash = x.Genesis
	var _ []*catalog.Relation = x.Views
	var _ []*catalog.Function = x.Functions
	var _ []catalog.Name = x.Callable
	var _ []string = x.Path
	var _ []*catalog.Schema = x.Schemas
	var _ []catalog.Name = x.Missing
}

func _(x *verify.Schema) {
	var _ string = x.Name
	var _ []byte = x.Proof
}

func _(x *verify.Signer) {
	var _ comet.Address = x.Address
	var _ string = x.Name
}

func _(x *verify.Tree) {
	var _ []byte = x.Units
	var _ []byte = x.Leaf
	var _ []proof.Hash = x.Path
}
