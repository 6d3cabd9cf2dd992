# The two main commands are `make run` and `make test`. `make help` lists the others.

GO   ?= go
DATA ?= ./data
ARGS ?=

# make install installs into DESTDIR followed by PREFIX.
PREFIX  ?= /usr/local
DESTDIR ?=

# The toolchain line in go.mod names a Go release with current security fixes. "auto" downloads it if the local Go is older,
# even if the environment says "local". Otherwise the local Go is used.
export GOTOOLCHAIN = auto

# The output of `malla version`. The build also works without git or without the git history.
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
LDFLAGS  = -w -X main.version=$(VERSION)

# Only -race needs cgo. Releases are built without it, so that the binary runs on any Linux of its architecture. Everything else
# uses the same settings and -trimpath, so that lint, build and the tests that start malla share the build cache in any directory.
# Only debuggers need DWARF, which takes a fifth of that cache. Stack traces and profiles work without it.
export CGO_ENABLED = 0
export GOFLAGS := $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false

# .ci/install unpacks some tools there.
export PATH := $(PATH):$(CURDIR)/.cache/tools/bin

# By default, a program built with the race detector sleeps for a second before it exits, and the tests start hundreds of them.
# It also maps new memory for each large buffer, which doubles the time of tests that move chunks.
export GORACE = atexit_sleep_ms=0 clear_shadow_mmap_threshold=1073741824

# Compilers, linters and tests are short-lived and allocate a lot. Collecting garbage less often saves a fifth of their time.
test test-ci test-all lint: export GOGC = 400
test test-ci test-all lint: export GOMEMLIMIT = 3GiB

.PHONY: help run test test-ci test-all check bench gossip build install release machines containers demo screenshots chaos lint clean ffmpeg unused vet-others

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-11s %s\n", $$1, $$2 }' Makefile

run: ## install missing tools, build, and start one node with its data in ./data (DATA=, ARGS=)
	@.ci/install go
	@$(MAKE) --no-print-directory -j2 ffmpeg build
	@echo 'malla: starting a node ...' >&2
	@exec bin/malla serve --data '$(DATA)' $(ARGS)

ffmpeg:
	@.ci/install ffmpeg

build: ## build bin/malla
	@mkdir -p bin
	@GO='$(GO)' .ci/build -buildvcs=false -ldflags '$(LDFLAGS)' -o bin/malla

install: ## build and install malla with its man pages, shell completion and systemd unit (PREFIX=/usr/local, DESTDIR=)
# If root has no Go, install the binary from an earlier `make build`.
	@if command -v $(GO) >/dev/null || [ ! -x bin/malla ]; then .ci/install go && $(MAKE) --no-print-directory build; fi
	.ci/package/install '$(PREFIX)' '$(DESTDIR)'

release: ## build a release in bin/release: archives for Linux, macOS and Windows, packages for Debian, Fedora and Alpine, SBOMs and checksums (VERSION=1.2.3 if there is no tag, ARGS=linux/amd64 for one platform)
	@.ci/install go
	@$(MAKE) --no-print-directory build
	.ci/package/release '$(VERSION)' $(ARGS)

machines: ## test the packages in three systemd containers: follow docs/deploy/systemd.md to install them, upgrade under load, replace a disk, and remove them (needs root)
	@.ci/install go ffmpeg shelltools machines
	@$(MAKE) --no-print-directory build
	.ci/package/machines

containers: ## test the Compose files with the local Docker: follow docs/deploy/compose.md, kill and upgrade nodes under load, and shrink a folder
	@.ci/install go ffmpeg shelltools
	@$(MAKE) --no-print-directory build
	.ci/package/containers

test: ## run the quick tests; they need only Go and FFmpeg
	@.ci/install go ffmpeg
	@GO='$(GO)' .ci/test quick

TOOLS = ffmpeg chromium compiler patchelf checkers network proxy filesystems davtools shelltools prometheus vlc

# The groups of .ci/packages. PARTS selects some of the parts of a target.
GROUPS    = conversion browser chaos mesh other
CI_PARTS  = lint $(GROUPS)
ALL_PARTS = $(GROUPS) versions race load
test-ci:  PARTS ?= $(CI_PARTS)
test-all: PARTS ?= $(ALL_PARTS)
check_parts = $(if $(and $(PARTS),$(if $(filter-out $(1),$(PARTS)),,known)),,$(error PARTS is "$(PARTS)"; choose from: $(1)))
chosen_groups = $(filter $(GROUPS),$(PARTS))

# Lint needs few of the tools, so a fresh machine installs the others while it runs.
test-ci: ## run what .ci/run adds to make test: the linters and the slow tests (PARTS='lint conversion browser chaos mesh other' selects parts)
	$(call check_parts,$(CI_PARTS))
	@.ci/install go pagetools
	@.ci/install $(if $(chosen_groups),$(TOOLS)) & installed=$$!; \
	$(if $(filter lint,$(PARTS)),$(MAKE) --no-print-directory lint vet-others,true); linted=$$?; \
	wait $$installed && exit $$linted
	$(if $(chosen_groups),@GO='$(GO)' .ci/test ci $(chosen_groups))

test-all: ## run every test, with a new seed (PARTS='conversion browser chaos mesh other versions race load' selects parts)
	$(call check_parts,$(ALL_PARTS))
	@.ci/install go pagetools $(TOOLS) $(if $(filter other,$(PARTS)),clients) $(if $(filter browser,$(PARTS)),browsers) \
		$(if $(filter versions,$(PARTS)),ffmpegs)
	@GO='$(GO)' .ci/test all $(PARTS)
	$(if $(filter chaos,$(PARTS)),@$(MAKE) --no-print-directory gossip ARGS='-nodes 100')

check: lint test ## run the linters and the quick tests

lint: ## check formatting and line width, and run vet, staticcheck, deadcode, actionlint, tsc and eslint
	@.ci/install go pagetools
	@unformatted=$$(find . -path './.*' -prune -o -name '*.go' -print | xargs "$$($(GO) env GOROOT)/bin/gofmt" -l); \
	if [ -n "$$unformatted" ]; then echo "gofmt would change:" $$unformatted >&2; exit 1; fi
	$(GO) run ./node/tools/width
	$(GO) vet ./...
	$(GO) tool staticcheck ./...
	@$(MAKE) --no-print-directory unused
	$(GO) tool -modfile=.ci/actionlint.mod actionlint -shellcheck= -pyflakes= .github/workflows/*.yml
	.ci/node_modules/.bin/tsc -p web --incremental --tsBuildInfoFile .cache/tsc.json
	.ci/node_modules/.bin/eslint -c .ci/eslint.config.js --cache --cache-strategy content --cache-location .cache/eslint.json web/assets/js

# vet compiles every dependency for each system, but needs only the types.
vet-others:
	GOOS=darwin GOARCH=arm64 $(GO) vet -gcflags='all=-N -l -dwarf=false' ./...
	GOOS=windows GOARCH=amd64 $(GO) vet -gcflags='all=-N -l -dwarf=false' ./...

# Code that none of our programs can reach is an error, unless httpapi or node exports it for other programs. deadcode has no
# cache of its own, so it is skipped if it has already accepted these very sources.
unused:
	@mkdir -p .cache; \
	sources=$$(find . -path './.*' -prune -o -name '*.go' ! -name '*_test.go' -print | LC_ALL=C sort | xargs cksum Makefile go.mod | cksum); \
	if [ "$$sources" = "$$(cat .cache/deadcode 2>/dev/null)" ]; then exit 0; fi; \
	unused=$$($(GO) tool deadcode . ./node/tools/... ./examples/...) || exit 1; \
	unused=$$(echo "$$unused" | grep -vE '^(httpapi|node)/[^/]*: unreachable func: ([^.]*\.)?[A-Z][^.]*$$'); \
	if [ -n "$$unused" ]; then printf 'no program uses:\n%s\n' "$$unused" >&2; exit 1; fi; \
	echo "$$sources" >.cache/deadcode

bench: ## benchmark every hot path, then compare malla with ffmpeg, dd and nginx (ARGS='-help' lists the parts; with ARGS, only those parts run)
	@.ci/install go ffmpeg
	@$(MAKE) --no-print-directory build
	@$(GO) build -buildvcs=false -o bin/bench ./node/tools/bench
	@case '$(ARGS)' in *proposals*) .ci/install etcd ;; *folders*) .ci/install rsync ;; *page* | *space*) .ci/install chromium ;; esac
	@.ci/install proxy
	@if [ -z '$(ARGS)' ]; then $(GO) test -run '^$$' -bench . -benchmem -timeout 20m ./...; fi
	@exec bin/bench $(ARGS)

gossip: ## test gossip with 100 nodes in one process while all CPUs are busy, and enforce the limits (ARGS='-nodes 200': as many as the machine can run)
	@.ci/install go
	$(GO) test -count=1 -v -run Crowd ./cluster -args $(or $(ARGS),-limits)

demo: ## start five local nodes and convert a film while you kill them (ARGS=--chaos kills them for you; ARGS=--exit exits when done)
	@.ci/install go ffmpeg
	@$(MAKE) --no-print-directory build
	@exec bin/malla demo $(ARGS)

screenshots: ## save screenshots of every view (desktop and phone, light and dark) in .cache/screenshots (ARGS='-mockups DIR': each next to its mock-up; ARGS='-pictures DIR': with real covers)
	@.ci/install go ffmpeg chromium
	@$(MAKE) --no-print-directory build
	$(GO) run ./node/tools/screenshots $(ARGS)

chaos: ## run five nodes under load, kill a random one every few seconds, then verify all acknowledged changes (ARGS=everything: all kinds of faults in three homes, one of which is offline for minutes, reproducible with -seed; ARGS=conversion: convert a film in segments; ARGS=linearizable: check linearizability; ARGS=seeks: users seek in a film)
	@.ci/install go ffmpeg
	@$(MAKE) --no-print-directory build
	@$(GO) build -buildvcs=false -o bin/chaos ./node/tools/chaos
	@exec bin/chaos $(ARGS)

clean: ## remove build output and unpacked tools (keeps the data)
	rm -rf bin .demo .cache
