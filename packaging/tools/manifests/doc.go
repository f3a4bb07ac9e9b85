// Command manifests validates the files in packaging/container with the parsers of the tools that
// consume them: the Dockerfile with BuildKit, compose.yaml with Docker Compose, and the Kubernetes
// manifests by strict decoding into the Kubernetes API types. Run it in packaging/tools:
//
//	go run ./manifests ../container
package main
