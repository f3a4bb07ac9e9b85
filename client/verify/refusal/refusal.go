package refusal

import "weir/ledger/refusal"

type (
	// Code says which rule refused. The numbers and names are stable.
	Code = refusal.Code
	// Error is a refusal.
	Error = refusal.Error
)

// The codes, which weir/ledger/refusal describes.
const (
	TooLarge   = refusal.TooLarge
	Malformed  = refusal.Malformed
	Version    = refusal.Version
	Trust      = refusal.Trust
	Chain      = refusal.Chain
	Root       = refusal.Root
	Set        = refusal.Set
	Signature  = refusal.Signature
	Power      = refusal.Power
	Stale      = refusal.Stale
	Height     = refusal.Height
	Proof      = refusal.Proof
	Catalog    = refusal.Catalog
	State      = refusal.State
	Plan       = refusal.Plan
	Incomplete = refusal.Incomplete
	Row        = refusal.Row
	Evaluation = refusal.Evaluation
	SQL        = refusal.SQL
	Panic      = refusal.Panic
	Rules      = refusal.Rules
)

// New returns a refusal with a formatted reason.
func New(code Code, format string, args ...any) *Error { return refusal.New(code, format, args...) }

// CodeOf returns the code of the refusal in err's chain, or 0 when there is none.
func CodeOf(err error) Code { return refusal.CodeOf(err) }
