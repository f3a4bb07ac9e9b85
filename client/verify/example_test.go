package verify_test

import (
	"fmt"
	"os"

	"weir/client/verify"
)

// Verify a proof file and read its rows as typed values. This package has no SQL parser, so it does
// not check that the file's query plan matches its SQL text; package verdict does.
func ExampleVerify() {
	proof, err := os.ReadFile("testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("testdata/genesis.json")
	must(err)
	root, err := verify.ParseTrust("", genesis)
	must(err)

	report, err := verify.Verify(proof, root, verify.Options{})
	must(err)
	fmt.Println("chain", report.ChainID, "at height", report.Height)
	fmt.Println("SQL text checked:", report.SQLChecked)
	for _, row := range report.Answer.Rows {
		fmt.Println(row[0].S, row[1].S)
	}
	// Output:
	// chain weir-dev at height 371
	// SQL text checked: false
	// Bergen m1
	// Oslo m2
	// Oslo m3
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
