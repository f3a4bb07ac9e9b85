package drills

import (
	"os/exec"
	"strings"
	"testing"
)

// TestChartValues renders the chart, and looks for a text in the manifests or in the refusal.
func TestChartValues(t *testing.T) {
	const (
		node   = `"home": {"secret": "h"}`
		light  = `role: light, light: {trust: t, nodes: [a]}`
		signer = node + `, signer: {enabled: true, identity: ab, sourceRanges: [192.0.2.1/32]}`
	)
	for _, c := range []struct {
		values, want string
		valid        bool
	}{
		{node, `"trust_local" = false`, true},
		{node, "blocks need these connections.\n  publishNotReadyAddresses: true", true},
		{node + `, settings: {a: [{b: 10485760, c: 'x"'}]}`, `[{"b" = 10485760, "c" = "x\""}]`, true},
		{node + `, monitoring: {rules: true, runbookUrl: /r}`, "runbook_url: /r#weirstands", true},
		{signer, `"priv_validator_laddr" = "tcp://ab@0.0.0.0:26659"`, true},
		{light + `, replicas: 2`, "replicas: 2", true},
		{light + `, clients: {from: []}, monitoring: {from: []}`, "ingress:\n\n---", true},
		{`role: gateway, gateway: {config: x}`, `edge.toml: "x"`, true},
		{`persistence: {existingClaim: c}`, `claimName: "c"`, true},
		{``, "the node needs a home", false},
		{node + `, replicas: 2`, "would share their keys", false},
		{node + `, replica: 1`, "'replica' not allowed", false},
		{node + `, peers: {type: LoadBalancer}`, "peers.sourceRanges", false},
		{node + `, signer: {enabled: true}`, "signer.from", false},
		{node + `, signer: {enabled: true, from: [{}]}`, "signer.identity", false},
		{signer + `, role: full`, "needs role=validator", false},
		{`home: {secret: h, chainId: c}`, "creates a new network", false},
		{light + `, clients: {type: NodePort}`, "neither authentication nor TLS", false},
		{`role: light`, "light.trust", false},
		{`role: gateway`, "gateway.config", false},
	} {
		cmd := exec.Command(peer(t, "helm")+"/helm", "template", "../../packaging/helm/weir", "-f", "-")
		cmd.Env, cmd.Stdin = []string{"HOME=" + t.TempDir()}, strings.NewReader("{"+c.values+"}")
		out, err := cmd.CombinedOutput()
		if (err == nil) != c.valid || !strings.Contains(string(out), c.want) {
			t.Errorf("%+v: %v\n%s", c, err, out)
		}
	}
}
