package main

import (
	"testing"

	"weir/internal/longtest"
)

func TestNetworkOutlivesTheLossOfTwoOfFour(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	for _, version := range []string{"2", "3"} {
		t.Run("version "+version, func(t *testing.T) { runScript(t, "recovery.sh "+version, "jq") })
	}
}

func TestOrganisationReturnsToItsJointBillAfterARecovery(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	runScript(t, "agreed_rules.sh", "jq", "curl")
}
