package view

import (
	"slices"

	"6.824/labrpc/labtest/internal/wording"
)

// A pageBand is a [Band] with what the web page needs to describe and draw it.
type pageBand struct {
	Band

	// Many events can share one instant, so the page needs rows as well as times.
	FromRow int `json:"fromRow"` // first row during the band
	ToRow   int `json:"toRow"`   // first row after the band; the number of rows if there is none

	// The fault in ordinary words. See [wording.FaultText].
	Label string `json:"label,omitempty"`
	Start string `json:"start,omitempty"`
	End   string `json:"end,omitempty"`

	// The fields of the fault that determine which links it cuts. They are empty if the scenario
	// has described the fault in its own words.
	Kind      string     `json:"kind,omitempty"`
	Nodes     []string   `json:"nodes,omitempty"`
	Groups    [][]string `json:"groups,omitempty"`
	Senders   []string   `json:"senders,omitempty"`
	Receivers []string   `json:"receivers,omitempty"`
}

// pageBands converts d.Bands. eventOfRow holds, for each row of the page, an index into d.Events.
func (d *Diagram) pageBands(eventOfRow []int) []pageBand {
	bands := make([]pageBand, len(d.Bands))
	for i, band := range d.Bands {
		converted := &bands[i]
		converted.Band = band
		converted.FromRow, _ = slices.BinarySearch(eventOfRow, d.bandEvents[i].begin)
		converted.ToRow, _ = slices.BinarySearch(eventOfRow, d.bandEvents[i].end)
		if !band.Down {
			converted.describeFault()
		}
	}
	return bands
}

// faultEnding describes the end of a recorded fault. A fault in a scenario's own words has no
// sentence for its end, so those words are marked.
func faultEnding(notation string) string {
	ending := wording.RecordedFault(notation).End.String()
	_, isKnown := wording.ParseFault(notation)
	if !isKnown {
		return "over: " + ending
	}
	return ending
}

// describeFault sets the fields that follow from b.Text, the fault as the trace has recorded it.
func (b *pageBand) describeFault() {
	text := wording.RecordedFault(b.Text)
	b.Label = text.Label.String()
	b.Start = text.Start.String()
	b.End = faultEnding(b.Text)

	f, ok := wording.ParseFault(b.Text)
	if !ok {
		return
	}
	b.Kind = f.Kind
	b.Nodes = f.Nodes
	b.Groups = f.Groups
	b.Senders = f.From
	b.Receivers = f.To
}
