package upgrade

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"weir/client"
)

func TestOwnersAsPeopleSaveThem(t *testing.T) {
	want := []Owner{{"AB", "alpha", "0c"}, {"CD", "beta", "0d"}}
	for _, text := range []string{
		"validator,organisation,admin_key\nAB,alpha,0c\nCD,beta,0d\n",
		"\r\nValidator;Organisation;Admin_Key\r\nab;alpha;0C\r\n\"CD\";beta;0d\r\n;;\r\n",
		" AB , alpha , 0c \n\nCD,beta,0d",
	} {
		if got, err := ParseOwners(text); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	if _, err := ParseOwners("AB alpha 0c"); !strings.Contains(fmt.Sprint(err), "three columns") {
		t.Errorf("without commas: %v", err)
	}
}

func TestMistakesInOwners(t *testing.T) {
	var replacements []string
	for _, name := range []string{"$first", "$second", "$gateway"} {
		key, err := client.GenerateKey("k")
		if err != nil {
			t.Fatal(err)
		}
		replacements = append(replacements, name, key.Public().String())
	}
	keys := strings.NewReplacer(replacements...)
	var f founding
	genesis := keys.Replace(`{"validators": [{"address": "AB"}, {"address": "CD"}],
		"app_state": {"gateways": [{"key": "$gateway"}]}}`)
	if err := json.Unmarshal([]byte(genesis), &f); err != nil {
		t.Fatal(err)
	}
	for second, want := range map[string]string{
		"CD,beta,$second":                  "<nil>",
		"CD,alpha,$first":                  "<nil>",
		"":                                 "validator CD has no organisation",
		"CD,beta,$second\nAB,beta,$second": "validator AB is listed twice",
		"CD,beta,$second\nEF,beta,$second": `"EF" is not the address of a validator`,
		"CD,network,$second":               "the name network is reserved",
		"CD,,$second":                      "has 0 bytes",
		"CD,beta,12":                       "is not a public key",
		"CD,beta,$gateway":                 "is the gateway key",
		"CD,beta,$first":                   "have the same admin key",
	} {
		owners, err := ParseOwners(keys.Replace("AB,alpha,$first\n" + second))
		if err == nil {
			err = f.checkOwners(owners)
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", second, err, want)
		}
	}
}

// FuzzOwners checks that accepted rows are safe to put into a statement without quoting.
func FuzzOwners(f *testing.F) {
	f.Add("validator,organisation,admin_key\nab,alpha," +
		"3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29\n")
	network := founding{Validators: []struct{ Address string }{{"AB"}}}
	f.Fuzz(func(t *testing.T, text string) {
		owners, err := ParseOwners(text)
		if err != nil || network.checkOwners(owners) != nil {
			return
		}
		if len(owners) != 1 || owners[0].Validator != "AB" ||
			strings.Trim(owners[0].AdminKey, "0123456789abcdef") != "" {
			t.Errorf("accepted: %q", owners)
		}
	})
}
