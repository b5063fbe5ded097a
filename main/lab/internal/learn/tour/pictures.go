package tour

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// logs draws the logs of a cluster like the paper's Figures 7 and 8: a row per server, a cell per
// entry with its term. A frame marks what the server knows to be committed.
func logs(lines []string) panel {
	const cell, row, names = 21, 24, 30
	var s sketch
	width := 0
	for i, line := range lines[1:] {
		server := line[:2]
		rest := []rune(line[2:])
		y := 18 + i*row
		class := ""
		switch {
		case strings.Contains(line, "leader"):
			class = "good"
		case strings.Contains(line, "down"):
			class = "off"
		}
		s.text(0, y+15, class, server)
		var terms []string
		committed := 0
		for at := 0; at+3 <= len(rest); at += 3 { // the terms have three columns each
			term := strings.TrimSpace(string(rest[at : at+3]))
			if _, err := strconv.Atoi(term); err != nil && term != "·" {
				break
			}
			terms = append(terms, term)
			if at+3 < len(rest) && rest[at+3] == '|' {
				committed = len(terms)
			}
		}
		for k, term := range terms {
			kept := map[bool]string{true: "kept"}[k < committed]
			s.box(names+k*cell, y, cell-2, cell-2, kept, term)
		}
		width = max(width, names+len(terms)*cell)
	}
	return panel{max(width, 78), 18 + len(lines[1:])*row, s.String()}
}

// treeBlock is a node of a tree of blocks.
type treeBlock struct {
	name, tips string
	depth, row int
	parent     int
}

// tree draws a tree of blocks from left to right. Below a tip are the nodes that build on it.
func tree(lines []string) panel {
	const wide, row, step = 54, 44, 68
	var blocks []treeBlock
	var branch []int // the last block at each depth
	rows := 0
	for _, line := range lines {
		name, tips, _ := strings.Cut(line, "   ← the tip of ")
		bare := strings.TrimLeft(name, " │├└─")
		b := treeBlock{name: bare, tips: tips, parent: -1,
			depth: (len([]rune(name)) - len([]rune(bare))) / 3}
		branch = branch[:b.depth]
		if b.depth > 0 {
			b.parent = branch[b.depth-1]
			b.row = blocks[b.parent].row
			sibling := func(o treeBlock) bool { return o.parent == b.parent }
			if slices.ContainsFunc(blocks, sibling) {
				rows++
				b.row = rows
			}
		}
		branch = append(branch, len(blocks))
		blocks = append(blocks, b)
	}
	var s sketch
	deepest := 0
	for _, b := range blocks {
		x := b.depth * step
		y := 20 + b.row*row
		if b.parent >= 0 {
			s.line(x, y+11, (b.depth-1)*step+wide, 20+blocks[b.parent].row*row+11)
		}
		s.box(x, y, wide, 22, map[bool]string{true: "kept"}[b.tips != ""], b.name)
		if b.tips != "" {
			s.text(x+wide/2, y+35, "m good", strings.ReplaceAll(b.tips, ", ", " "))
		}
		deepest = max(deepest, b.depth)
	}
	return panel{deepest*step + wide, 20 + (rows+1)*row, s.String()}
}

var written = regexp.MustCompile(`(\d+)@\d+ ([-+*]\d+)`)

// states draws the states that the replicas of a service go through: the same, after the same
// commands. It reports whether the transcript has any.
func states(transcript string) (panel, bool) {
	var last []string
	commands := map[int]string{} // by index
	for _, o := range outputs(transcript) {
		if o.command == "states" {
			last = o.lines
		}
		for _, line := range o.lines {
			for _, m := range written.FindAllStringSubmatch(line, -1) {
				index, _ := strconv.Atoi(m[1])
				commands[index] = m[2]
			}
		}
	}
	if len(last) == 0 {
		return panel{}, false
	}
	const wide, high, row, names = 52, 26, 44, 30
	step := (pictureWidth - names - wide) / max(1, len(commands))
	var s sketch
	s.text(0, 14, "small", "log")
	for i := range len(commands) {
		s.text(names+i*step+(wide+step)/2, 14, "m", strings.NewReplacer("*", "×", "-", "−").
			Replace(commands[i+1]))
	}
	for i, line := range last {
		y := 28 + i*row
		s.text(0, y+18, "", line[:2])
		states := strings.Split(strings.TrimSpace(line[2:]), " → ")
		first, rest := states[0], states[1:]
		skipped := strings.HasSuffix(first, " …")
		at := len(commands) + 1 - len(rest)
		x := names
		s.box(x, y, wide, high, "", strings.TrimSuffix(first, " …"))
		for k, state := range rest {
			to := names + (at+k)*step
			s.line(x+wide, y+high/2, to, y+high/2)
			if k == 0 && skipped {
				s.text((x+wide+to)/2, y+high/2-5, "m small", "a snapshot of "+state)
			}
			s.box(to, y, wide, high, map[bool]string{true: "kept"}[k == len(rest)-1], state)
			x = to
		}
	}
	return panel{pictureWidth, 28 + len(last)*row, s.String()}, true
}
