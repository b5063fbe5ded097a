package tcp

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// BenchmarkCall makes one call at a time, with both sides in this process.
func BenchmarkCall(b *testing.B) {
	for _, size := range []int{100, 100 << 10} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			_, _, addr := serveEcho(b, Config{})
			end, args := newNode(b, Config{}).Dial("s", addr), make([]byte, size)
			b.ReportAllocs()
			for b.Loop() {
				if err := end.Do("Echo.Size", args, new(int)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkFirstCalls calls one or two methods of a new end.
func BenchmarkFirstCalls(b *testing.B) {
	for _, security := range []Security{{}, authority(b)("s")} {
		for methods := 1; methods <= 2; methods++ {
			name := fmt.Sprintf("tls=%t/methods=%d", security.Certs != nil, methods)
			b.Run(name, func(b *testing.B) {
				_, _, addr := serveEcho(b, Config{Security: security})
				n := newNode(b, Config{Security: security})
				for b.Loop() {
					end := n.Dial("s", addr)
					require.NoError(b, ping(end))
					if methods == 2 {
						require.NoError(b, end.Do("Echo.Size", []byte{}, new(int)))
					}
					n.Hangup(end)
				}
			})
		}
	}
}
