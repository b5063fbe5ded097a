// Command lab runs the test suites of this module. It lists their scenarios, distributes random
// seeds across cores and machines, minimizes and replays failures, shows and compares traces,
// generates tutorials from recorded runs, and tests the suites themselves against implementations
// with known bugs.
//
//	go run ./main/lab list
//	go run ./main/lab run raft
//	go run ./main/lab run 'raft/Snapshot*' -seeds 1000 -race
//	go run ./main/lab run ./mypkg
//	go run ./main/lab run raft -code ~/6.824/src
//	go run ./main/lab new raft1 ../mine
//	go run ./main/lab grade ../mine -hints 1
//	go run ./main/lab replay FILE -o page.html
//	go run ./main/lab run raft -shard 3/16 -result results/3.jsonl
//	go run ./main/lab merge results
//	go run ./main/lab diff a.jsonl b.jsonl
//	go run ./main/lab mutants raft
//	go run ./main/lab tour raft -o raft.html
//
// The exit status is 0 on success, 1 if a test failed, 2 if lab could not run the tests, and 130
// if lab was interrupted before any failure. ("go run" prints a nonzero status and exits with 1,
// whereas "go tool" propagates the status.)
package main

import (
	"os"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/cli"
)

func main() {
	ctx := interrupt.Context()
	os.Exit(cli.Main(ctx, os.Args[1:], screen.Of(os.Stdout), screen.Of(os.Stderr)))
}
