package abcisim

import "testing"

func TestFlinkFunctionsKeepTheirArguments(t *testing.T) {
	x := NewScript(t)
	x.SkipChecks = true // there are no stored rows to prove
	x.Block(nil)
	for call, want := range map[string]string{
		"TRUNCATE(7) / 2":                          "3",
		"TRUNCATE(0.29999999999999993::float8, 1)": "0.2",
		"TRUNCATE(1234567.9::float4, 0)::int":      "1234567",
		"TRUNCATE(-99::float8, -1)":                "-90",
		"TRUNCATE(0.4::float8)":                    "0",
		"TRUNCATE('NaN'::float8, 1)":               "NaN",

		"TIMESTAMPDIFF(HOUR, timestamptz '2020-01-01 00:00Z', '2020-01-01 10:00+05')": "5",
	} {
		x.expectRows("SELECT "+call, want)
	}
}
