package linear_test

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/linear"
)

// request puts a value, or gets one if Put is 0.
type request struct {
	Key string
	Put int
}

func (r request) ReadOnly() bool { return r.Put == 0 }

// A model of a store, whose keys are checked one by one.
func ExampleRegisters() {
	model := linear.Registers(func(r request) string { return r.Key },
		func(old int, r request) (next int, returnsOld bool) {
			if r.ReadOnly() {
				return old, true
			}
			return r.Put, false
		})

	// In a scenario, sim.NewHistory(w, model) records the operations and checks them.
	at := func(d time.Duration) linear.Moment { return linear.Moment{At: d} }
	put := &linear.Operation{Input: request{"x", 7}, Call: at(1), Return: at(2), Answered: true}
	get := &linear.Operation{Input: request{Key: "x"}, Call: at(3), Return: at(4), Answered: true}
	for _, get.Output = range []any{7, 0} {
		failure := linear.Check(model, []*linear.Operation{put, get}, time.Minute)
		fmt.Printf("a get of %v is linearizable: %t\n", get.Output, failure == "")
	}
	// Output:
	// a get of 7 is linearizable: true
	// a get of 0 is linearizable: false
}
