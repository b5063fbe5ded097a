package contract

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAMessageReadsAsSprintfAlsoAfterJSON(t *testing.T) {
	for format, args := range map[string][]any{
		"plain, 100%%":       nil,
		"%s":                 {"100%d"},
		"%q has %5.2f in %v": {"a\n", 1.5, time.Second},
		"%[2]d after %[1]s":  {"a", 2},
		"%[1]d is %[1]x":     {255},
		"%T of %-*s.":        {1, 4, "a"},
		"%+v, %v and %v":     {struct{ A int }{1}, nil, errors.New("no")},
		"%d is missing":      nil,
		"too many: %d":       {1, 2},
		"(%s) (%8s)":         {Say("%d inner", 1), Say("pad")},
	} {
		data, err := json.Marshal(Say(format, args...))
		require.NoError(t, err)
		var m Message
		require.NoError(t, json.Unmarshal(data, &m))
		require.Equal(t, fmt.Sprintf(format, args...), m.String())
	}
}

type entry int

func (e entry) Message() Message { return Say("entry %d", int(e)) }
func (e entry) String() string   { return e.Message().String() }

func TestATranslationReordersArgumentsAndLeavesValuesAlone(t *testing.T) {
	zh := Translation{"%s lacks %v": "%[2]s 不在 %[1]s 上", "entry %d": "条目 %[1]s", "a": "甲",
		"check": "检查", "it holds": "成立"}
	values := []string{"a"}
	m := Join("; ", Say("%s lacks %v", values, entry(3)), Message{}, Say("%d more", 1))
	values[0] = "changed"
	require.Equal(t, "[a] lacks entry 3; 1 more", m.String())

	r := Report{Title: Verbatim("a"), Failure: Failure{Check: "it holds", What: m}}
	r.Add(AgainField, Verbatim("one\ntwo"))
	r.Add(PageField, Verbatim(""))
	require.Equal(t, "a\n  检查    成立\n  what    条目 3 不在 [a] 上; 1 more\n"+
		"  again   one\n          two\n", r.In(zh))
}
