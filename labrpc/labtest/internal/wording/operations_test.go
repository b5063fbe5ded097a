package wording

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRequestsAreShownAsCalls(t *testing.T) {
	for arg, want := range map[string]string{
		``:                                    `Put()`,
		`7`:                                   `Put(7)`,
		`{"key":"x","value":"a","version":3}`: `Put("x", "a", version=3)`,
		`{"key":4,"groups":[1,2]}`:            `Put(key=4, groups=[1,2])`,
		`{"key":"cut of…`:                     `Put({"key":"cut of…)`,
	} {
		assert.Equal(t, want, Request("put", []byte(arg)))
	}
}

func TestALongFieldIsLeftOutAsAWhole(t *testing.T) {
	message := `{"View":3,"Log":[{"Put":0},{"Put":1},{"Put":2}],"Commit":52}`
	assert.Equal(t, "View=3, Log=…, Commit=52", Fields([]byte(message)))
}

func TestOnlyExtraClientsAreRenamed(t *testing.T) {
	assert.Equal(t, "client/extra5", Name("client/100005"))
	for _, name := range []string{"client/5", "client/extra5", "client/admin", "raft/100005"} {
		assert.Equal(t, name, Name(name))
	}
}
