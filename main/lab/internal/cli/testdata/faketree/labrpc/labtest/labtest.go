// Package labtest stands in for the kit: it speaks the same contract with lab, and
// simulates nothing. A scenario is a function of the seed.
package labtest

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	seed    = flag.Int64("lab.seed", 1, "")
	seeds   = flag.Int("lab.seeds", 1, "")
	results = flag.String("lab.results", "", "")
	again   = flag.String("lab.again", "", "")
	list    = flag.Bool("lab.list", false, "")
	_       = flag.Duration("lab.patience", 0, "")
	replay  = flag.String("lab.replay", "", "")
	traces  = flag.String("lab.trace", "", "")
)

// Scenario is one thing to try.
type Scenario struct {
	Name, Doc, Paper, Skip string
	Run                    func(seed int64) error
}

// Suite is a list of them.
type Suite struct {
	Name      string
	Scenarios []Scenario
}

// Test runs the scenario that is called as t is.
func (s Suite) Test(t *testing.T) {
	for _, sc := range s.Scenarios {
		if sc.Name == t.Name() {
			s.run(t, sc)
		}
	}
}

func (s Suite) run(t *testing.T, sc Scenario) {
	if *list {
		line, _ := json.Marshal(struct {
			Suite    string `json:"suite"`
			Scenario string `json:"scenario"`
			Test     string `json:"test"`
			Doc      string `json:"doc"`
			Paper    string `json:"paper"`
			Seeds    int    `json:"seeds"`
			Skip     string `json:"skip"`
		}{s.Name, sc.Name, t.Name(), sc.Doc, sc.Paper, 5, sc.Skip})
		fmt.Println(string(line))
		return
	}
	if file := os.Getenv("LAB_STUBBORN"); file != "" {
		signal.Ignore(syscall.SIGTERM)
		os.WriteFile(file, []byte(strconv.Itoa(os.Getpid())), 0o644)
		time.Sleep(time.Minute)
	}
	for n := *seed; n < *seed+int64(*seeds); n++ {
		if *replay != "" { // of seed 2, whatever the case says
			n = 2
		}
		r := map[string]any{
			"suite": s.Name, "scenario": sc.Name, "seed": n, "ok": true, "virtual_ns": 3 * time.Second,
			"counters": map[string]int{"sent": 10, "dropped": 1, "replied": 9}, "faults": map[string]int{"cut": 4},
			"struck": map[string]int{"cut": 1},
		}
		if err := sc.Run(n); err != nil {
			t.Error(err)
			command := strings.NewReplacer("{scenario}", sc.Name, "{seed}", fmt.Sprint(n)).
				Replace(*again)
			if command == "" {
				command = fmt.Sprintf("go test ./raft -run '^%s$' -lab.seed=%d", sc.Name, n)
			}
			r["ok"], r["check"], r["class"] = false, err.Error(), "violation"
			r["failure"] = fmt.Sprintf("%s seed=%d failed\n  check   %v\n  again   %s", sc.Name, n, err, command)
		}
		if *replay != "" {
			r["digest"], r["replayed"] = "abc", fmt.Sprintf("%s seed=%d: ok=%v", sc.Name, n, r["ok"])
		}
		if *traces != "" {
			os.MkdirAll(*traces, 0o755)
			os.WriteFile(*traces+"/x.jsonl", []byte(`{"version":2,"suite":"raft","scenario":"`+sc.Name+`","seed":2}`+"\n"), 0o644)
		}
		line, _ := json.Marshal(r)
		f, err := os.OpenFile(*results, os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(f, string(line))
		f.Close()
	}
}
