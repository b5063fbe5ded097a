// Package quoted is a protocol whose names say nothing to the kit.
package quoted

import (
	"sync"
	"time"

	"6.824/labrpc"
)

type Letter struct{ Rows []int }
type Answer struct{ N int }

type job struct {
	n    int
	done chan int
}

type Box struct {
	mu    sync.Mutex
	cond  *sync.Cond
	limit int
	rows  []int
	taken int
	spare int
	far   int
	owner map[int]int
	jobs  chan job
	kick  chan bool
}

func Open(size int, saved []int) *Box {
	b := &Box{owner: map[int]int{1: 1}, jobs: make(chan job, 9), kick: make(chan bool)}
	b.limit = (size + 1) / 2
	b.cond = sync.NewCond(&b.mu)
	if saved != nil {
		b.rows = saved
		set(&b.far)
	}
	return b
}

func (b *Box) Add(n int, a *Answer) {
	if len(b.rows) >= b.limit {
		a.N = -1
		return
	}
	b.rows = append(b.rows, n)
	b.spare = n * 2
}

func (b *Box) Take(_ int, a *Answer) {
	i := b.taken
	a.N = b.rows[i]
	b.taken++
}

func (b *Box) Count() int { return len(b.rows) + 1 }

func (b *Box) Pick(_ int, a *Answer) {
	best := 0
	for k := range b.owner {
		best = k
	}
	a.N = best
}

func (b *Box) Ask(n int, a *Answer) {
	done := make(chan int, 1)
	b.jobs <- job{n, done}
	a.N = <-done
}

func (b *Box) Work() {
	for len(b.jobs) > 0 {
		if j := <-b.jobs; j.n > 0 {
			j.done <- j.n + 100
		} else {
			j.done <- j.n - 100
		}
	}
}

func (b *Box) Read(*Letter, *Answer) {}

func (b *Box) Mail(end *labrpc.ClientEnd) {
	l := Letter{}
	l.Rows = b.rows[0:]
	time.Sleep(time.Second)
	post(end, "Box.Read", &l)
	post(end, "Box.Lost", &l)
}

func post(end *labrpc.ClientEnd, method string, l *Letter) { end.Go(method, l, new(Answer), nop) }
func nop(error)                                            {}

func (b *Box) Push(end *labrpc.ClientEnd) {
	for range 50 {
		var a Answer
		end.Call("Box.Add", 7, &a)
		if a.N == 0 {
			b.spare++
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (b *Box) Drain(out chan int) {
	b.mu.Lock()
	for b.taken >= len(b.rows) {
		b.cond.Wait()
	}
	b.mu.Unlock()
	out <- b.rows[b.taken]
}

func (b *Box) Doze() {
	b.spare = 0
	time.Sleep(time.Second)
	<-b.kick
}

func (b *Box) Kick() {
	select {
	case b.kick <- true:
	default:
	}
}

func (b *Box) Churn() {
	for range 1_100_000 {
		b.spare++
	}
}

// Peek runs on the goroutine to which post hands its closure.
func (b *Box) Peek(post func(func()), n int) int {
	result := 0
	twice := n * 2
	post(func() {
		if twice > b.spare {
			b.spare = twice
		} else {
			result = twice
		}
	})
	return result
}

type Disk interface{ Replace(map[string][]byte) error }

func (b *Box) Store(d Disk) {
	d.Replace(map[string][]byte{"head": {1}})
	d.Replace(map[string][]byte{"rows": {2}})
}

func set(p any) { *p.(*int) = 1 }

func (b *Box) Far() int {
	go func() { return }()
	b.far++
	return b.far + 1
}

func (b *Box) Await() bool { return <-b.kick }

func (b *Box) Two(out chan int) {
	out <- 1
	out <- 2
}

func Ask(end *labrpc.ClientEnd, pause time.Duration) int {
	var a Answer
	if end.Call("Box.Pick", 0, &a) {
		time.Sleep(pause)
	}
	return a.N
}

type loud int

func (loud) String() string { panic("a report has called a method") }

func (b *Box) next() int {
	b.taken++
	return b.taken
}

func (b *Box) Odd(n int, a *Answer) {
	var j *job
	if b.next() == 1 && (j == nil || j.n > 0) && loud(n) > 3 {
		b.owner[n] = 0
		b.limit = 1
		a.N = b.taken + b.owner[n] + b.limit
	}
}

func (b *Box) Serve() {
	for j := range b.jobs {
		if j.n == 0 {
			continue
		}
		j.done <- j.n
	}
}

func (b *Box) Grant(n int, a *Answer) {
	if b.taken < b.limit {
		b.taken = n
		a.N = 1
	}
}
