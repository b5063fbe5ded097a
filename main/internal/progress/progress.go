// Package progress shows the progress of a long run: on a terminal in a line that it redraws,
// and otherwise in a few plain lines on standard error.
package progress

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
)

const drawInterval = 100 * time.Millisecond // on a terminal

// In a file or a pipe, a line comes each time that the elapsed time has doubled, so that a log
// stays short. CI services stop a job that is silent for ten minutes.
const (
	firstLine   = 2 * time.Second
	mostSilence = 5 * time.Minute
)

// Meter shows a changing line of text below lines that stay. Until Stop, nothing else may write to
// the screen.
type Meter struct {
	s    screen.Screen
	text func(width int) string

	mu    sync.Mutex
	drawn bool // the last line on the screen is the meter's
	last  string

	stop chan struct{}
	done chan struct{}
}

// Timed is [Start] for a task whose end is not known. It shows the facts that are not empty, with
// the elapsed time after the first.
func Timed(s screen.Screen, facts func() []string) *Meter {
	start := time.Now()
	return Start(s, func(int) string {
		return Join(slices.Insert(facts(), 1, number.Clock(time.Since(start)))...)
	})
}

// StartTask is [Timed] for a task of which nothing is known but its name.
func StartTask(s screen.Screen, what string) *Meter {
	return Timed(s, func() []string { return []string{what} })
}

// Join returns a progress line with the facts that are not empty.
func Join(facts ...string) string {
	empty := func(fact string) bool { return fact == "" }
	return strings.Join(slices.DeleteFunc(slices.Clone(facts), empty), " · ")
}

// Start shows the result of text until Stop. It calls text with the available width, or 0 for no
// limit, one call at a time.
func Start(s screen.Screen, text func(width int) string) *Meter {
	m := &Meter{s: s, text: text, stop: make(chan struct{}), done: make(chan struct{})}
	if s.Live {
		m.draw()
	}
	go m.run()
	return m
}

func (m *Meter) run() {
	defer close(m.done)
	if !m.s.Live && m.s.Log == nil {
		return
	}
	for start := time.Now(); ; {
		pause := drawInterval
		if !m.s.Live {
			pause = min(max(firstLine, time.Since(start)), mostSilence)
		}
		select {
		case <-time.After(pause):
			m.draw()
		case <-m.stop:
			return
		}
	}
}

// Say prints lines that stay.
func (m *Meter) Say(format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.erase()
	fmt.Fprintln(m.s, strings.TrimRight(fmt.Sprintf(format, args...), "\n"))
	m.redraw()
}

// Stop stops the meter and erases its line.
func (m *Meter) Stop() {
	close(m.stop)
	<-m.done
	m.mu.Lock()
	defer m.mu.Unlock()
	m.erase()
}

func (m *Meter) draw() {
	m.mu.Lock()
	defer m.mu.Unlock()
	width := m.s.Width()
	if m.s.Live {
		width-- // the last column would wrap on some terminals
	}
	last := m.last
	m.last = screen.Truncate(m.text(width), width)
	if !m.s.Live {
		if m.last != last {
			fmt.Fprintln(m.s.Log, m.last)
		}
		return
	}
	m.erase()
	m.redraw()
}

// erase erases the meter's line. The caller holds m.mu.
func (m *Meter) erase() {
	if m.drawn {
		fmt.Fprint(m.s, "\r\x1b[K")
		m.drawn = false
	}
}

// redraw draws the meter's line again. The caller holds m.mu.
func (m *Meter) redraw() {
	if m.s.Live && m.last != "" {
		fmt.Fprint(m.s, m.last)
		m.drawn = true
	}
}

// Bar returns a bar of the given width, of which share is filled.
func Bar(width int, share float64) string {
	const eighths = " ▏▎▍▌▋▊▉"
	share = min(max(share, 0), 1)
	parts := int(share * float64(8*width))
	bar := strings.Repeat("█", parts/8)
	if parts%8 > 0 {
		bar += string([]rune(eighths)[parts%8])
	}
	return bar + strings.Repeat(" ", width-len([]rune(bar)))
}

// Estimate returns a bar with the percentage, and after a second the time that is probably left.
func Estimate(share float64, elapsed time.Duration) string {
	share = min(share, 1)
	text := fmt.Sprintf("%3.0f%% |%s|", 100*share, Bar(30, share))
	if share > 0 && elapsed >= time.Second {
		left := time.Duration(float64(elapsed) * (1 - share) / share)
		text += fmt.Sprintf(" %v left", left.Round(time.Second))
	}
	return text
}
