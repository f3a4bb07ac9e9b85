package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// stake runs weir stake, and returns the holdings that it prints as "holder state units".
func (o *operated) stake(args ...string) string {
	o.t.Helper()
	args = append([]string{"stake", "--home", o.home, "--output", "json"}, args...)
	var rows []stakeRow
	if err := json.Unmarshal([]byte(o.must(args...)), &rows); err != nil {
		o.t.Fatal(err)
	}
	var list []string
	for _, r := range rows {
		list = append(list, fmt.Sprint(r.Holder, " ", r.State, " ", r.Units))
	}
	return strings.Join(list, ", ")
}

func TestStakeIsUnbondedTransferredAndBonded(t *testing.T) {
	o := newOperated(t)
	o.founding = bytes.Replace(o.founding, []byte(`"gateways":`),
		[]byte(`"policy": "stake", "units": {"weir": 1000}, "gateways":`), 1)
	o.found("epoch_ms", 1000)
	o.found("evidence_ms", 1000)
	o.during(func() {
		expect := func(want string, args ...string) {
			t.Helper()
			if got := o.stake(args...); got != want {
				t.Errorf("stake %v: %s, want %s", args, got, want)
			}
		}
		sql := func(text string) (int, string) {
			return o.weir("sql", "--home", o.home, "--key", "weir", "-c", text)
		}
		expect("weir bonded 1000", "list")
		address := regexp.MustCompile(`validator +(\w{40})`).
			FindStringSubmatch(o.must("status", "--home", o.home))[1]
		if status, out := sql("CALL unbond('" + address + "', 100)"); status != exitDone {
			t.Errorf("SQL refuses the address that weir status prints: %s", out)
		}
		lower := strings.ToLower(address)
		if _, out := sql("CALL unbond('" + lower + "', 1)"); !strings.Contains(out, "in upper case") {
			t.Errorf("the error does not name its cause: %s", out)
		}
		if got := o.stake("unbond", lower, "200"); !strings.Contains(got, "weir bonded 700") {
			t.Errorf("after unbonding: %s", got)
		}
		// Each statement makes a block, of which an election needs ten.
		for end := time.Now().Add(2 * time.Minute); o.stake("list") != "weir free 300, weir bonded 700"; {
			if sql("DROP TABLE IF EXISTS absent"); time.Now().After(end) {
				t.Fatalf("the stake does not become free: %s", o.stake("list"))
			}
		}

		var key struct{ Public string }
		added := o.must("keys", "add", "savings", "--home", o.home, "--output", "json")
		if err := json.Unmarshal([]byte(added), &key); err != nil {
			t.Fatal(err)
		}
		sql("CREATE ROLE savings; CALL add_key('savings', '" + key.Public + "')")
		expect("savings free 50, weir free 250, weir bonded 700", "transfer", "savings", "50")
		expect("savings free 30, savings bonded 20", "bond", "node0", "20", "--role", "savings")
		offline := filepath.Join(t.TempDir(), "offline.json")
		if err := os.Rename(filepath.Join(o.home, "keys", "weir.json"), offline); err != nil {
			t.Fatal(err)
		}
		expect("weir bonded 950", "bond", "weir", "250", "--key", offline)

		for says, args := range map[string][]string{
			"has only 0 free units":         {"bond", "weir", "1"},
			"has only 950 units bonded":     {"unbond", "weir", "951"},
			"has no units bonded":           {"unbond", strings.Repeat("a", 40), "1"},
			"weir members lists them":       {"bond", "nobody's", "1"},
			`role "nobody" does not exist`:  {"transfer", "nobody", "1"},
			`whole number above 0, not "0"`: {"unbond", "weir", "0"},
		} {
			args = append([]string{"stake"}, args...)
			status, out := o.weir(append(args, "--home", o.home, "--key", offline)...)
			if status == exitDone || !strings.Contains(out, says) {
				t.Errorf("%v: exit status %d\n%s", args, status, out)
			}
		}
		expect("weir bonded 950", "list", "weir")
	})
}
