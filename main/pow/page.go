package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"image"
	"slices"
	"strings"
	"time"

	"6.824/main/internal/htmlpage"
)

//go:embed page.html
var treeHTML string

var treeTemplate = htmlpage.Must(treeHTML, nil)

// drawnBlock is a block in page.html.
type drawnBlock struct {
	image.Point
	Parent         image.Point
	Hue            int // of its miner
	Class, Tooltip string
}

// page draws the block tree as a self-contained HTML page: time runs to the right, the best chain
// is a straight line with the stale branches below it, and each miner has a colour.
func (t *blockTree) page(c simulation, s summary) ([]byte, error) {
	const dx, dy, left, top = 26, 24, 30, 40
	lanes := t.lanes()
	at := func(f *minedBlock) image.Point { return image.Pt(left+dx*f.height, top+dy*f.lane) }
	var blocks []drawnBlock
	for _, f := range t.order {
		class := "stale"
		if f.main {
			class = "main"
		}
		blocks = append(blocks, drawnBlock{at(f), at(f.parent), f.miner * 137 % 360, class,
			fmt.Sprintf("%s\nheight %d, %s, at %v", f.hash, f.height, nodeName(f.miner),
				f.at.Round(time.Millisecond))})
	}
	var text strings.Builder
	s.print(&text, 0)
	var page bytes.Buffer
	err := treeTemplate.Execute(&page, map[string]any{
		"Nodes": c.nodes, "Seed": c.seed, "Attack": attackNote(c), "Summary": text.String(),
		"Width": 2*left + dx*(t.best.height+2), "Height": 2*top + dy*(lanes+1),
		"Genesis": at(t.genesis), "Blocks": blocks,
	})
	return page.Bytes(), err
}

func attackNote(c simulation) string {
	if c.attack == "selfish" {
		return fmt.Sprintf(", %s mines selfishly with %.0f %% of the power", nodeName(0),
			100*c.shares[0])
	}
	return ""
}

// lanes assigns a lane, a row of the picture, to each block: 0 to the best chain, and to each
// branch the first lane that is free at its height. It returns the largest lane number.
func (t *blockTree) lanes() (most int) {
	// until has, for each lane from 1 on, the height up to which the lane is taken.
	until := []int{}
	longest := map[*minedBlock]*minedBlock{}     // by block: its highest descendant
	for _, f := range slices.Backward(t.order) { // children come after their parents
		end := f
		if longest[f] != nil {
			end = longest[f]
		}
		if g := longest[f.parent]; g == nil || end.height > g.height {
			longest[f.parent] = end
		}
	}
	for _, f := range t.order {
		if f.main {
			f.lane = 0
			continue
		}
		end := f
		if longest[f] != nil {
			end = longest[f]
		}
		if f.parent != nil && !f.parent.main && longest[f.parent] == end {
			f.lane = f.parent.lane // the branch goes on
			continue
		}
		lane := -1
		for i := range until {
			if until[i] < f.height-1 {
				lane = i
				break
			}
		}
		if lane < 0 {
			until = append(until, 0)
			lane = len(until) - 1
		}
		until[lane] = end.height
		f.lane = lane + 1
		most = max(most, f.lane)
	}
	return most
}
