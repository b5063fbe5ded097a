// Package unruly does all that makes Go programs differ from run to run.
package unruly

import (
	"bytes"
	secure "crypto/rand"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"iter"
	"math/rand"
	rand2 "math/rand/v2"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Drawn are results that must follow from the seed, and differ between seeds.
var Drawn = map[string]func() any{
	"go":      func() any { return order(func() {}) },
	"sleep":   func() any { return order(func() { time.Sleep(time.Second) }) },
	"Gosched": func() any { return order(runtime.Gosched) },
	"GC":      func() any { return order(runtime.GC) },
	"garbage": func() any { return order(func() { garbage.Store(new([1 << 18]*int)) }) },
	"print":   func() any { return order(func() { fmt.Fprintln(os.Stderr, "noise") }) },
	"procs":   func() any { runtime.GOMAXPROCS(4); return order(runtime.Gosched) },
	"thread":  func() any { return order(runtime.LockOSThread) },
	"mutex": func() any {
		var mu sync.Mutex
		return order(func() {
			for range 50 {
				mu.Lock()
				runtime.Gosched()
				mu.Unlock()
			}
		})
	},
	"coroutine": func() any {
		return order(func() {
			next, stop := iter.Pull(func(yield func(int) bool) { time.Sleep(1); yield(1) })
			next()
			stop()
		})
	},
	"AfterFunc": func() any {
		c := make(chan int, many)
		for i := range many {
			time.AfterFunc(time.Second, func() { c <- i })
		}
		return times(func() int { return <-c })
	},
	"select": func() any {
		c := make(chan time.Time)
		close(c)
		return times(func() int { return either(c, c) })
	},
	"timers": func() any {
		return times(func() int { return either(time.After(1), time.After(1)) })
	},
	"small map":     func() any { return times(func() int { return ranged(4, number)[0] }) },
	"map":           func() any { return ranged(2000, number) },
	"string keys":   func() any { return ranged(99, func(i int) string { return fmt.Sprint(i) }) },
	"pointer keys":  func() any { return ranged(2000, func(i int) *int { return &i }) },
	"channel keys":  func() any { return ranged(99, func(int) any { return make(chan int) }) },
	"struct keys":   func() any { return ranged(99, func(int) node { return node{&node{}, 0} }) },
	"global map":    func() any { table[rand.Int()] = 1; return values(table) },
	"math/rand":     func() any { b := make([]byte, 9); rand.Read(b); return b },
	"math/rand/v2":  func() any { return rand2.Int() },
	"crypto/rand":   func() any { return secure.Text() },
	"maphash":       func() any { return new(maphash.Hash).Sum64() },
	"generator":     func() any { return dice.Int() },
	"generator, v2": func() any { return dice2.Int() },
	"sync.Map": func() any {
		var m sync.Map
		for i := range many {
			m.Store(i, i)
		}
		var keys []any
		for key := range m.Range {
			keys = append(keys, key)
		}
		return keys
	},
}

// Fixed are results that must be the same in every run.
var Fixed = map[string]func() any{
	"init":    func() any { return fmt.Sprint(began.UnixNano(), id, source.Int63()) },
	"counter": func() any { return counter.Add(1) },
	"once":    func() (first any) { once.Do(func() { first = true }); return first },
	"ring":    func() any { n := ring.Load().next; n.visits++; return n.visits },
	"nested": func() any {
		nested["a"][0].(*node).visits++
		nested["a"] = append(nested["a"], 1)
		return fmt.Sprint(len(nested["a"]), nested["a"][0])
	},
	"registry": func() any { old, _ := registry.Swap("a", "changed"); return old },
	"sentinel": func() any { check(errors.Is(errWrapped, io.EOF)); return nil },
	"pool": func() any {
		defer times(func() int { pool.Put("dirty"); return 0 })
		return pool.Get()
	},
	"gob": func() any {
		var b bytes.Buffer
		gob.NewEncoder(io.Discard).Encode(reflect.New(reflect.ArrayOf(rand.Intn(999),
			reflect.TypeFor[int]())).Interface())
		gob.NewEncoder(&b).Encode(reflect.New(reflect.ArrayOf(1+rand.Intn(60),
			reflect.TypeFor[bool]())).Interface())
		return b.Bytes()[:3] // the number of the type
	},
	"two loops": func() any { // ends only if loops at one instant may begin at different keys
		m := map[int]int{0: 0, 1: 1}
		for first := values(m); slices.Equal(first, values(m)); {
		}
		return nil
	},
	"deleted keys": func() any {
		m, seen := map[*int]int{}, 0
		for i := range many {
			m[&i] = i
		}
		for range m {
			seen++
			clear(m)
		}
		check(seen == 1)
		return nil
	},
	"temporary files": func() any {
		for range 2 {
			dir, err := os.MkdirTemp("", "")
			check(err == nil)
			defer os.Remove(dir)
		}
		return nil
	},
	"pipe": func() any {
		r, w, _ := os.Pipe()
		defer r.Close()
		go func() { w.WriteString("through"); w.Close() }()
		text, _ := io.ReadAll(r)
		return text
	},
}

// Spin waits for other goroutines without ever blocking.
func Spin() {
	for range 3 {
		var done atomic.Bool
		go done.Store(true)
		for !done.Load() {
		}
	}
}

// Look does what tracing may do.
func Look() {
	_ = fmt.Sprint(table, map[string]bool{"a": true})
	for range map[string]bool{"a": true} {
	}
	runtime.GC()
}

type node struct {
	next   *node
	visits int
}

var (
	began      = time.Now()
	id         = secure.Text()
	source     = rand.NewSource(time.Now().UnixNano())
	dice       = rand.New(rand.NewSource(time.Now().UnixNano()))
	dice2      = rand2.New(rand2.NewPCG(uint64(time.Now().UnixNano()), uint64(os.Getpid())))
	table      = map[int]int{}
	nested     = map[string][]any{"a": {&node{}}}
	errWrapped = fmt.Errorf("wrapped: %w", io.EOF)
	counter    atomic.Int64
	ring       atomic.Pointer[node]
	garbage    atomic.Value
	once       sync.Once
	registry   sync.Map
	pool       sync.Pool
)

func init() {
	go http.ListenAndServe("127.0.0.1:0", nil) // as for pprof
	for i := range many {
		table[i] = i
	}
	n := &node{}
	n.next = &node{next: n}
	ring.Store(n)
	registry.Store("a", "initial")
}

const many = 20

// order returns the order in which goroutines get through f.
func order(f func()) []int {
	c := make(chan int, many)
	for i := range many {
		go func() { f(); c <- i }()
	}
	return times(func() int { return <-c })
}

func times(f func() int) (results []int) {
	for range many {
		results = append(results, f())
	}
	return results
}

func either(a, b <-chan time.Time) int {
	select {
	case <-a:
		return 0
	case <-b:
		return 1
	}
}

func number(i int) int { return i }

// ranged returns the order of a map with n keys.
func ranged[K comparable](n int, key func(int) K) []int {
	m := map[K]int{}
	for i := range n {
		m[key(i)] = i
	}
	all := values(m)
	check(len(all) == n && len(slices.Compact(slices.Sorted(slices.Values(all)))) == n)
	return all
}

func values[K comparable](m map[K]int) (all []int) {
	for _, v := range m {
		all = append(all, v)
	}
	return all
}

func check(ok bool) {
	if !ok {
		panic("wrong result")
	}
}
