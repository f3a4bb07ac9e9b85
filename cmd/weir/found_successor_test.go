package main

import (
	"testing"

	"weir/internal/longtest"
)

func TestNetworkOutlivesTheLossOfTwoOfFour(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	for _, policy := range []string{"authority", "stake"} {
		t.Run(policy, func(t *testing.T) { runScript(t, "recovery.sh "+policy, "jq") })
	}
}

func TestOrganisationReturnsToItsJointBillAfterARecovery(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	runScript(t, "agreed_rules.sh", "jq", "curl")
}
