# `make help` lists the targets. Most need only Go; `make lint` fetches staticcheck
# through the module proxy, without a trace in go.mod.

GO          ?= go
STATICCHECK ?= honnef.co/go/tools/cmd/staticcheck@v0.8.2
DEADCODE    ?= golang.org/x/tools/cmd/deadcode@v0.54.0
ACTIONLINT  ?= github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
PKG         ?= ./...
TIMEOUT     ?= 60m

export GO111MODULE = on

# The installer runs here and is built by go.mod alone, whatever the user's Go settings say.
goenv     = $(shell $(GO) env -json=false $(1))
INSTALLER = echo "compiling the installer; with an empty Go cache, that takes 20 seconds" >&2; \
            GOOS=$(call goenv,GOHOSTOS) GOARCH=$(call goenv,GOHOSTARCH) GOWORK=off \
            $(GO) run -mod=readonly -modfile= -cover=false -json=false ./main/lab/install

# TIMEOUT is for the tests of a package, which take minutes in the long tier on a busy machine.

# The packages of PKG without those of EXCEPT. Both are patterns, as go test takes them.
list     = $(shell $(GO) list $(1))
PACKAGES = $(if $(EXCEPT),$(filter-out $(call list,$(EXCEPT)),$(call list,$(PKG))),$(PKG))

# One scenario per lab, whose history must be the same on every processor. Those that are not this
# machine's own need qemu-user; without it they are skipped.
HISTORIES = ./raft:TestSwarm ./kvraft:TestOnePartition3A ./shardctrler:TestBasic \
            ./shardkv:TestStaticShards ./pow:TestConverge ./mr:TestWordCount
PLATFORMS = linux/386 windows/amd64 darwin/arm64 freebsd/amd64

# Where `make dist` writes its archives, and for which platforms.
DIST    ?= dist
TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
# Whether the site in the archives has the tours and the table, which take minutes to record.
TOURS   ?= true

# The nested modules, which have the heavy dependencies.
MODULES ?= $(sort $(dir $(shell find main -name go.mod -not -path '*/testdata/*')))

.PHONY: all test race bench cover lint lint-race lint-modules lint-js compat fmt mutants peers \
        stalls foreign today browser beam anywhere install dist check-install have-go help \
        kv versus crash torture smoke full lint-windows lint-darwin lint-ci windows \
        foreign-libraries foreign-dragonboat install-lab test-labs slurm tours

all: lint test

install-lab: have-go ## the command lab, into GOBIN; it keeps working without this folder
	@$(INSTALLER) -lab

install: have-go ## the same for all commands
	@$(INSTALLER)

dist: have-go ## archives of the commands and the site for TARGETS, with checksums
	@$(INSTALLER) -dist "$(DIST)" -tours=$(TOURS) $(TARGETS)

check-install: ## each way to install, and a handout (all: TESTFLAGS=-handouts)
	$(GO) test -count=1 -timeout $(TIMEOUT) ./main/lab/install -install $(TESTFLAGS)

have-go:
	$(if $(shell command -v $(GO) 2>/dev/null),,$(error no Go on PATH: see https://go.dev/dl))

# Compilers are faster if they collect less garbage, but tests are not. go vet is in make lint.
# Results are not cached: the cache does not know what the child processes of a test read or build.
GOTEST = $(GO) test -toolexec='env GOGC=off GOMEMLIMIT=512MiB' -vet=off -count=1 \
         -timeout $(TIMEOUT)

test: ## the quick tier of the root module's tests; with LAB_TIER=full, both tiers
	@echo "$(GO) test $(PKG) $(if $(EXCEPT),(except $(EXCEPT)))"
	@$(GOTEST) $(PACKAGES) $(TESTFLAGS)

test-labs: EXCEPT = ./main/...
test-labs: test ## make test for the labs and the simulator, without the commands

full: ## every check that there is; continues where it was; only some: STEPS='beam kv'
	.ci/install full
	$(GO) run ./main/verify/internal/checks full $(STEPS)

smoke: ## installs the commands into a temporary folder, and runs the main job of each
	.ci/smoke

# By default, the detector sleeps for a second at the end of each package, and maps new shadow
# memory for each allocation of more than 64 KiB.
race: export GORACE ?= atexit_sleep_ms=0 clear_shadow_mmap_threshold=16777216
# Planted races run only here. Tests with the build tag !race run only in `make test`: they measure
# what the detector distorts, read servers' fields without a lock, or run other programs.
race: ## make test with the race detector
	@echo "$(GO) test -race $(PKG) $(if $(EXCEPT),(except $(EXCEPT)))"
	@$(GOTEST) -race $(PACKAGES) $(TESTFLAGS)

bench: ## every benchmark, without the tests: make bench PKG=./raft
	$(GO) test $(PKG) -run '^$$' -bench . -benchmem

cover: ## coverage of all packages by all tests, in cover.out and cover.html
	$(GO) test $(PKG) -coverpkg=./... -coverprofile=cover.out
	$(GO) tool cover -html=cover.out -o cover.html
	$(GO) tool cover -func=cover.out | tail -n 1

# The linters take a quarter less time if they collect less garbage.
lint lint-modules: export GOGC ?= 400
lint lint-modules: export GOMEMLIMIT ?= 3GiB
lint: lint-race ## gofmt; go vet and staticcheck for the root module
	@files=$$(gofmt -l */); test -z "$$files" || { echo "needs gofmt:"; echo "$$files"; exit 1; }
	$(GO) vet $(PKG) $(SHARED_TESTS)
	$(GO) run $(STATICCHECK) $(PKG) $(SHARED_TESTS)

# Test code that several packages import. The pattern ./... leaves out testdata.
SHARED_TESTS = ./kvraft/testdata/swarm

lint-race:
	@! grep -rnE --include='*.go' '^[[:space:]]*//go:no(race|checkptr)|runtime\.Race[A-Z]' */ || \
	  { echo "nothing may be hidden from the race detector"; exit 1; }

# go list fails if a module's go.sum lacks what its tools, such as lab, have come to need.
lint-modules: ## go vet and staticcheck for every nested module
	@for m in $(MODULES); do echo "lint $$m"; \
	  (cd $$m && $(GO) list -deps ./... tool >/dev/null && $(GO) vet ./... && \
	    $(GO) run $(STATICCHECK) ./...) || failed=1; \
	done; test -z "$$failed"
	$(if $(filter main/peers%,$(MODULES)),cd main/peers && $(GO) vet $(ETCD36) .)

# deadcode loads all code from source, in a fifth of the time of go vet for another platform.
TYPECHECK = $(GO) run -exec 'env GOGC=400 GOMEMLIMIT=3GiB CGO_ENABLED=0 $(1)' $(DEADCODE)

lint-windows: ## the root module type-checks for Windows and for 32 bits
	$(call TYPECHECK,GOOS=windows GOARCH=386) -test ./... >/dev/null

lint-darwin: ## it type-checks for macOS, without its tests, which make anywhere vets
	$(call TYPECHECK,GOOS=darwin GOARCH=arm64) ./... >/dev/null

lint-js: ## ESLint and tsc, which it installs with npm
	.ci/js/lint

lint-ci: ## ShellCheck for the scripts of CI, and actionlint for the workflow
	shellcheck .ci/run .ci/install .ci/smoke main/mrbeam/worker.sh
	$(GO) run $(ACTIONLINT)

# The packages that have the files of releases among their other test data.
STORED = ./raft ./mr ./pow/ledger ./pow/powtest/internal/tinyledger ./main/pow \
         ./main/agreement/stake ./main/lab/internal/cli

compat: ## stored data of every release opens, and what the last one's docs show still works
	$(if $(TESTFLAGS),,$(GOTEST) ./main/verify/internal/stored)
	$(if $(TESTFLAGS),,LAB_TIER=full $(GOTEST) $(STORED) -run 'OfRelease|^TestStored')
	$(if $(TESTFLAGS),,cd main/6.5840 && $(GOTEST) ./internal/stored)
	$(if $(TESTFLAGS),,cd main/kv && $(GOTEST) . -run OfRelease)
	cd main/verify/compat && $(GO) test -count=1 -timeout $(TIMEOUT) . $(TESTFLAGS)

fmt: ## gofmt in place
	gofmt -w */

tours: ## writes the tours' excerpts and runs anew, in both languages; read the diff
	$(GO) test -count=1 ./main/lab/internal/learn/tour -update
	$(GO) test -count=1 -timeout $(TIMEOUT) ./main/lab/internal/cli -run Tours -update
	$(GO) run ./main/lab/translate

mutants: ## the suites against implementations with a known bug
	$(GO) run ./main/lab mutants

STALLED ?= raft raft/rsm kvraft shardctrler shardkv mr pow kvsrv2024 kvsrv lock rsm kvraft1 shardkv1

stalls: ## the references of the labs in STALLED, while their goroutines stall
	for lab in $(STALLED); do \
	  $(GO) run ./main/lab run "$$lab/Stalls*" -stalls -seeds 8 || exit 1; done

# Two releases of a library can't be in one program, so etcd's v3.6 has a go.mod of its own.
ETCD36 = -modfile=etcd36.mod -tags=etcd36

peers: ## our Raft and other libraries' side by side
	cd main/peers && $(GO) test -run '^$$' -bench "Durable|Propose" -benchtime 15x
	cd main/peers && $(GO) test $(ETCD36) -run '^$$' -bench "Durable|Propose" -benchtime 15x -only 'ours|etcd'

foreign: foreign-libraries foreign-dragonboat ## other libraries' Rafts in our suite

foreign-libraries: ## those of etcd and HashiCorp, and the bugs that the suite must find in them
	cd main/foreign && $(GOTEST) ./... $(TESTFLAGS)

foreign-dragonboat: ## Dragonboat, which takes minutes to compile
	cd main/foreign/dragonboat && $(GOTEST) . $(TESTFLAGS)

today: ## the labs under the names that the course has for them today
	cd main/6.5840 && $(GOTEST) ./... $(TESTFLAGS)

browser: ## the viewer, the playground and the site in a real Chromium, which has to be on the path
	cd main/verify/browser && CHROMIUM=required $(GOTEST) $(TESTFLAGS)

kv: ## the stores as real processes
	cd main/kv && $(GOTEST) ./... $(TESTFLAGS)

versus: ## the same requests to kv and to etcd, whose answers must be the same
	cd main/kv/versus && $(GOTEST) . $(TESTFLAGS)

crash: ## the real files, with a crash at every operation
	cd main/verify/crash && $(GOTEST) . $(TESTFLAGS)

FOR ?= 1s

torture: ## real processes under each kind of fault; for longer: FOR=5m
	for system in kv shards pow; do \
	  $(GO) run ./main/lab torture $$system -for $(FOR) || exit 1; done

beam: ## MapReduce as a pipeline of Apache Beam's, on its runner Prism
	cd main/mrbeam && $(GOTEST) . $(TESTFLAGS)

windows: ## the main job of each command under Wine 10: on the path, or in WINE and WINESERVER
	$(GOTEST) -v ./main/verify/internal/wine -wine $(TESTFLAGS)

slurm: ## a sweep on a Slurm of one host, with cancelled and requeued tasks; needs root
	$(GOTEST) -v ./main/verify/internal/slurm -slurm $(TESTFLAGS)

# go vet compiles every package, but needs only its types.
anywhere: ## go vet for other platforms, and the same histories on other processors
	@for p in $(PLATFORMS); do echo "vet $$p"; \
	  GOOS=$${p%/*} GOARCH=$${p#*/} CGO_ENABLED=0 GOGC=400 \
	    $(GO) vet -gcflags='all=-N -l -dwarf=false' ./... || exit 1; done
	@digest() { CGO_ENABLED=0 GOARCH=$$1 $(GOTEST) $$2 $${h%:*} -run "^$${h#*:}$$" -lab.seed 3 \
	    -lab.digest -v | grep '^digest'; }; \
	for h in $(HISTORIES); do \
	  want=$$(digest $$($(GO) env GOARCH)) || exit 1; echo "$$want"; \
	  for cpu in 386: arm64:qemu-aarch64 s390x:qemu-s390x; do \
	    qemu=$${cpu#*:}; cpu=$${cpu%:*}; test -z "$$qemu" || \
	      qemu=$$(command -v $$qemu || command -v $$qemu-static) || { \
	        echo "skipped on $$cpu: needs qemu-user"; continue; }; \
	    got=$$(digest $$cpu "$${qemu:+-exec=$$qemu}"); \
	    test "$$got" = "$$want" || { echo "on $$cpu: $$got"; exit 1; }; \
	  done; done

help:
	@sed -n 's/^\([a-z-]*\):.*## /\1	/p' Makefile
