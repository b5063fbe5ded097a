package machinecheck

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
)

// An experiment is one try of a rule. It notes the calls of its machines. After the first mistake
// its machines do nothing, so a rule needs no error handling.
type experiment struct {
	subject *Subject
	clock   Clock
	pause   time.Duration // that of the rule
	calls   []call
	mistake *Mistake
}

// A call is a line of a report. It is formatted only if the experiment fails.
type call struct {
	layout string
	args   []any
}

func (e *experiment) note(layout string, args ...any) {
	if e.mistake == nil {
		e.calls = append(e.calls, call{layout, args})
	}
}

// fail ends the experiment with a mistake, unless it has one.
func (e *experiment) fail(check sim.Check, format string, args ...any) {
	if e.mistake == nil {
		e.mistake = newMistake(check, format, args...)
	}
}

// report returns the mistake, with the calls that have led to it.
func (e *experiment) report() *Mistake {
	m := *e.mistake
	for _, c := range e.calls {
		m.Calls = append(m.Calls, fmt.Sprintf(c.layout, c.args...))
	}
	return &m
}

// differ gives two machines the same operations until their answers differ, and returns that
// operation.
func (e *experiment) differ(a, b machine, ops []Operation) (at Operation, found bool) {
	for _, op := range ops {
		first := a.do(op)
		second := b.do(op)
		if !first.Equal(second.Value) {
			e.note("// The last two answers differ.")
			return op, e.mistake == nil
		}
	}
	return Operation{}, false
}

// A machine is an instance in an experiment.
type machine struct {
	e        *experiment
	name     string
	instance *Instance
}

// newMachine returns a new machine that has executed some operations.
func (e *experiment) newMachine(name string, ops []Operation) machine {
	m := machine{e, name, e.subject.New()}
	e.note("%s := newMachine()", name)
	m.execute(ops)
	return m
}

// execute executes operations whose results don't matter.
func (m machine) execute(ops []Operation) {
	for i := range ops {
		if m.e.mistake == nil {
			m.e.note("%s.%v", m.name, &ops[i])
			_, m.e.mistake = m.instance.execute(ops[i])
		}
	}
}

func (m machine) do(op Operation) Answer { return m.answer(op, encodeValue) }

func (m machine) answer(op Operation, copyOf copier) Answer {
	if m.e.mistake != nil {
		return Answer{}
	}
	answer, mistake := m.instance.answer(op, copyOf)
	var call fmt.Stringer = op
	if m.instance.asDrawn {
		call = drawnCall(op)
	}
	if mistake == nil {
		m.e.note("%s.%v  // returns %v", m.name, call, answer)
	} else {
		m.e.note("%s.%v", m.name, call)
	}
	m.e.mistake = mistake
	return answer
}

func (m machine) doAll(ops []Operation) (answers []Answer) {
	for _, op := range ops {
		answers = append(answers, m.do(op))
	}
	return answers
}

// repeats executes operations, and reports whether it gives the answers of an earlier time.
func (m machine) repeats(ops []Operation, earlier []Answer) bool {
	return slices.EqualFunc(ops, earlier, func(op Operation, answer Answer) bool {
		return m.do(op).Equal(answer.Value)
	})
}

// capture captures the state, and returns the function that encodes it.
func (m machine) capture() (encode func() []byte) {
	if m.e.mistake != nil {
		return func() []byte { return nil }
	}
	m.e.note("encode := %s.%s()", m.name, m.instance.captureMethod())
	encoder := m.instance.Capture()
	return func() (snapshot []byte) {
		if m.e.mistake == nil {
			m.e.note("snapshot = encode()")
			snapshot, m.e.mistake = encoder()
		}
		return snapshot
	}
}

// snapshot captures the state, and encodes it at once.
func (m machine) snapshot() (snapshot []byte) {
	if m.e.mistake == nil {
		m.e.note("snapshot = %s.%s()()", m.name, m.instance.captureMethod())
		snapshot, m.e.mistake = m.instance.Capture()()
	}
	return snapshot
}

// restore restores the experiment's latest snapshot.
func (m machine) restore(snapshot []byte) {
	if m.e.mistake == nil {
		m.e.note("%s.Restore(snapshot)", m.name)
		m.e.mistake = m.instance.Restore(snapshot)
	}
}
