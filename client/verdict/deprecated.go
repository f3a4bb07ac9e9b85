package verdict

import (
	"weir/client/verify"
	"weir/client/verify/comet"
)

// Judge is the former name of [Verify].
//
// Deprecated: Use Verify.
func Judge(file []byte, o Options) (*Verdict, error) { return Verify(file, o) }

// Under is the former name of [VerifyWithRoot].
//
// Deprecated: Use VerifyWithRoot.
func Under(file []byte, root comet.Root, o verify.Options) (*Verdict, error) {
	return VerifyWithRoot(file, root, o)
}

// Against is the former name of [Compare].
//
// Deprecated: Use Compare.
func Against(a, b []byte, o Options) (attack []byte, heights [2]int64, err error) {
	return Compare(a, b, o)
}
