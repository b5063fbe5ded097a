package machinecheck

import (
	"math"
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type sample struct {
	Map    map[string]int
	List   []sample
	Next   *sample
	Any    any
	Time   time.Time
	Rat    *big.Rat
	Float  float64
	Func   func()
	hidden int
}

func TestValuesAreEqualIfTheyMeanTheSame(t *testing.T) {
	noon := time.Date(2020, 1, 1, 12, 0, 0, 0, time.UTC)
	classes := [][]sample{
		{{}, {Map: map[string]int{}}, {List: []sample{}}},
		{{Map: map[string]int{"a": 0}}},
		{{Map: map[string]int{"a": 1}}},
		{{Map: map[string]int{"b": 0}}},
		{{List: []sample{{}}}, {List: []sample{{Map: map[string]int{}}}}},
		{{List: []sample{{Float: 1}}}},
		{{Next: &sample{}}},
		{{Any: 1}},
		{{Any: "1"}},
		{{Time: noon}, {Time: noon.In(time.FixedZone("", 3600))}},
		{{Time: noon.Add(1)}},
		{{Rat: big.NewRat(0, 1)}, {Rat: new(big.Rat)}},
		{{Rat: big.NewRat(1, 2)}},
		{{Float: math.NaN()}},
	}
	classOf := map[*Value]int{}
	for class, samples := range classes {
		for _, s := range samples {
			v, err := newValue(codecOf[sample]{}, s)
			require.NoError(t, err)
			classOf[&v] = class
		}
	}
	for a := range classOf {
		for b := range classOf {
			if classOf[a] == classOf[b] {
				assert.True(t, a.Equal(*b), "%v differs from %v", a, b)
			} else {
				assert.False(t, a.Equal(*b), "%v equals %v", a, b)
			}
		}
	}
}

func TestAFieldThatIsNotSentIsNamed(t *testing.T) {
	for field, s := range map[string]sample{
		"sample.hidden": {List: []sample{{Next: &sample{hidden: 1}}}},
		"sample.Func":   {Func: func() {}},
	} {
		_, err := newValue(codecOf[sample]{}, s)
		assert.ErrorContains(t, err, field)
	}
}

func TestAValueInAnInterfaceIsShownWithItsType(t *testing.T) {
	type create struct{ Name string }
	type drop string
	type envelope struct{ Op any }
	for want, v := range map[string]any{
		"create{Name:a}":              create{"a"},
		"create(&{Name:a})":           &create{"a"},
		"drop(a)":                     drop("a"),
		"envelope{Op:create{Name:a}}": envelope{create{"a"}},
		"envelope{Op:<nil>}":          envelope{},
		"Duration(1s)":                time.Second,
		`[{"Name":"a"}]`:              []*create{{"a"}},
		`"a"`:                         "a",
		"3":                           3,
		"<nil>":                       nil,
	} {
		assert.Equal(t, want, describe(v))
	}
}
