package mr

import (
	"container/list"
	"fmt"
	"image"
	"sync"
	. "sync/atomic"
	"time"

	"6.824/util"
	u "6.824/util"
)

var (
	first                     = util.Note("first", second+1)
	second                    = util.Note("second", later())
	level                     = util.Settings.Level
	quot, rem                 = divide(7, first)
	_, found                  = table["k"]
	left, right               = util.Note("left", 1), util.Note("right", 2)
	_                         = util.Note("blank", 0)
	timeout     time.Duration = 5
	table                     = map[string]int{"k": 1}
	queue                     = list.New()
	array       [3]int
	twice       [2 * len(array)]int
	X, count    int
	atomic      int32
	mu          sync.Mutex
	tally       counter
	next        = func() int { say("next"); count++; return count }

	_ fmt.Stringer = (*counter)(nil)
	_ error        = nil
)

const length = len(array)

func divide(a, b int) (int, int) { return a / b, a % b }

func init() { util.Note("init 1", 0) }
func init() { util.Note("init 2", 0) }

type counter struct{ count int }

func (c *counter) add()          { c.count++ }
func (c counter) String() string { return fmt.Sprint("counter ", c.count) }

// variables changes each variable, so a process that shared one would see other values.
func variables() {
	say(util.Order, first, second, level, quot, rem, found, left, right, timeout)
	say(length, len(twice))
	first, second, level, quot, rem, found, left, right, timeout = 0, 0, 0, 0, 0, false, 0, 0, 0
	util.Order = nil
	u.Count++
	util.Settings.Level++
	table["k"]++
	queue.PushBack(1)
	for X = range array {
		array[X]++
	}
	add := tally.add
	add()
	mu.Lock() // and never unlocked
	say(u.Count, *util.Settings, table, queue.Len(), array, tally, next(), AddInt32(&atomic, 1))

	// Keys that are fields, of our type and of a foreign one, and keys that are variables.
	say(counter{count: count}, image.Point{X: X}, []image.Point{{X: X}}, map[int]int{count: X},
		map[time.Duration]int{timeout: X})
}

func shadows(count int) (table string) {
	X := X + 10
	if first, ok := interface{}(time.Second).(fmt.Stringer); ok {
		table = first.String()
	}
	switch second := interface{}(time.Minute).(type) {
	case time.Duration:
		table += second.String()
	}
	for _, level := range image.Rect(0, 0, 1, 1).String() {
		X += int(level)
	}
array:
	for {
		break array
	}
	util := struct{ Count int }{count}
	return fmt.Sprint(table, X, util.Count)
}
