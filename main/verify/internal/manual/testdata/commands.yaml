# Each command of go test or lab that a page shows, and how TestCommandsWork runs it. The fields are
# those of the types session and step in sessions_test.go.
#
# $WORK is a session's temporary folder, which also stands for ~ and /tmp. $REPO is the repository,
# in which no command may change a file. $FIXTURES has repositories of the course.

- name: go-test
  in: $REPO
  replace: [seeds=20, seeds=1, seeds=100, seeds=1]
  steps:
    - go test ./labgob -run Example -v
    - go test ./labrpc -run Example -v
    - go test ./labrpc -run TestDropReply -v
    - go test ./raft -args -h
    - go test ./raft -run TestBasicAgree2B -lab.seed=1 -lab.trace=/tmp/traces
    - lab view /tmp/traces/raft-TestBasicAgree2B-seed1.jsonl -format shiviz -o /tmp/raft.log
    - go test ./raft -run TestBackup2B -lab.seed=7
    - go test ./raft -v -run TestBackup2B -lab.seed=7
    - go test ./raft -v -run TestBackup2B -lab.seed=7 -lab.inject=drop=30%,crash=1s
    - go test ./raft -v -run TestBackup2B -lab.seeds=20
    - go test ./raft -v -run 2C -lab.seeds=20
    - go test ./raft -run TestConcurrentStarts2B -lab.inject=drop=30%,delay=50ms,crash=1s
    - command: go test ./raft -v -run 2B -lab.inject=drop=30%,delay=50ms,partition=2s,crash=1s
      append: -lab.seeds=1
    - {command: LAB_TIER=full go test ./raft, append: -run TestBasicAgree2B}
    - command: go test ./raft -run '^$' -bench '^BenchmarkCommitLatency$' -benchtime 500ms
      append: -benchtime 1x
    - {command: go test ./kvraft, append: -run TestBasic3A}
    - go test ./kvraft -v -run TestConcurrent3A -lab.seeds=20
    - go test ./kvraft -v -run TestConcurrent3A -lab.seed=7 -lab.inject=drop=30%,crash=1s
    - go test ./kvraft -v -run TestConcurrent3A -lab.seed=1 -lab.inject=partition=4s,crash=3s -lab.page=/tmp/pages
    - go test ./kvraft -v -run TestConcurrent3A -lab.seeds=5 -lab.inject=drop=0%..50% -lab.page=/tmp/pages
    - go test ./kvraft -v -run TestConcurrent3A -lab.seeds=5 -lab.inject=drop=0%..50% -lab.csv=/tmp/loss.csv
    - lab run kvraft/TestConcurrent3A -seeds 5 -inject slow-disk:1ms,10ms,100ms=majority -page /tmp/pages
    - go test ./kvraft -v -run TestSwarm -lab.seeds=100
    - {command: go test ./shardctrler, append: -run TestMulti}
    - go test ./shardctrler -v -run TestMulti -lab.seeds=20
    - go test ./shardctrler -v -run TestMulti -lab.seed=7 -lab.inject=drop=30%,crash=1s
    - {command: go test ./shardkv, append: -run TestStaticShards}
    - go test ./shardkv -v -run TestConcurrent1 -lab.seeds=20
    - go test ./shardkv -v -run TestConcurrent1 -lab.seed=7 -lab.inject=drop=30%,crash=1s
    - {command: go test ./mr, append: -run TestWordCount}
    - go test ./mr -v -run TestWordCount -lab.seeds=20
    - go test ./mr -v -run TestWordCount -lab.seed=7 -lab.inject=drop=30%,crash=10s
    - {command: go test ./pow, append: -run TestConverge}
    - go test ./pow -v -run TestConverge -lab.seeds=20
    - go test ./pow -v -run TestConverge -lab.seed=7 -lab.inject=drop=30%,crash=10s
    - go test ./pow/powtest/internal/tinyledger -v -run TinyLedger/Attacker

# These run all tests of their suite or package, since any of them may refuse a fault.
- name: added-faults
  in: $REPO
  steps:
    - {command: "LAB_INJECT=pauses,one-way-cuts LAB_SEEDS=2 go test ./kvraft", replace: [S=2, S=1]}
    - {command: lab run kvraft -inject swarm, append: -seeds 1}

- name: experiments
  not run: TestExperimentsShowWhatThePageSays runs them
  steps:
    - go test ./kvraft -v -run TestConcurrent3A -lab.seeds=5 -lab.inject=drop=0%..50%
    - go test ./kvraft -v -run TestConcurrent3A -lab.seeds=3 -lab.inject=hang-disk=leader@1s..+1s,2s,4s,8s
    - go test ./raft -v -run TestBasicAgree2B -lab.seed=1 -lab.inject=crash=leader/2s
    - go test ./raft -v -run TestBasicAgree2B -lab.seed=1 -lab.inject=cut-to=leader@2s..6s
    - go test ./kvraft -v -run TestConcurrent3A -lab.seed=1 -lab.inject=isolate=leader@1s..4s
    - go test ./kvraft -v -run TestConcurrent3A -lab.seed=1 -lab.inject=crash=majority@1s..4s
    - go test ./kvraft -v -run TestConcurrent3A -lab.seed=1 -lab.inject=slow-disk=follower
    - go test ./kvraft -v -run TestBasic3A -lab.seed=1 -lab.inject=crash=leader@commit/1s
    - go test ./shardctrler -v -run TestMoveHolds -lab.seed=1 -lab.inject=partition=leader@1s..4s
    - go test ./shardkv -v -run TestJoinLeave -lab.seed=1 -lab.inject=crash=group@move..+3s
    - go test ./shardkv -v -run TestJoinLeave -lab.seed=1 -lab.inject=crash=controller@5s..10s
    - go test ./mr -v -run TestWordCount -lab.seed=1 -lab.inject=crash=worker@map
    - go test ./pow -v -run TestConverge -lab.seed=1 -lab.inject=partition=minority@10s..100s

- name: agreement
  in: $REPO
  steps:
    - go test ./main/agreement/pbft -run TestFastReadsBlocked -lab.seed=1 -lab.trace=/tmp/traces
    - command: go run ./main/lab view /tmp/traces/pbft-TestFastReadsBlocked-seed1.jsonl -o run.html
      replace: [run.html, $WORK/run.html]
    - {command: lab run pbft, append: -seeds 1}
    - go run ./main/lab list stake
    - go run ./main/lab replay main/agreement/internal/byzantine/testdata/regressions/TestRaft-election-safety-seed2.case
    - go run ./main/lab replay main/agreement/paxos/testdata/regressions/TestOneLiarTooMany-two-values-chosen.case

- name: references
  append: -seeds 1
  replace: ["run raft ", "run raft/TestBasicAgree2B "]
  steps:
    - {command: lab version, append: ""}
    - {command: eval "$(lab completion bash)", replace: [eval, bash -ec], append: ""}
    - {command: lab completion fish | source, replace: [source, grep -q complete], append: ""}
    - {command: lab run -h, append: ""}
    - {command: lab list raft, append: ""}
    - lab run raft
    - lab run 2A
    - lab run 'raft/*2A'
    - lab run raft/TestBasicAgree2B -seeds 5
    - lab run raft/TestFigure82C -seeds 1000
    - lab run raft -seeds 1000 -failfast
    - lab run raft -hints 2 -lang zh
    - {command: lab run raft -for 10m, append: -for 1s}
    - {command: lab run -inject, append: crash=1s raft/TestBasicAgree2B -seeds 1}
    - {command: lab run -stalls, append: raft/TestBasicAgree2B -seeds 1}
    - {command: lab run raft -seeds 100000 -shard 3/16 -result results/3.jsonl, replace: [3/16, 1/1]}
    - {command: lab merge results, append: ""}
    - {command: lab merge -json, append: results}

- name: mutants
  steps:
    - {command: lab mutants raft, append: -run old-term}
    - {command: lab mutants SUITE -run NAME, replace: [SUITE, raft, NAME, old-term]}
    - {command: lab mutants raft -quick, append: -run old-term}
    - lab mutants raft -v -run old-term
    - prepare: |
        lab mutants raft -v -run old-term -shrink | sed -n 's/^ *again  *lab replay //p' >again
        eval "cp $(cat again) FILE.case"
        cp FILE.case mine.case
    - lab mutants raft -v -run old-term -shrink
    - {command: lab replay FILE.case, status: 1}
    - {command: lab replay FILE.case -o out.html, status: 1}
    - {command: lab replay mine.case -o run.html, status: 1}
    - {command: lab mutants ., in: $REPO/labrpc/labtest/twophase, append: -run not-synced}

- name: course
  append: -seeds 1
  replace: [DIR, $WORK/6.824/src, "run raft ", "run raft/TestBasicAgree2B "]
  steps:
    - prepare: cp -R "$FIXTURES/interleavings" "$WORK/6.824"
    - lab run raft -code ~/6.824/src
    - lab run raft -code DIR
    - lab run raft -seeds 1 -code DIR
    - lab run 'raft/*2A' -code DIR
    - lab run 'raft/*2A' -seeds 1 -code DIR
    - lab run 'raft/*2A' -seeds 1 -v -code DIR
    - lab run raft/BasicAgree2B -seeds 2 -code DIR
    - lab run raft/Stalls -code DIR
    - lab run raft/StallsWithSnapshots -code DIR
    - lab run kvraft/TestOnePartition3A -seed 1 -code DIR
    - lab run kvraft -compare -code ~/6.824/src
    - {command: lab mutants raft -generate -code ~/6.824/src -sample 40, append: -diff}
    - {command: lab mutants -generate, in: $WORK/6.824/src/raft, append: -sample 1 -diff}
    - {command: lab run mr -code DIR, replace: [DIR, $FIXTURES/mapreduce, mr, mr/TestWc]}

- name: course-2025
  append: -seeds 1
  steps:
    - prepare: |
        mkdir -p "$WORK/6.5840/src" && cd "$WORK/6.5840/src"
        mkdir raft1 tester1 kvsrv1 kvsrv1/rpc
        printf 'module 6.5840\n\ngo 1.26\n' >go.mod
        echo 'package tester' >tester1/tester.go
        sed -e 's|6.824/labgob|6.5840/labgob|' \
          -e 's|"6.824/labrpc"|"6.5840/labrpc"; "6.5840/raftapi"; tester "6.5840/tester1"|' \
          -e 's|type ApplyMsg struct|type ApplyMsg = raftapi.ApplyMsg; type _ struct|' \
          -e 's|applier() {|& defer close(rf.applyCh)|' \
          "$FIXTURES/interleavings/src/raft/raft.go" >raft1/raft.go
        echo 'type Persister = tester.Persister
          func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }' >>raft1/raft.go
        echo 'package raft; import "testing"; func TestBackup3B(*testing.T) {}' >raft1/raft_test.go
        cp "$REPO/main/6.5840/kvsrv1/rpc/rpc.go" kvsrv1/rpc
        sed 's/^package tinysrv/package kvsrv/' \
          "$REPO/main/6.5840/kvsrv1/srvtest/tinysrv/tinysrv.go" >kvsrv1/server.go
        echo 'package kvsrv; import "testing"; func TestPut(*testing.T) {}' >kvsrv1/kvsrv_test.go
    - {command: cd ~/6.5840/src/raft1 && lab run, append: ./TestBasicAgree3B -seeds 1}
    - {command: lab run ./TestBackup3B, in: $WORK/6.5840/src/raft1}
    - {command: lab run -own, in: $WORK/6.5840/src/raft1}
    - lab run raft/3b -code ~/6.5840/src
    - lab run -own raft1/TestBackup3B -seeds 100 -code ~/6.5840/src

- name: grading
  append: -part 2A -seeds 1
  replace: [DIR, $WORK/6.824/src]
  steps:
    - prepare: |
        cp -R "$FIXTURES/interleavings" "$WORK/6.824"
        mkdir submissions && cp -R "$FIXTURES/interleavings" submissions/ann
        echo 'a long random text, which only the teacher knows' >secret.txt
        printf '%s\n' 'Student,ID,SIS User ID,SIS Login ID,Section,Lab 3 (1)' \
          'Points Possible,,,,,100' 'Ann,7,s7,ann,A,' >gradebook.csv
        git init -q && git add submissions
        git archive -o submissions.zip "$(git write-tree):submissions"
    - {command: lab grade -print-parts > parts.yaml, append: ""}
    - lab grade raft -code ~/6.824/src -parts parts.yaml
    - lab grade raft -part 2A -seeds 1 -hints 3 -code DIR
    - lab grade raft -year 2022 -code DIR
    - {command: lab grade -json, in: $WORK/6.824/src/raft}
    - lab grade raft -class submissions -seed - <secret.txt
    - command: lab grade raft -class submissions -year 2024 -o feedback -result grades.jsonl -csv grades.csv
      append: -part 3A -seeds 1
    - command: lab grade raft -class submissions.zip -year 2024 -roster gradebook.csv -csv grades.csv -upload upload.csv -column "Lab 3"
      append: -part 3A -seeds 1
    - prepare: |
        sed 's/ && (rf.votedFor == -1 || rf.votedFor == args.CandidateId)//' \
          "$WORK/6.824/src/raft/raft.go" >submissions/ann/src/raft/raft.go
        lab grade raft -class submissions -part 2A -seeds 5 -o failures || test $? = 1
        cd failures/ann && cp "$(ls raft/*.case | head -n 1)" raft/FILE.case
    - command: lab replay raft/FILE.case -code DIR
      in: $WORK/here/failures/ann
      replace: [DIR, $WORK/here/submissions/ann]
      append: ""
      status: 1
    - {command: lab handout raft ../raft-handout, append: ""}

# It compiles lab with an empty cache, which takes minutes.
- name: autograder
  steps:
    - lab gradescope raft -year 2024 -part 3B -hints 1 -o autograder.zip

# A new module fails its tests, since nothing is written yet.
- name: new-modules
  in: $WORK/myraft
  steps:
    - {command: lab new raft1 ../myraft, in: $WORK/here}
    - {command: cd ../myraft && lab run, status: 1}
    - {command: lab run, status: 1}
    - {command: lab run -v, status: 1}
    - {command: lab run -hints 2, status: 1}
    - {command: lab run ., append: -seeds 1 -failfast, status: 1}
    - {command: lab run . -for 5m, append: -failfast, status: 1}
    - {command: lab run ./TestName, replace: [Name, InitialElection3A], status: 1}
    - {command: lab run -save, append: ./TestInitialElection3A, status: 1}
    - {command: lab grade, append: -seeds 1, status: 1}
    - {command: go test -run NAME, replace: [NAME, InitialElection3A], status: 1}
    - lab new -update
    - lab new rsm ../myrsm -from ../myraft
    - lab new shardkv1 ../myshards -from ../myrsm
    - lab new -update -from ../myraft ../myshards
    - {command: lab new -lang zh, append: raft ../chinese}
    - {command: lab new kvraft, append: ../kvraft}
    - {command: lab new kvraft1, append: ../kvraft1}
    - {command: lab new mr, append: ../mr}
    - {command: lab new pow DIR, replace: [DIR, ../pow]}
    - {command: lab new protocol DIR, replace: [DIR, ../second]}
    - lab new protocol ../mine
    - lab new service ../mylocks

- name: own-module
  steps:
    - prepare: |
        sed 's|^module .*|module example.com/twophase|' "$REPO/go.mod" >go.mod
        go mod edit -require=6.824@v0.0.0 -replace="6.824=$REPO" -tool=6.824/main/lab
        cp "$REPO/go.sum" .
        mkdir mypkg
        for file in coordinator log participant twophase_test; do
          cp "$REPO/labrpc/labtest/twophase/$file.go" .
        done
        cp ./*.go mypkg
    - go test .
    - go test ./mypkg
    - go tool lab run .
    - go tool lab run ./TestCrashes -v
    - {command: go tool lab run ./mypkg -seeds 1000, append: -seeds 1}
    - go tool lab tour raft

- name: tours
  in: $REPO
  append: -o $WORK/tour.html
  steps:
    - go run ./main/lab tour raft -o raft.html
    - go run ./main/lab tour kvraft -o kvraft.html
    - go run ./main/lab tour shardctrler -o shardctrler.html
    - go run ./main/lab tour shardkv -o shardkv.html
    - go run ./main/lab tour mr -o mr.html
    - go run ./main/lab tour pow -o pow.html
    - go run ./main/lab tour agreement -o agreement.html
    - go run ./main/lab tour kvsrv -o kvsrv.html
    - go run ./main/lab tour lock -o lock.html
    - go run ./main/lab tour rsm -o rsm.html
    - go run ./main/lab tour kvraft1 -o kvraft1.html
    - go run ./main/lab tour shardkv1 -o shardkv1.html
    - lab tour raft
    - lab tour kvraft
    - lab tour agreement
    - lab tour kvsrv
    - lab tour rsm
    - lab tour kvraft1

- name: races
  append: -seeds 1
  steps:
    - {command: go test ./raft -race, in: $REPO, append: -run TestDataRaces2A}
    - {command: go test ./kvraft -race, in: $REPO, append: -run TestDataRaces3A}
    - {command: go test -race, in: $REPO/raft, append: -run TestBasicAgree2B}
    - {command: lab run 'raft/Snapshot*' -race, replace: [Snapshot, SnapshotBasic]}
    - lab run 'kvraft/DataRaces*' -race -seeds 50
    - prepare: cp -R "$FIXTURES/interleavings" "$WORK/6.824"
    - {command: lab run -race, in: $WORK/6.824/src/raft, append: ./TestDataRaces2A -seeds 1}
    - {command: lab grade -race, in: $WORK/6.824/src/raft, append: -part 2A -seeds 1}

# Without -build, lab play serves until it is interrupted.
- name: playground
  append: -build
  steps:
    - lab play raft
    - lab play raft/two-leaders
    - lab play ledger -build
    - prepare: cp -R "$FIXTURES/interleavings" "$WORK/6.824"
    - lab play raft -code ~/6.824/src
    - {command: lab play -code, append: $WORK/6.824/src raft -build}
    - {command: lab site -o public, append: ""}

- name: upkeep
  in: $REPO
  replace: [-update, -update=false]
  steps:
    - go test ./main/lab/internal/build/patch -run OursApply -update
    - go test ./main/lab/internal/learn/traps -v
    - LAB_TIER=full go test ./main/lab/internal/learn/traps -v -run 'Caught/^lock$/reliable/trap'

- name: rewriting
  not run: >
    They rewrite files of the repository. The steps explained, race-commands and mutants-raft
    make the same runs, and compare the files instead.
  steps:
    - go test ./main/lab/internal/cli -run Explained/raft- -explained -update -v
    - go test ./main/verify/internal/checks -race -run Stubs
    - lab mutants raft -save

- name: torture
  in: $REPO
  replace: [60s, 1s]
  steps:
    - lab torture kv -for 60s
    - lab torture shards -for 60s
    - lab torture pow -for 60s

- name: long-steps
  in: $REPO
  append: -run candidate-keeps-its-vote
  steps:
    - lab mutants -foreign
    - lab mutants -foreign -hints

- name: real-time
  in: $FIXTURES/mapreduce/src/mr
  steps:
    - lab run -processes

- name: other-libraries
  in: $REPO/main/foreign
  steps:
    - {command: go tool lab run ./etcd -seeds 1000, replace: [etcd, etcd/TestBasicAgree2B, "1000", "1"]}
    - {command: go tool lab replay etcd/testdata/lease-pause.case, status: 1}

- name: other-modules
  not run: >
    They need etcd, other Raft libraries or Chromium. The steps versus, peers and browser test
    these modules, though without their benchmarks.
  steps:
    - go test -count=1 -v .
    - go test -count=1 -v . -seed 7 -requests 20000
    - go test -run '^$' -bench Throughput -benchtime 7x
    - go test -run '^$' -bench Keys -benchtime 3x
    - go test -run '^$' -bench Failover -benchtime 9x
    - go test -modfile=etcd36.mod -tags=etcd36 -run '^$' -benchtime 15x -bench '(Durable|Propose)/clients=64' -only 'ours|etcd-(server|whole)'
    - go test -run '^$' -bench Cost -benchtime 5x -only '^ours$|etcd-server$' -cost.files -cost.clients 1024 -cost.commands 200000
    - go test -C main/verify/browser -run 'PlayLooks|PlayScenes' -shots /tmp/shots
    - go test -C main/verify/browser -run ReadmePicture -shots ../../docs
    - go test -C main/verify/browser -run '^$' -bench . -benchtime 5x
    - go test -C main/verify/browser -run '^$' -bench Play -benchtime 5x

- name: other-programs
  not run: They need Delve, which waits for a person, or Node.
  steps:
    - lab replay FILE.case -debug
    - lab replay FILE.case -debug -at 567
    - GOOS=js GOARCH=wasm go test ./main/lab/internal/play -run '^$' -bench Play -exec "$(go env GOROOT)/lib/wasm/go_js_wasm_exec"

- name: tests-of-the-course
  not run: It needs the tests of the course, which are in a repository of the reader's.
  steps:
    - go test -vet=off $labs
