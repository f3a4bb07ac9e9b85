//go:build linux

// Command kubelet stands in for the kubelet, container runtime, DNS and network plugin in the
// Kubernetes drill. It runs the pods of a real API server as processes in their own network, mount
// and PID namespaces, with their users, volumes, environment, probes and ingress policies, and
// reports their status. Every image is taken to contain only the given executable.
//
//	kubelet API-URL DIRECTORY WEIR
//
// It must never run outside the drill's namespaces, because it changes routes and mounts.
package main
