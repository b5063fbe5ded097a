package play

import (
	"log"
	"os"
	"runtime/debug"
	"syscall/js"
)

// Listen gives the worker its function, call(command, answer), and serves that for ever.
func (e *Engine) Listen() {
	debug.SetGCPercent(400) // the heap is small, and no other thread collects it
	// A write to a file calls back from JavaScript, which panics in a bubble. The story has what
	// the labs print, and the runtime still reports a panic.
	os.Stdout.Close()
	os.Stderr.Close()
	log.SetOutput(console{})
	if e.Prepare != nil {
		e.Prepare()
	}
	type request struct {
		command string
		answer  js.Value
	}
	requests := make(chan request, 16) // the worker waits for each answer
	js.Global().Call("labPlayReady", js.FuncOf(func(_ js.Value, args []js.Value) any {
		requests <- request{args[0].String(), args[1]}
		return nil
	}))
	for r := range requests {
		r.answer.Invoke(string(e.Serve([]byte(r.command))))
	}
}

// console writes as the runtime does, without a callback. The worker keeps the text, so the page
// can show the reason after a log.Fatal.
type console struct{}

func (console) Write(text []byte) (int, error) {
	print(string(text))
	return len(text), nil
}
