package linear

import (
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPanicInAnyFunctionOfTheModelIsAVerdict(t *testing.T) {
	for _, name := range []string{"Init", "Step", "StepContext", "Equal", "Hash", "Partition",
		"DescribeOperation", "DescribeState"} {
		for _, n := range []int{40, windowSize + 40} {
			history, model := busyRegister(1, n, 3, 0), register
			history[30].Input, history[30].Output = 0, -1
			f := reflect.ValueOf(&model).Elem().FieldByName(name)
			f.Set(reflect.MakeFunc(f.Type(),
				func([]reflect.Value) []reflect.Value { panic("broken " + name) }))
			require.Contains(t, Check(model, history, time.Minute), "panicked: broken "+name)
			require.NotPanics(t, func() { Orders(model, history) })
		}
	}
}

// Only the explanation passes Unknown to this model.
func TestPanicDuringTheExplanationIsReported(t *testing.T) {
	history, model := busyRegister(1, 40, 3, 0), register
	history[30].Input, history[30].Output = 0, -1
	model.Step = func(state, in, out any) (bool, any) {
		return register.Step(state, in, out.(int))
	}
	require.Regexp(t, "(?s)^no order.*the model panicked", Check(model, history, time.Minute))
}
