package lab1

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRepliesAreShownAsWholeFields(t *testing.T) {
	long := strings.Repeat("x", 200)
	for encoded, want := range map[string]string{
		`{"Kind":0,"File":"a.txt","Name":"","Inputs":null}`: `Kind=0, File="a.txt"`,
		`{"Task":{"N":1,"File":""},"OK":true}`:              `Task={N=1}, OK=true`,
		`{"File":"` + long + `","N":3}`:                     `File=…, N=3`,
		`{"Task":{"N":1,"Files":["mr-0-1","mr-…`:            `Task={N=1, Files=…}`,
		`{"N":1,"Fi…`: `N=1, …`,
		`{}`:          `an empty reply`,
		`7`:           `7`,
	} {
		assert.Equal(t, want, describeReply(encoded).String())
	}
}
