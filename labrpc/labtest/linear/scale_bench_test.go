package linear

import (
	"fmt"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// BenchmarkScale checks histories of the usual size, and with one dimension ten times as large.
// The search is exponential in overlap, and an explanation bisects the history.
func BenchmarkScale(b *testing.B) {
	model := register
	model.Partition = func(ops []porcupine.Operation) (parts [][]porcupine.Operation) {
		for _, op := range ops { // a client stands for a key
			for len(parts) <= op.ClientId {
				parts = append(parts, nil)
			}
			parts[op.ClientId] = append(parts[op.ClientId], op)
		}
		return parts
	}
	keys := func(keys, each int) (history []*Operation) {
		for key := range keys {
			for _, op := range busyRegister(uint64(key), each, 3, 0) {
				op.Client, history = key, append(history, op)
			}
		}
		return history
	}
	for _, d := range []struct {
		name    string
		history func(x int) []*Operation
	}{
		{"operations", func(x int) []*Operation { return keys(1, 5000*x) }},
		{"keys", func(x int) []*Operation { return keys(50*x, 100) }},
		{"skew", func(x int) []*Operation { return keys(10/x, 2000*x) }},
		{"overlap", func(x int) []*Operation { return busyRegister(1, 2000, x, 0) }},
		{"unanswered", func(x int) []*Operation { return busyRegister(1, 5000, 3, 4*x) }},
		{"wrong", func(x int) []*Operation {
			history := busyRegister(1, 1000*x, 3, 0)
			history[900*x].Input, history[900*x].Output = 0, -1
			return history
		}},
	} {
		for _, x := range []int{1, 10} {
			b.Run(fmt.Sprintf("%s/%dx", d.name, x), func(b *testing.B) {
				history := d.history(x)
				b.ReportAllocs()
				for b.Loop() {
					got := Check(model, history, time.Minute)
					if (got != "") != (d.name == "wrong") {
						b.Fatalf("the verdict is %q", got)
					}
				}
			})
		}
	}
}
