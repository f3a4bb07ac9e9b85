# Shortcuts for development; CONTRIBUTING.md explains them. .ci/run checks a commit.

PKG ?= ./...
RUN ?= .
COUNT ?= 100

.PHONY: help build test test-long lint race stress generate docs verifier

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

build: ## Build weir, weir-bench and weir-edge into bin/, with a fresh verifier for browsers
	mkdir -p bin/verifier
	client/verify/wasm/build bin/verifier
	go build -overlay=web/verify/overlay.json -o bin/ ./cmd/weir ./cmd/weir-bench ./cmd/weir-edge

test: ## Run the tests; PKG and RUN select some
	go test -run '$(RUN)' $(PKG)

test-long: ## Run the tests that build programs, execute the manual or start networks; RUN selects some
	scripts/test-long -run '$(RUN)'

lint: ## Run go vet, gofumpt, staticcheck, weirvet and the checks of internal/lint
	.ci/run lint

race: ## Run the concurrent packages under the race detector
	.ci/run race

stress: ## Repeat the tests of PKG that match RUN until one fails, at most COUNT times
	@test '$(PKG)' != ./... || { echo 'usage: make stress PKG=./node/submit [RUN=TestName] [COUNT=100]'; exit 2; }
	go test -run '$(RUN)' -count $(COUNT) -failfast -shuffle on -timeout 0 $(PKG)

generate: ## Regenerate the references for the CLI, weir.toml, HTTP and versions, and LICENSES-THIRD-PARTY
	go test ./cmd/weir -run TestReference -rewrite
	go test ./node/httpapi -run TestReference -rewrite
	go test ./protocol/changes -run TestReference -rewrite
	go test ./internal/release -run Licen -rewrite

docs: ## Build the manual as a site in bin/site
	scripts/site

verifier: ## Rebuild the committed verifier for browsers (only for a release: see CONTRIBUTING.md)
	go generate ./web/verify
