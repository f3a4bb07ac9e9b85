package drills

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	rulesFile    = "../../docs/operations/grafana/alerts.yml"
	runbooksFile = "../../docs/operations/runbooks.md"
)

// alertCases gives series with one sample a minute, in the notation of promtool. The alert must be
// silent before the given minute and fire in it, or stay silent for two hours if that is 0.
var alertCases = []struct {
	alert  string
	minute int
	series string
}{
	{"Stands", 2, `weir_block_time_seconds{network="a"} 0x9; weir_block_time_seconds 0+60x9`},
	{"Stands", 2, `weir_height 0x9`},
	{"NodeDown", 3, `up{job="weir"} 1 0x9`},
	{"NodeBehind", 6, `weir_height{instance="a"} 100 101x9; weir_height{instance="b"} 0x9`},
	{"NodeBehind", 0, `weir_height{network="a"} 900x120; weir_height{network="b"} 0x120`},
	{"ValidatorSilent", 6, `cometbft_consensus_missing_validators 0 1x9`},
	{"QuorumAtRisk", 2, `cometbft_consensus_missing_validators_power 24 25x9;
		cometbft_consensus_validators_power 100x9`},
	{"Misbehaviour", 1, `weir_misbehaviour_timestamp_seconds _ 60 stale`},
	{"Misbehaviour", 0, `weir_misbehaviour_timestamp_seconds -86400x120`},
	{"ViewSuspended", 2, `weir_view_state{state="live"} 1; weir_view_state{state="suspended"} _ 1x9`},
	{"ViewBacklog", 2, `weir_view_backlog_ratio{limit="age"} 0.1 0.79 0.8x9`},
	{"ProposalAwaitsVote", 2, `weir_proposals_awaiting 0 0 1x9`},
	{"GatewayDeadLetters", 2, `weir_edge_dead_letter_bytes 0 0 90x9`},
	{"ScriptOverdue", 7, `weir_scripts_overdue 0 0 1x9`},
	{"DatabaseStopped", 3, `weir_database_up 1 0x9`},
	{"DatabaseUnsigned", 4, `weir_database_header 2 4x9;
		weir_database_signed_header{member="b"} 2x9`},
	{"DatabaseUnsigned", 0, `weir_database_header 2+2x120;
		weir_database_signed_header{member="b"} 0+2x120`},
	{"InternalError", 2, `weir_contained_panics_total 0 0 1`},
	{"ViewLags", 11, `weir_view_lag_seconds 3600 3601x20`},
	{"RowsRejected", 11, `weir_rows_total{fate="rejected"} 0+1x20`},
	{"StatementsFail", 6, `weir_queries_total{outcome="failed"} 0+600x20`},
	{"LinkStopped", 6, `weir_link_state{state="active"} 1x9; weir_link_state{state="frozen"} _ 1x9`},
	{"LinkStalled", 11, `weir_link_source_timestamp_seconds 0x20; weir_link_relayed 1x20`},
	{"LinkStalled", 71, `weir_link_source_timestamp_seconds 0x80; weir_link_relayed 0x80`},
	{"LinkStalled", 0, `weir_link_source_timestamp_seconds{instance="relay"} 0+60x120;
		weir_link_source_timestamp_seconds 0x120; weir_link_relayed{instance="relay"} 1x120`},
	{"GatewayBlocked", 6, `weir_edge_blocked 0 1x9`},
	{"GatewayBlocked", 6, `weir_edge_backlog_records 1x9; weir_edge_rows_total 5x9`},
	{"GatewayBlocked", 0, `weir_edge_backlog_records 1x120; weir_edge_rows_total 0+1x120`},
	{"LightNodeStale", 6, `weir_light_ready 1 0x9`},
	{"SignerDown", 2, `weir_signer_up 1 0x9; weir_signer_up{standby="true"} 0x9`},
	{"CertificateExpires", 11, `weir_tls_certificate_expiry_timestamp_seconds 1209600x20`},
	{"LoginsFail", 6, `weir_login_failures_total 0+600x20`},
	{"LoginsFail", 0, `weir_login_failures_total 0+5x120`},
	{"BackupOverdue", 51, `weir_backup_last_success_timestamp_seconds 0x60;
		weir_backup_interval_seconds 600x60`},
	{"WitnessSilent", 11, `weir_witness_last_cosigned_timestamp_seconds{witness="a"} 0x20;
		weir_witness_last_cosigned_timestamp_seconds{witness="b"} 0+60x20`},
}

type object = map[string]any

// TestRules evaluates the alerts with promtool.
func TestRules(t *testing.T) {
	var tests []object
	for _, c := range alertCases {
		var input []object
		for s := range strings.SplitSeq(c.series, ";") {
			name, values, _ := strings.Cut(strings.TrimSpace(s), " ")
			input = append(input, object{"series": name, "values": values})
		}
		check := object{"eval_time": "2h", "expr": fmt.Sprintf(
			`sum(count_over_time(ALERTS{alertname="Weir%s",alertstate="firing"}[3h]))`, c.alert)}
		checks := []object{check}
		if c.minute > 0 {
			check["eval_time"] = fmt.Sprint(c.minute-1, "m")
			checks = append(checks, object{
				"eval_time": fmt.Sprint(c.minute, "m"), "expr": check["expr"],
				"exp_samples": []object{{"labels": "{}", "value": 1}},
			})
		}
		tests = append(tests, object{"interval": "1m", "input_series": input, "promql_expr_test": checks})
	}
	promtool(t, "1m", tests)
}

// TestIdleNetwork scrapes a sleeping node at many offsets from the evaluations. No alert may even
// be pending until the node halts.
func TestIdleNetwork(t *testing.T) {
	const gap, lag, halt, end = 12, 13, 600, 840 // seconds; the metric lags by up to gap + lag
	for _, every := range [][2]int{{60, 60}, {60, 15}, {30, 30}, {15, 30}} {
		scrape, evaluate := every[0], every[1]
		var tests []object
		for offset := 0; offset < scrape; offset += 2 {
			times, heights := slices.Repeat([]string{"_"}, end), slices.Repeat([]string{"_"}, end)
			for at := offset; at < end; at += scrape {
				height := min(at, halt) / gap
				times[at], heights[at] = fmt.Sprint(height*gap-lag), fmt.Sprint(height+1)
			}
			tests = append(tests, object{
				"interval": "1s",
				"input_series": []object{
					{"series": "weir_block_time_seconds", "values": strings.Join(times, " ")},
					{"series": "weir_height", "values": strings.Join(heights, " ")},
				},
				"promql_expr_test": []object{
					{"eval_time": fmt.Sprint(halt, "s"), "expr": "count_over_time(ALERTS[1h])"},
					{
						"eval_time": fmt.Sprint(end, "s"), "expr": `sum(ALERTS{alertstate="firing"})`,
						"exp_samples": []object{{"labels": "{}", "value": 1}},
					},
				},
			})
		}
		promtool(t, fmt.Sprint(evaluate, "s"), tests)
	}
}

// promtool runs tests of the rules, which it evaluates at an interval.
func promtool(t *testing.T, interval string, tests []object) {
	t.Helper()
	suite, err := json.Marshal(object{
		"rule_files": []string{"alerts.yml"}, "evaluation_interval": interval, "tests": tests,
	})
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(peer(t, "prometheus")+"/promtool", "test", "rules", "suite")
	cmd.Dir = t.TempDir()
	for name, text := range map[string][]byte{
		"suite":      suite,
		"alerts.yml": []byte(read(t, rulesFile)),
	} {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestEveryAlertHasRunbook also requires a test case for each alert.
func TestEveryAlertHasRunbook(t *testing.T) {
	for _, rule := range strings.Split(read(t, rulesFile), "- alert: ")[1:] {
		name, _, _ := strings.Cut(rule, "\n")
		if !strings.Contains(rule, "runbooks.md#"+strings.ToLower(name)+"\n") ||
			!strings.Contains(read(t, runbooksFile), "\n## "+name+"\n") {
			t.Errorf("%s has no runbook, or does not link to it", name)
		}
		if !strings.Contains(fmt.Sprint(alertCases), "{"+strings.TrimPrefix(name, "Weir")+" ") {
			t.Errorf("%s is not in alertCases", name)
		}
	}
}

// TestEveryProcedureIsFollowed fails for a section with commands that no drill runs.
func TestEveryProcedureIsFollowed(t *testing.T) {
	var scripts string
	for _, drill := range drills {
		scripts += read(t, "testdata/"+drill[0]+".sh")
	}
	pages := read(t, runbooksFile) + read(t, "../../docs/operations/kubernetes.md")
	for _, section := range regexp.MustCompile(`\n#+ `).Split(pages, -1) {
		heading, text, _ := strings.Cut(section, "\n")
		followed := regexp.MustCompile(`follow ['"]?` + regexp.QuoteMeta(heading))
		if strings.Contains(text, "```sh") && !followed.MatchString(scripts) {
			t.Errorf("no drill follows %q", heading)
		}
	}
}
