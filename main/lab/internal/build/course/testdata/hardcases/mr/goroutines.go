//go:build go1.18

package mr

import (
	"sync"
	clock "time"

	"6.824/util"
)

type pool struct{}

// Go is no method of a WaitGroup: it runs f itself, and survives a panic.
func (pool) Go(f func()) {
	defer func() { say("recovered", recover()) }()
	f()
}

type sender struct{ c chan int }

func (s sender) send(values ...int) { s.c <- len(values) + count }

var shared = sender{make(chan int)}

func goroutines() {
	c := shared.c
	go shared.send(1, 2)
	say(<-c)
	go shared.send([]int{1, 2, 3}...)
	say(<-c)
	go util.Send(c, count)
	say(<-c)
	go (util.Send[chan int])(c, 5)
	say(<-c)
	go util.Send[chan int, int](c, 6)
	say(<-c)
	go clock.Sleep(1)
	clock.AfterFunc(1, func() { shared.send() })
	say(<-c)
	pool{}.Go(func() { panic("in a pool") })

	// Before Go 1.22, the iterations of a loop share its variable.
	var wg sync.WaitGroup
	start, sum := make(chan bool), make(chan int, 3)
	for i := 0; i < 3; i++ {
		wg.Go(func() { <-start; sum <- i })
	}
	go close(start)
	wg.Wait()
	say(<-sum + <-sum + <-sum)
}
