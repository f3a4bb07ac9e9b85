package verdict_test

import (
	"fmt"
	"os"

	"weir/client/verdict"
)

// Verify a proof file, including that its rows answer its SQL text. No node is contacted.
func ExampleVerify() {
	proof, err := os.ReadFile("../verify/testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("../verify/testdata/genesis.json")
	must(err)

	v, err := verdict.Verify(proof, verdict.Options{Genesis: genesis})
	must(err)
	fmt.Printf("%s, at height %d\n", v.SQL, v.Answer.Height)
	for _, row := range v.Answer.Rows {
		fmt.Println(*row[0], *row[1], *row[2])
	}
	// Output:
	// SELECT * FROM bills ORDER BY 1, 2, at height 371
	// Bergen m1 46725
	// Oslo m2 57730
	// Oslo m3 78120
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
