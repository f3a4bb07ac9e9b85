package verdict

import (
	"fmt"

	"weir/client/verify"
	"weir/client/verify/comet"
)

// Renew re-anchors a proof file to another trust root: the given header, or genesis if header is
// empty. fetch must obtain from a node the proof that links that root to the file's header (see
// client.Above). The proven answer does not change.
func Renew(
	file []byte, header string, fetch func(height, trust int64) ([]byte, error),
) ([]byte, error) {
	own, err := verify.HeaderOf(file)
	if err != nil {
		return nil, err
	}
	root := comet.Root{Genesis: &comet.Genesis{}}
	if header != "" {
		if root, err = comet.ParseRoot(header); err != nil {
			return nil, err
		}
	}
	b, err := fetch(own.Height, root.Height)
	if err != nil {
		return nil, err
	}
	way, err := verify.DecodeAbove(b)
	if err != nil {
		return nil, err
	}
	if file, err = verify.Renew(file, way); err != nil || header == "" {
		return file, err
	}
	if _, err := way.Chain.Verify(&root); err != nil {
		return nil, fmt.Errorf("the node does not know the header that you trust: %w", err)
	}
	return file, nil
}

// Compare checks whether two proof files, both valid under the same trust root, contradict each
// other. attack is nil if they are consistent. Otherwise it is a file that proves which validators
// signed two histories.
func Compare(a, b []byte, o Options) (attack []byte, heights [2]int64, err error) {
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	if err != nil {
		return nil, heights, err
	}
	found, err := verify.Contradiction(a, b, root)
	if err != nil || found == nil {
		return nil, heights, err
	}
	return found.Append(nil), [2]int64{found[0].Header.Height, found[1].Header.Height}, nil
}
