#!/usr/bin/env bash
# Installs the Kubernetes control plane, kube-proxy, kubectl and etcd from conda-forge, and the
# resource definitions of the Prometheus Operator from its Go module.
source "$(dirname "${BASH_SOURCE[0]}")/../common"

if ! command -v micromamba >/dev/null; then
	echo "peers: micromamba is not on the PATH, so the tests with Kubernetes will be skipped" >&2
	exit 0
fi
packages=(kubernetes-{server,node,client}=1.34.3 etcd=3.4.16)
operator=github.com/prometheus-operator/prometheus-operator@v0.85.0
fill() {
	micromamba create -qy -p "$1" --override-channels -c conda-forge "${packages[@]}"
	go -C "$1" mod download "$operator"
	install -D -m 644 -t "$1/crds" \
		"$(go env GOMODCACHE)/$operator"/example/prometheus-operator-crd/*_{podmonitors,prometheusrules}.yaml
}
debian jq
provide kubernetes "${packages[*]} $operator" fill
