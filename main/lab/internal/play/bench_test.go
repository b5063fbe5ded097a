package play_test

import (
	"testing"
	"time"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
)

// BenchmarkPlay runs five servers of Raft for a virtual minute in frames as the page asks for them
// at 10 times real speed, and rewinds over that minute. It reports the virtual seconds per second
// of both. Run it as WebAssembly: see main/docs/dev/playground.md.
func BenchmarkPlay(b *testing.B) {
	// A bubble needs a T, but does not use it.
	e := &play.Engine{T: new(testing.T), Labs: catalog.Labs, Playgrounds: playgrounds.All}
	defer e.Close()
	var running, rewinding time.Duration
	for b.Loop() {
		e.Serve([]byte(`{"cmd":"open","lab":"raft"}`))
		start := time.Now()
		for range 180 {
			e.Serve([]byte(`{"cmd":"run","for":333334000}`))
		}
		ran := time.Now()
		if r := e.Do(play.Command{Cmd: "rewind",
			TargetTime: new(time.Minute)}); r.Now != time.Minute {
			b.Fatalf("rewound to %v: %+v", r.Now, r.Verdict)
		}
		running, rewinding = running+ran.Sub(start), rewinding+time.Since(ran)
	}
	b.ReportMetric(60*float64(b.N)/running.Seconds(), "run-virtual-s/s")
	b.ReportMetric(60*float64(b.N)/rewinding.Seconds(), "rewind-virtual-s/s")
}
