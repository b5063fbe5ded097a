// Crasher dies in the way that its argument names.
package main

import (
	"math"
	"os"
	"sync"
	"testing"
	"testing/synctest"
)

var number int

func main() {
	ways := map[string]func(){
		"divide": divide, "unlock": unlock, "allocate": allocate, "share": share, "race": race,
	}
	ways[os.Args[1]]()
}

func divide() { number /= number }

func unlock() { new(sync.Mutex).Unlock() }

func allocate() { os.Stdout.Write(make([]byte, math.MaxInt>>16)[:number]) }

// share uses a channel outside of the bubble that has made it.
func share() {
	test := testing.InternalTest{Name: "Share", F: func(t *testing.T) {
		var ch chan int
		synctest.Test(t, func(*testing.T) { ch = make(chan int) })
		close(ch)
	}}
	testing.Main(nil, []testing.InternalTest{test}, nil, nil)
}

func race() {
	done := make(chan bool)
	go func() {
		number++
		close(done)
	}()
	number++
	<-done
}
