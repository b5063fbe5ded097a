package tour

import (
	"fmt"
	"html"
	"strings"
)

// Dimensions in pixels.
const (
	pictureWidth  = 720
	pictureMargin = 4
	panelGap      = 28 // space between adjacent panels
	charWidth     = 8  // approximate width of a character in the normal font
	baselineShift = 5  // distance from the vertical center of a text to its baseline
)

// CSS classes for text, as defined in svgStyle.
const (
	normalText        = ""
	smallText         = "small"
	greenText         = "good"
	crossedOutText    = "off"
	centeredText      = "m"
	centeredSmallText = centeredText + " " + smallText
	centeredGreenText = centeredText + " " + greenText
)

const svgStyle = `<style>
svg { --fore: #1c2024; --faint: #56606b; --box: #eef1f5; --line: #8793a0; --good: #17632f }
@media (prefers-color-scheme: dark) {
  svg { --fore: #e4e8ec; --faint: #a3adb8; --box: #262c34; --line: #66717d; --good: #7dd69a }
}
text { font: 13px ui-monospace, monospace; fill: var(--fore) }
.n, .small { font-size: 11px; fill: var(--faint) } .m { text-anchor: middle }
.good { fill: var(--good); font-weight: bold } ` +
	`.off { fill: var(--faint); text-decoration: line-through }
.box { fill: var(--box); stroke: var(--line) } .kept { stroke: var(--fore); stroke-width: 2 }
.line { stroke: var(--line); fill: none }
</style>
`

// A panel is a rectangular part of a picture.
type panel struct {
	width, height int
	shapes        string // SVG elements, positioned relative to the panel's top left corner
}

// renderSVG returns an SVG file that shows the panels from left to right, wrapped into rows. If
// there are several panels, they are numbered.
func renderSVG(panels []panel) []byte {
	var body strings.Builder
	var x, y, rowHeight int
	for i, panel := range panels {
		if x > 0 && x+panel.width > pictureWidth {
			x = 0
			y += rowHeight + panelGap
			rowHeight = 0
		}
		fmt.Fprintf(&body, `<g transform="translate(%d %d)">`, x, y)
		if len(panels) > 1 {
			fmt.Fprintf(&body, `<text class="n" x="0" y="12">%d</text>`, i+1)
		}
		body.WriteString(panel.shapes + "</g>\n")
		x += panel.width + panelGap
		rowHeight = max(rowHeight, panel.height)
	}

	startTag := fmt.Sprintf(
		`<svg xmlns="http://www.w3.org/2000/svg" viewBox="%d %d %d %d" role="img">`,
		-pictureMargin, -pictureMargin, pictureWidth+2*pictureMargin, y+rowHeight+2*pictureMargin)
	return []byte(startTag + "\n" + svgStyle + body.String() + "</svg>\n")
}

// A canvas accumulates the SVG elements of a panel.
type canvas struct{ strings.Builder }

// A box is a rectangle with a centered label.
type box struct {
	x, y, width, height int
	label               string
	hasBoldBorder       bool
}

// drawText draws text with its baseline at y.
func (c *canvas) drawText(x, y int, class, text string) {
	fmt.Fprintf(c, `<text class="%s" x="%d" y="%d">%s</text>`, class, x, y, html.EscapeString(text))
}

// drawBox draws b. It uses the small font if the label would not fit otherwise.
func (c *canvas) drawBox(b box) {
	borderClass := ""
	if b.hasBoldBorder {
		borderClass = "kept"
	}
	fmt.Fprintf(c, `<rect class="box %s" x="%d" y="%d" width="%d" height="%d" rx="3"/>`,
		borderClass, b.x, b.y, b.width, b.height)

	labelClass := centeredText
	if len([]rune(b.label))*charWidth > b.width {
		labelClass = centeredSmallText
	}
	c.drawText(b.x+b.width/2, b.y+b.height/2+baselineShift, labelClass, b.label)
}

func (c *canvas) drawLine(x1, y1, x2, y2 int) {
	fmt.Fprintf(c, `<path class="line" d="M%d %dL%d %d"/>`, x1, y1, x2, y2)
}
