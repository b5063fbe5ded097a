package rsm

import (
	"runtime"
	"testing"
)

// The cost of an idle session, in memory and in a snapshot.
func BenchmarkIdleSession(b *testing.B) {
	const many = 100_000
	type result struct { // of the size of a store's
		Err, Value string
		Version    int64
		Pairs      []int
	}
	var before, after runtime.MemStats
	for b.Loop() {
		runtime.GC()
		runtime.ReadMemStats(&before)
		ss := NewSessions[result](many)
		for range many {
			ss.Do(Request{ss.Open(0), 5}, func() result { return result{Err: "OK", Version: 5} })
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		b.ReportMetric(float64(after.HeapAlloc-before.HeapAlloc)/many, "bytes/session")
		snapshot, err := encodeSnapshot(header{envelopeVersion, 1}, ss,
			func() ([]byte, error) { return nil, nil })
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(len(snapshot))/many, "snapshot-bytes/session")
		runtime.KeepAlive(ss)
	}
}
