package programs

import "testing"

func TestPolars(t *testing.T) {
	packages := installed(t, "polars")
	d := startDev(t)
	d.run(t, "testdata/polars", "env", "PYTHONPATH="+packages, "python3", "tutorial.py", d.url())
	d.expect(t, "SELECT * FROM converted", "-12.34|01:30:00|-128|4294967295")
}
