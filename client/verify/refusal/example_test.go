package refusal_test

import (
	"fmt"
	"os"
	"time"

	"weir/client/verify"
	"weir/client/verify/refusal"
)

// Distinguish the reasons for which a proof file is refused.
func ExampleCodeOf() {
	proof, err := os.ReadFile("../testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("../testdata/genesis.json")
	must(err)
	root, err := verify.ParseTrust("", genesis)
	must(err)

	_, err = verify.Verify(proof[:len(proof)/2], root, verify.Options{})
	fmt.Println("truncated:", refusal.CodeOf(err))

	later := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	_, err = verify.Verify(proof, root, verify.Options{Now: later, MaxAge: time.Hour})
	fmt.Println("too old:", refusal.CodeOf(err))

	root.Genesis.ChainID = "another-network"
	_, err = verify.Verify(proof, root, verify.Options{})
	fmt.Println("wrong network:", refusal.CodeOf(err))
	// Output:
	// truncated: malformed
	// too old: stale
	// wrong network: chain
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
