package multisha

import (
	"crypto/sha256"
	"fmt"
	"math/rand"
	"testing"
)

// check compares Sum with crypto/sha256.
func check(t *testing.T, messages [][]byte) {
	t.Helper()
	sums := make([][sha256.Size]byte, len(messages)+1)
	Sum(sums, messages)
	for i, m := range messages {
		if sums[i] != sha256.Sum256(m) {
			t.Fatalf("wrong digest for message %d of %d, with %d bytes", i, len(messages), len(m))
		}
	}
	if sums[len(messages)] != [sha256.Size]byte{} {
		t.Fatalf("Sum wrote more than %d digests", len(messages))
	}
}

func TestSum(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	data := make([]byte, 1<<17)
	r.Read(data)
	draw := func(n, least, spread int) [][]byte {
		messages := make([][]byte, n)
		for i := range messages {
			messages[i] = data[r.Intn(1000):][:least+r.Intn(spread)]
		}
		return messages
	}
	check(t, make([][]byte, 2*Lanes-1))
	for size := range 300 {
		check(t, draw(Lanes, size, 1))
		for _, spread := range []int{2, 70, 1000} {
			check(t, draw(r.Intn(3*Lanes), size, spread))
		}
	}
	check(t, draw(Lanes, 0, 64<<10))
	check(t, draw(Lanes, 64<<10, 1))
	check(t, draw(Lanes, 64<<10+1, 1))
	check(t, append(draw(Lanes-1, 0, 10), data[:5000]))
}

func BenchmarkSum(b *testing.B) {
	for _, size := range []int{20, 65, 16 << 10} {
		sums, messages := make([][sha256.Size]byte, Lanes), make([][]byte, Lanes)
		for i := range messages {
			messages[i] = make([]byte, size)
		}
		b.Run(fmt.Sprintf("bytes=%d/together", size), func(b *testing.B) {
			for b.Loop() {
				Sum(sums, messages)
			}
		})
		b.Run(fmt.Sprintf("bytes=%d/singly", size), func(b *testing.B) {
			for b.Loop() {
				for i, m := range messages {
					sums[i] = sha256.Sum256(m)
				}
			}
		})
	}
}
