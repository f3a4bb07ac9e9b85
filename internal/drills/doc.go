// Package drills tests the Helm chart, the alerts and the procedures for operators. A drill is a
// script in testdata that causes a failure among real processes, waits for Prometheus to raise the
// alert, and then runs the commands of the manual. scripts/drills runs them all.
//
// The drills of the chart use the API server, controller manager, scheduler and kube-proxy of
// Kubernetes. They also write during an update, remove the quorum, kill all pods, and run the plain
// manifests. A stand-in replaces the kubelet, container runtime, DNS, network plugin and kubectl
// exec. It runs the real program with each pod's user, mounts, probes and ingress rules. The
// resources of the Prometheus Operator are only validated against its definitions.
//
// A drill must never leave its own network, mount and PID namespaces.
package drills
