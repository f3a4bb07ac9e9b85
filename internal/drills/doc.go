// Package drills tests the Helm chart, the alerts and the procedures for operators. A drill is a
// script in testdata that causes a failure among real processes, waits for Prometheus to raise the
// alert, and then runs the commands of the manual. scripts/drills runs them all.
//
// A drill must never leave its own network, mount and PID namespaces.
package drills
