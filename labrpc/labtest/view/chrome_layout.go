package view

import "time"

// A chromeSlice is the bar that represents an event on the timeline of Chrome's trace viewer.
type chromeSlice struct{ start, length time.Duration }

const (
	// nominalSliceLength is the length given to an instantaneous event, so that users can click on
	// it and arrows can attach to it.
	nominalSliceLength = time.Microsecond
	// minSliceOffset is the minimum time between the starts of two slices.
	minSliceOffset = 4 * time.Nanosecond
	// minSliceGap is the minimum space between two slices in a lane, which is the track of one
	// node or client. It absorbs rounding errors.
	minSliceGap = 2 * time.Nanosecond
)

// layOutChromeSlices computes the chromeSlice of each visible event, that is, each event from
// index d.First on. The result is indexed like d.Events.
//
// Slices on one track must not overlap (perfetto.dev/docs/faq), and an arrow attaches to the slice
// that encloses its timestamp. So simultaneous events are shifted slightly apart, and a slice is
// shortened if it would reach the next slice in its lane.
func (d *Diagram) layOutChromeSlices() []chromeSlice {
	layout := make([]chromeSlice, len(d.Events))
	lastInLane := map[int]*chromeSlice{}
	var earliestStart time.Duration
	for i := d.First; i < len(layout); i++ {
		start := max(d.Events[i].At, earliestStart)
		layout[i] = chromeSlice{start: start, length: nominalSliceLength}
		earliestStart = start + minSliceOffset

		if previous := lastInLane[d.Lane[i]]; previous != nil {
			previous.length = min(nominalSliceLength, start-previous.start-minSliceGap)
		}
		lastInLane[d.Lane[i]] = &layout[i]
	}
	return layout
}
