package comet_test

import (
	"fmt"
	"os"

	"weir/client/verify"
	"weir/client/verify/comet"
)

// Verify the block headers in a proof file from the genesis file. The hash of the last header can
// serve as the trust root for later proofs.
func ExampleChain_Headers() {
	proof, err := os.ReadFile("../testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("../testdata/genesis.json")
	must(err)
	file, err := verify.Decode(proof)
	must(err)
	trusted, err := comet.ParseGenesis(genesis)
	must(err)

	headers, err := file.Chain.Headers(&comet.Root{Genesis: trusted})
	must(err)
	last := headers[len(headers)-1]
	fmt.Println("validators:", len(last.Set))
	fmt.Printf("%d:%s\n", last.Header.Height, last.Header.Hash())
	// Output:
	// validators: 1
	// 372:907D45628C2AB59145E2E92BA49850A1FFDF0426511B5B8F142954BC9CA38C90
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
