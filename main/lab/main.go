// Command lab runs the suites of this module. It lists their scenarios, spreads seeds over all
// cores and machines, shrinks and replays failures, shows and compares traces, explains the
// labs by recorded runs, and tests the suites themselves on implementations with a known bug.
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
// The exit status is 0 on success, 1 if a test failed, 2 if lab could not run it, and 130 after
// Ctrl-C if nothing had failed by then. (go run itself always exits with 1 on failure, and prints
// the status. go tool passes it on.)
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
