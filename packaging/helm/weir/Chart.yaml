apiVersion: v2
name: weir
description: A validator, full node, light node or gateway of a Weir network
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.27.0-0"
