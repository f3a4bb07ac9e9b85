package api_test

import (
	"fmt"
	"os"

	"weir/client/api"
	"weir/client/verdict"
)

// A Result contains each value as text, or nil for NULL. This one comes from a proof file;
// client.Client.Query returns the same type.
func ExampleResult() {
	proof, err := os.ReadFile("../verify/testdata/bills.weir")
	must(err)
	genesis, err := os.ReadFile("../verify/testdata/genesis.json")
	must(err)
	v, err := verdict.Verify(proof, verdict.Options{Genesis: genesis})
	must(err)

	printRow := func(result *api.Result, row int) {
		for i, column := range result.Columns {
			text := "NULL"
			if cell := result.Rows[row][i]; cell != nil {
				text = *cell
			}
			fmt.Printf("%s = %s\n", column.Name, text)
		}
	}
	printRow(&v.Answer, 0)
	// Output:
	// city = Bergen
	// meter = m1
	// cents = 46725
	// peak = 9.500
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
