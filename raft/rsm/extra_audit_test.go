package rsm

import (
	"bytes"
	"crypto/rand"
	"encoding/gob"
	"encoding/json"
	"errors"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

type encoder = func() ([]byte, error)

// A tally counts its operations, and is captured as a test says.
type tally struct {
	counts  map[int]int
	capture func(map[int]int) encoder
}

func (m *tally) Apply(op int) int     { m.counts[op]++; return 0 }
func (m *tally) Capture() encoder     { return m.capture(m.counts) }
func (m *tally) Restore([]byte) error { return nil }

func TestOnlyACaptureOfLiveStateIsReported(t *testing.T) {
	inAnyOrder := func(counts map[int]int) encoder {
		return func() ([]byte, error) {
			var b bytes.Buffer
			err := gob.NewEncoder(&b).Encode(counts)
			return b.Bytes(), err
		}
	}
	var reused bytes.Buffer
	for name, capture := range map[string]func(map[int]int) encoder{
		"live":   inAnyOrder,
		"a copy": func(counts map[int]int) encoder { return inAnyOrder(maps.Clone(counts)) },
		"one buffer": func(counts map[int]int) encoder {
			reused.Reset()
			err := json.NewEncoder(&reused).Encode(counts)
			return func() ([]byte, error) { return reused.Bytes(), err }
		},
		"encrypted": func(map[int]int) encoder {
			return func() ([]byte, error) { return []byte(rand.Text()), nil }
		},
		"an error": func(counts map[int]int) encoder {
			return func() ([]byte, error) { return make([]byte, len(counts)), errors.New("no") }
		},
		"a panic": func(map[int]int) encoder { panic("no") },
	} {
		synctest.Test(t, func(t *testing.T) {
			reported := false
			s := Start(&tally{map[int]int{}, capture}, Config{Servers: only, MaxRaftState: 1 << 20,
				Persister: raft.MakePersister(), CaptureChanged: func(int) { reported = true }})
			defer s.Kill()
			time.Sleep(time.Second)
			for op := range 3 * auditEvery {
				_, err := s.Propose(t.Context(), op)
				require.NoError(t, err, name)
			}
			require.Equal(t, name == "live", reported, name)
		})
	}
}
