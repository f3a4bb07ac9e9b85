package multisha

import "crypto/sha256"

// Lanes is the number of consecutive messages that are hashed together.
const Lanes = 16

// Sum sets sums[i] to the SHA-256 digest of messages[i]. It is fastest if neighbouring messages
// have similar lengths. sums must not overlap a message.
func Sum(sums [][sha256.Size]byte, messages [][]byte) {
	for len(messages) > 0 {
		n := min(len(messages), Lanes)
		if !sumVector(sums[:n], messages[:n]) {
			for i, m := range messages[:n] {
				sums[i] = sha256.Sum256(m)
			}
		}
		sums, messages = sums[n:], messages[n:]
	}
}
