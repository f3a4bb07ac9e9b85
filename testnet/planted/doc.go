// Package planted shows by mutation testing that the searches for faults can fail. Its tests
// compile the real sources with small edits, through go build's -overlay, so the product has no
// hooks for them. All edits go into one build, and an environment variable activates one at a time.
//
//	go test ./testnet/planted -v -timeout 0 -planted
//
// A bug must never count as found if its search fails for another reason.
//
// The edits break execution, consensus, metering (large_test.go), privileges and the checks of
// clients (TestMissingGuardsAreFound). Other packages test their own checks: see
// TestLifeFindsPlantedBugs, TestClusterFindsPlantedBugs, TestMutantsAreCaught,
// TestEachAnomalyIsFound, TestLeaksAreToldFromSawteethAndCaches and TestCorruptFindsAWrongAnswer.
package planted
