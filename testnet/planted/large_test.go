package planted

// Bugs that only a state on disk exposes, and one in the prices of protocol version 4.
func init() {
	stored := search{"testnet/blockfuzz", "-test.run=TestScatteredKindsPayForTheirReads"}
	wide := search{"testnet/blockfuzz", "-test.run=TestSweep$ -sweep -kinds=^wide.quotients"}
	leaves := search{"testnet/blockfuzz", "-test.run=TestUnmeteredLeafReads"}
	bugs = append(bugs, []struct {
		name string
		edit
		search
		symptom string
	}{
		{"unmetered-scan", edit{
			"app/replicated/overlay.go", "	out := o.fromBase(key)\n",
			`if planted == "unmetered-scan" && o.pages.meter != nil {
				o.base.Scan(nil, key, func(_, _ []byte) bool { return true })
			}
			out := o.fromBase(key)
			`,
		}, stored, `scattered conflicts reads more than it pays for`},
		{"free-seeks", edit{
			"stream/state/extents.go", "	if added > 0 {\n",
			`if added > 0 && planted != "free-seeks" {
			`,
		}, stored, `scattered appends reads more than it pays for`},
		{"free-leaves", edit{
			"app/replicated/legacy_reads.go", "	if m.leaves > FreeLeaves {",
			`if m.leaves > FreeLeaves && planted != "free-leaves" {`,
		}, leaves, `the second transaction costs`},
		{"price-of-residency", edit{
			"stream/state/runs.go", "	v.extents = r.extents\n",
			`if planted != "price-of-residency" || v.shelf != nil {
				v.extents = r.extents
			}
			`,
		}, stored, `depends on what is in memory`},
		{"free-digits", edit{
			"stream/fn/wide.go", "	if n > 0 {\n		x.Env.Meter.Surcharge(digitCalls * n)",
			`if n > 0 && planted != "free-digits" {
				x.Env.Meter.Surcharge(digitCalls * n)`,
		}, wide, `(?s)(seed \d+: block \d+: load|a program runs away).*wide quotients`},
	}...)
}
