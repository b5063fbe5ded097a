package tour

import "strings"

// A chainBlock is one block in the picture of a forked blockchain.
type chainBlock struct {
	name     string
	miners   string      // the nodes whose chain ends at this block, such as "A, B"
	parent   *chainBlock // nil for the genesis block
	hasChild bool
	depth    int // distance from the genesis block, which is the column in the picture
	row      int // row in the picture
}

// drawTree draws a blockchain with its forks from left to right. The tip of a chain has a bold
// border, and below it are the names of the nodes that mine on it.
//
// lines is the output of the command "tree":
//
//	genesis
//	└─ 1-A
//	   ├─ 2-A   ← the tip of A, C
//	   └─ 2-B   ← the tip of B
func drawTree(lines []string) panel {
	const ( // dimensions in pixels
		topMargin      = 20
		rowHeight      = 44
		columnWidth    = 68
		boxWidth       = 54
		boxHeight      = 22
		minersBaseline = 35
	)
	topLeft := func(b *chainBlock) (x, y int) {
		return b.depth * columnWidth, topMargin + b.row*rowHeight
	}

	var picture canvas
	width := boxWidth
	height := topMargin + rowHeight
	for _, block := range parseTree(lines) {
		x, y := topLeft(block)
		if block.parent != nil {
			parentX, parentY := topLeft(block.parent)
			picture.drawLine(x, y+boxHeight/2, parentX+boxWidth, parentY+boxHeight/2)
		}

		isTip := block.miners != ""
		picture.drawBox(box{
			x: x, y: y, width: boxWidth, height: boxHeight,
			label: block.name, hasBoldBorder: isTip,
		})
		if isTip {
			miners := strings.ReplaceAll(block.miners, ", ", " ")
			picture.drawText(x+boxWidth/2, y+minersBaseline, centeredGreenText, miners)
		}
		width = max(width, x+boxWidth)
		height = max(height, y+rowHeight)
	}
	return panel{width: width, height: height, shapes: picture.String()}
}

// parseTree parses the input of [drawTree] and assigns a row to each block. The first child of a
// block stays in its parent's row, and each further child starts a new row.
func parseTree(lines []string) []*chainBlock {
	const indentPerLevel = 3
	var blocks []*chainBlock
	var ancestors []*chainBlock // ancestors[d] is the latest block at depth d
	lastRow := 0
	for _, line := range lines {
		indentedName, miners, _ := strings.Cut(line, "   ← the tip of ")
		name := strings.TrimLeft(indentedName, " │├└─")
		indent := len([]rune(indentedName)) - len([]rune(name))
		block := &chainBlock{name: name, miners: miners, depth: indent / indentPerLevel}

		if block.depth > 0 {
			block.parent = ancestors[block.depth-1]
			block.row = block.parent.row
			if block.parent.hasChild {
				lastRow++
				block.row = lastRow
			}
			block.parent.hasChild = true
		}
		ancestors = append(ancestors[:block.depth], block)
		blocks = append(blocks, block)
	}
	return blocks
}
