package machinecheck

import (
	"bytes"
	"fmt"
	"io"
	"path"
	"runtime"
	"strings"

	"6.824/raft/rsm"
)

// An Instance is one machine of a [Subject]. Its methods call the machine as a replica does, and
// return an error or a panic of the machine as a mistake.
type Instance struct {
	subject     *Subject
	machine     snapshotter
	apply, read func(op any) (result any)
	watcher     watcher
	restored    bool // Restore has been called
	asDrawn     bool // it gets operations as they were drawn, and not as they are decoded
}

// snapshotter has the methods of a machine that don't depend on its types.
type snapshotter interface {
	Capture() func() ([]byte, error)
	Restore(snapshot []byte) error
}

// An Answer is the result of an operation.
type Answer struct {
	Value
	original any // what the machine has returned, which may share its memory
}

// execute passes a copy of an operation to Apply or Read.
func (in *Instance) execute(op Operation) (result any, mistake *Mistake) {
	method := in.apply
	if op.Read {
		method = in.read
	}
	argument := op.decoded()
	if in.asDrawn {
		argument = copyAsDrawn(op.drawn)
	}
	mistake = in.call(op.method(), func() error {
		result = method(argument)
		return nil
	})
	return result, mistake
}

// Do executes an operation, and checks that its result can be sent.
func (in *Instance) Do(op Operation) (Answer, *Mistake) { return in.answer(op, newValue) }

// A copier is newValue, or the faster encodeValue.
type copier func(codec, any) (Value, error)

// answer executes an operation, and copies its result.
func (in *Instance) answer(op Operation, copyOf copier) (Answer, *Mistake) {
	result, mistake := in.execute(op)
	if mistake != nil {
		return Answer{}, mistake
	}
	value, err := copyOf(in.subject.results, result)
	if err != nil {
		return Answer{}, newMistake(Encodable, "%s returns a result that can't be sent to a "+
			"client: %s. Use exported fields, and a string or a code in place of an error.\n(%v)",
			op.method(), describe(result), err)
	}
	return Answer{value, result}, nil
}

// An Encoder encodes a captured state.
type Encoder func() (snapshot []byte, mistake *Mistake)

// captureMethod returns the name of the method by which a replica captures the machine.
func (in *Instance) captureMethod() string {
	if _, streams := in.machine.(rsm.Streamer); streams {
		return "Stream"
	}
	return "Capture"
}

// Capture captures the state. If that fails, the encoder returns the mistake.
func (in *Instance) Capture() Encoder {
	var encode func() ([]byte, error)
	failure := in.call(in.captureMethod(), func() error {
		if streamer, ok := in.machine.(rsm.Streamer); ok {
			write := streamer.Stream()
			encode = func() ([]byte, error) { return writeTwice(write) }
		} else {
			encode = in.machine.Capture()
		}
		return nil
	})
	return func() (snapshot []byte, mistake *Mistake) {
		if failure != nil {
			return nil, failure
		}
		mistake = in.call(in.captureMethod(), func() (err error) {
			snapshot, err = encode()
			return err
		})
		return bytes.Clone(snapshot), mistake
	}
}

// writeTwice calls the function of a [rsm.Streamer] once for the size, and once for the bytes.
func writeTwice(write func(io.Writer) error) ([]byte, error) {
	var first, second bytes.Buffer
	if err := write(&first); err != nil {
		return nil, err
	}
	if err := write(&second); err != nil {
		return nil, err
	}
	if first.Len() != second.Len() {
		return nil, fmt.Errorf("its function wrote %d bytes, and %d when it was called again",
			first.Len(), second.Len())
	}
	return second.Bytes(), nil
}

// Restore passes a copy of a snapshot to the machine.
func (in *Instance) Restore(snapshot []byte) *Mistake {
	own := bytes.Clone(snapshot)
	mistake := in.call("Restore", func() error { return in.machine.Restore(own) })
	in.restored = true
	return mistake
}

// call calls f, which calls a method of the machine.
func (in *Instance) call(method string, f func() error) (mistake *Mistake) {
	defer func() {
		p := recover()
		if p != nil && in.restored {
			mistake = newMistake(NoFailure, "After Restore, %s panics at %s: %v", method,
				placeOfPanic(), p)
		} else if p != nil {
			mistake = newMistake(NoFailure, "%s panics at %s: %v", method, placeOfPanic(), p)
		}
	}()
	if err := f(); err != nil {
		return newMistake(NoFailure, "%s fails: %v", method, err)
	}
	return nil
}

// placeOfPanic returns the file and line of a panic, to the deferred function that has recovered.
func placeOfPanic() string {
	const skip = 3 // Callers, this function, and the deferred one
	stack := make([]uintptr, 16)
	frames := runtime.CallersFrames(stack[:runtime.Callers(skip, stack)])
	for {
		f, more := frames.Next()
		inRuntime := strings.HasPrefix(strings.TrimPrefix(f.Function, "internal/"), "runtime")
		if !inRuntime || !more {
			return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
		}
	}
}
