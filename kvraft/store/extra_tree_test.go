package store

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOldValuesAreFreed(t *testing.T) {
	const keys, size = 3000, 8 << 10
	heap := func() int {
		var s runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&s)
		return int(s.HeapAlloc)
	}
	for _, o := range []Op{{Kind: Put, Value: "x"}, {Kind: Delete, Version: anyVersion}} {
		for name, meanwhile := range map[string]func(*Map){
			"written": func(*Map) {},
			"copied":  func(m *Map) { *m = *m.Copy() },
			"restored": func(m *Map) {
				b, _ := m.Capture()()
				require.NoError(t, m.Restore(b))
			},
		} {
			m, before := new(Map), heap()
			for i := range keys {
				m.Apply(Op{Kind: Put, Key: fmt.Sprint(keys + i), Value: strings.Repeat("x", size)})
			}
			meanwhile(m)
			for i := range keys {
				if o.Key = fmt.Sprint(keys + i); i%16 != 0 {
					m.Apply(o)
				}
			}
			require.Less(t, heap()-before, keys*size/8, "%s, kind %d", name, o.Kind)
			runtime.KeepAlive(m)
		}
	}
}
