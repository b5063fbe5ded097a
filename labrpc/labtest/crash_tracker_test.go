package labtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
)

func TestStoryTellsOfACrashBeforeSync(t *testing.T) {
	never := func(*disk.Disk, *disk.Volume) {}
	succeeds := func(_ *disk.Disk, v *disk.Volume) { require.NoError(t, v.Sync()) }
	fails := func(d *disk.Disk, v *disk.Volume) {
		d.FailWrites(1)
		require.ErrorIs(t, v.Sync(), disk.ErrDisk)
	}
	s := newStory(nil, false)
	runWorld := func(w *sim.World) {
		w.OnEvent(s.addEvent)
		for _, c := range []struct {
			name string
			sync func(*disk.Disk, *disk.Volume)
			mode disk.CrashMode
		}{
			{"unlucky", fails, disk.Lose},
			{"hasty", never, disk.Lose},
			{"careful", succeeds, disk.Lose},
			{"lucky", never, disk.Keep},
		} {
			var m *sim.Machine
			m = w.AddMachine(c.name, func(p *sim.Process) func() {
				volume := p.Open()
				require.NoError(t, volume.Append("log", []byte("x")))
				c.sync(m.Disk(), volume)
				return func() {}
			})
			m.Start()
			w.Sleep(time.Second)
			m.Crash(c.mode)
			w.Sleep(time.Second)
		}
	}
	sc := Scenario{Name: t.Name(), Limit: time.Hour, Run: runWorld}
	res := (&runner{t: t, suite: &Suite{Name: "losses"}, scenario: sc, seed: 1}).run(false)
	require.True(t, res.OK, res.Failure)
	require.False(t, s.crashes.markLastCrash(s.lines, 0))
	require.True(t, s.crashes.markLastCrash(s.lines, time.Hour))
	require.Regexp(t, `(?m)^ .* unlucky +crashes, and can lose .*appends: 1\)\n`+
		`> .* hasty +crashes, and can lose .*appends: 1\)\n`+
		` .* careful +crashes\n .* lucky +crashes\n`, s.reportField(res, 10).Text(nil))
}
