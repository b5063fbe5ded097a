package tour

import (
	"bytes"
	"fmt"
	"html"
	"strings"
)

// Draw draws the pictures in a transcript, one beside the other: the logs, the states or the trees
// of blocks that its commands print. The result is an SVG file.
func Draw(transcript string) ([]byte, error) {
	var panels []panel
	for _, s := range outputs(transcript) {
		switch s.command {
		case "logs":
			panels = append(panels, logs(s.lines))
		case "tree":
			panels = append(panels, tree(s.lines))
		}
	}
	if p, ok := states(transcript); ok {
		panels = []panel{p} // it has all of the run
	}
	if len(panels) == 0 {
		return nil, fmt.Errorf("the transcript has no logs, states or tree")
	}
	return arrange(panels), nil
}

// output is what a command of a transcript has printed.
type output struct {
	command string
	lines   []string
}

// outputs returns the commands of a transcript with their output.
func outputs(transcript string) (all []output) {
	printing := false
	for line := range strings.Lines(transcript) {
		line = strings.TrimRight(line, "\n")
		command, ok := strings.CutPrefix(line, "> ")
		switch {
		case ok:
			all = append(all, output{command: command})
			printing = true
		case line == "" || strings.HasPrefix(line, "#"):
			printing = false
		case printing:
			all[len(all)-1].lines = append(all[len(all)-1].lines, line)
		}
	}
	return all
}

// panel is a picture of one moment.
type panel struct {
	width, height int
	shapes        string
}

const (
	pictureWidth = 720
	gap          = 28 // between panels
)

// arrange puts numbered panels into rows.
func arrange(panels []panel) []byte {
	var body bytes.Buffer
	x := 0
	y := 0
	tallest := 0
	for i, p := range panels {
		if x > 0 && x+p.width > pictureWidth {
			x = 0
			y = y + tallest + gap
			tallest = 0
		}
		fmt.Fprintf(&body, `<g transform="translate(%d %d)">`, x, y)
		if len(panels) > 1 {
			fmt.Fprintf(&body, `<text class="n" x="0" y="12">%d</text>`, i+1)
		}
		fmt.Fprintf(&body, "%s</g>\n", p.shapes)
		x += p.width + gap
		tallest = max(tallest, p.height)
	}
	return fmt.Appendf(nil,
		`<svg xmlns="http://www.w3.org/2000/svg" viewBox="-4 -4 %d %d" role="img">
<style>
svg { --fore: #1c2024; --faint: #56606b; --box: #eef1f5; --line: #8793a0; --good: #17632f }
@media (prefers-color-scheme: dark) {
  svg { --fore: #e4e8ec; --faint: #a3adb8; --box: #262c34; --line: #66717d; --good: #7dd69a }
}
text { font: 13px ui-monospace, monospace; fill: var(--fore) }
.n, .small { font-size: 11px; fill: var(--faint) } .m { text-anchor: middle }
.good { fill: var(--good); font-weight: bold } `+
			`.off { fill: var(--faint); text-decoration: line-through }
.box { fill: var(--box); stroke: var(--line) } .kept { stroke: var(--fore); stroke-width: 2 }
.line { stroke: var(--line); fill: none }
</style>
%s</svg>
`, pictureWidth+8, y+tallest+8, body.String())
}

// sketch collects the shapes of a panel.
type sketch struct{ strings.Builder }

func (s *sketch) text(x, y int, class, text string) {
	fmt.Fprintf(s, `<text class="%s" x="%d" y="%d">%s</text>`, class, x, y,
		html.EscapeString(text))
}

// box draws a box with a text in its middle.
func (s *sketch) box(x, y, w, h int, class, text string) {
	fmt.Fprintf(s, `<rect class="box %s" x="%d" y="%d" width="%d" height="%d" rx="3"/>`,
		class, x, y, w, h)
	class = "m"
	if len([]rune(text))*8 > w {
		class = "m small"
	}
	s.text(x+w/2, y+h/2+5, class, text)
}

func (s *sketch) line(x1, y1, x2, y2 int) {
	fmt.Fprintf(s, `<path class="line" d="M%d %dL%d %d"/>`, x1, y1, x2, y2)
}
