// Programs runs small programs that users of the library might have written, with the default
// settings and in virtual time. TestPrograms builds it with a release and with the working tree,
// and compares the outcomes. So it may use only the API of the oldest release that is compared.
//
//	programs        lists the runs, as PROGRAM/LOAD/LINK
//	programs NAME   makes one run, and prints its outcome as JSON
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// timeLimit is the virtual time after which a run has failed.
const timeLimit = 10 * time.Minute

// An outcome is the result of a run.
type outcome struct {
	Took    time.Duration // virtual time, without the start of the servers
	Failure string        // empty if the run has succeeded

	Answered int // the writes that were answered in time, in a cell of the grid
}

func main() {
	for _, r := range allRuns() {
		if len(os.Args) == 1 {
			fmt.Println(r)
		} else if os.Args[1] == r.String() {
			runAndExit(r)
		}
	}
	if len(os.Args) > 1 {
		log.Fatalf("no run is named %q", os.Args[1])
	}
}

// runAndExit makes a run and prints its outcome. It ends the process inside the synctest bubble,
// so no program has to stop its servers.
func runAndExit(r run) {
	inBubble := func(t *testing.T) {
		if err := json.NewEncoder(os.Stdout).Encode(measure(r)); err != nil {
			log.Fatal(err)
		}
		os.Exit(0)
	}
	// Only a test can open a bubble.
	test := testing.InternalTest{Name: "Run", F: func(t *testing.T) { synctest.Test(t, inBubble) }}
	testing.Main(nil, []testing.InternalTest{test}, nil, nil)
}

// measure makes a run, and gives up on it at the time limit.
func measure(r run) outcome {
	w := newWorld(r.load, r.link)
	ended := make(chan error)
	go func() { ended <- r.program(w) }()
	var err error
	select {
	case err = <-ended:
	case <-time.After(timeLimit):
		err = fmt.Errorf("it has not ended after %v", timeLimit)
	}
	if err != nil {
		return outcome{Failure: err.Error()}
	}
	return outcome{Took: time.Since(w.began), Answered: w.answered}
}
