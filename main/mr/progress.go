package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/mr"
	"6.824/mr/tasks"
)

// bars shows the progress of the phases: as bars on a terminal, otherwise as a line per tenth of a
// phase.
type bars struct {
	meter *progress.Meter // nil without a terminal
	shown [2]int          // tenths, without a terminal
}

func newBars(stats func() tasks.Stats) *bars {
	out := screen.Of(os.Stderr)
	if !out.Live {
		return &bars{}
	}
	phase, began := tasks.Map, time.Now()
	return &bars{meter: progress.Start(out, func(int) string {
		s := stats()
		if phase == tasks.Map && s.Done[phase] == s.Total[phase] { // redone tasks are not shown
			phase, began = tasks.Reduce, time.Now()
		}
		done, total := s.Done[phase], s.Total[phase]
		return fmt.Sprintf("%-6v %4d/%d %s", phase, done, total,
			progress.Estimate(float64(done)/float64(total), time.Since(began)))
	})}
}

func (b *bars) show(s tasks.Stats) {
	if b.meter != nil {
		return
	}
	for phase := range b.shown {
		done, total := s.Done[phase], s.Total[phase]
		if tenth := done * 10 / total; tenth > b.shown[phase] {
			b.shown[phase] = tenth
			fmt.Fprintf(os.Stderr, "%v: %d of %d tasks\n", tasks.Phase(phase), done, total)
		}
		if done < total {
			return
		}
	}
}

// stop removes the bar.
func (b *bars) stop() {
	if b.meter != nil {
		b.meter.Stop()
	}
}

// summary prints how a job went.
func (j *job) summary(s tasks.Stats, counters map[string]int64, mapping, all time.Duration,
	died int) {
	var size int64
	for r := range j.reduces {
		if info, err := os.Stat(filepath.Join(j.out, mr.OutputFile(r))); err == nil {
			size += info.Size()
		}
	}
	read := int64(0)
	for _, f := range j.files {
		read += f.Size
	}
	fmt.Printf("%s: %d files, %s in %.2f s\n", j.app, len(j.files), formatBytes(read),
		all.Seconds())
	fmt.Printf("  map      %6d tasks  %.2f s\n", s.Total[tasks.Map], mapping.Seconds())
	fmt.Printf("  reduce   %6d tasks  %.2f s\n", s.Total[tasks.Reduce], (all - mapping).Seconds())
	fmt.Printf("  retries  %6d        %d failed, %d lost with their workers, "+
		"%d redone for lost output\n",
		s.Failed+s.Expired+s.Redone, s.Failed, s.Expired, s.Redone)
	fmt.Printf("  backups  %6d        %d finished first\n", s.Backups, s.BackupsWon)
	if s.Skipped > 0 {
		fmt.Printf("  skipped  %6d records\n", s.Skipped)
	}
	if died > 0 {
		fmt.Printf("  workers  %6d died and were replaced\n", died)
	}
	for _, name := range slices.Sorted(maps.Keys(counters)) {
		fmt.Printf("  counter  %s = %d\n", name, counters[name])
	}
	fmt.Printf("  output   %s in %s\n", formatBytes(size), filepath.Join(j.out, "mr-out-*"))
}

// formatBytes formats a number of bytes for people.
func formatBytes(n int64) string {
	switch {
	case n < 1000:
		return fmt.Sprintf("%d B", n)
	case n < 1000_000:
		return fmt.Sprintf("%.1f kB", float64(n)/1e3)
	case n < 1000_000_000:
		return fmt.Sprintf("%.1f MB", float64(n)/1e6)
	}
	return fmt.Sprintf("%.2f GB", float64(n)/1e9)
}
