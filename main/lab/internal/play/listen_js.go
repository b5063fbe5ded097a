package play

import (
	"log"
	"os"
	"runtime/debug"
	"syscall/js"
)

// Listen serves the commands of the web worker that hosts this program, and never returns. It
// registers a handler by calling the worker's JavaScript function labPlayReady. The worker calls
// the handler with a command in JSON and a callback for the reply.
func (e *Engine) Listen() {
	// Collect garbage less often. The heap is small, and the collector shares the only thread.
	debug.SetGCPercent(400)

	// In a browser, writing to a file involves a callback from JavaScript, which panics inside a
	// synctest bubble. Close standard output and standard error to prevent such writes. No output
	// is lost: the timeline records what the labs print, and the runtime still reports panics.
	os.Stdout.Close()
	os.Stderr.Close()
	log.SetOutput(consoleWriter{})

	if e.Prepare != nil {
		e.Prepare()
	}

	type request struct {
		command  string
		callback js.Value
	}
	const queueSize = 16 // ample, because the worker waits for each reply
	requests := make(chan request, queueSize)
	js.Global().Call("labPlayReady", js.FuncOf(func(_ js.Value, args []js.Value) any {
		requests <- request{command: args[0].String(), callback: args[1]}
		return nil
	}))
	for r := range requests {
		reply := e.Serve([]byte(r.command))
		r.callback.Invoke(string(reply))
	}
}

// consoleWriter writes with the built-in print, which needs no callback from JavaScript. The
// worker saves this output, so that the page can show the message of a log.Fatal.
type consoleWriter struct{}

func (consoleWriter) Write(text []byte) (int, error) {
	print(string(text))
	return len(text), nil
}
