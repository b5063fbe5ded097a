package tour

import (
	"regexp"
	"strconv"
	"strings"
)

// Dimensions of the picture of replica states, in pixels.
const (
	statesHeaderHeight   = 28
	statesHeaderBaseline = 14
	replicaRowHeight     = 44
	replicaNameWidth     = 30
	stateWidth           = 52
	stateHeight          = 26
)

// drawStates illustrates that replicas of a state machine pass through the same states. The state
// is a number, and each log entry is an arithmetic operation. The picture has the log as its
// header, and one row for each line that the transcript's last "states" command printed:
//
//	S1  0 → 5 → 10 → 7
//	S2  0 … → 10 → 7
//
// Here S2 skipped a state by installing a snapshot. drawStates reports false if the transcript has
// no such output.
func drawStates(commands []transcriptCommand) (panel, bool) {
	var replicas []string
	for _, command := range commands {
		if command.input == "states" {
			replicas = command.output
		}
	}
	if len(replicas) == 0 {
		return panel{}, false
	}

	operations := findOperations(commands)
	columnWidth := (pictureWidth - replicaNameWidth - stateWidth) / max(1, len(operations))

	var picture canvas
	picture.drawText(0, statesHeaderBaseline, smallText, "log")
	mathSymbols := strings.NewReplacer("*", "×", "-", "−")
	for i := range len(operations) {
		x := replicaNameWidth + i*columnWidth + (stateWidth+columnWidth)/2 // between two states
		label := mathSymbols.Replace(operations[i+1])                      // log indexes start at 1
		picture.drawText(x, statesHeaderBaseline, centeredText, label)
	}

	y := statesHeaderHeight
	for _, line := range replicas {
		drawReplica(&picture, line, y, columnWidth, len(operations))
		y += replicaRowHeight
	}
	return panel{width: pictureWidth, height: y, shapes: picture.String()}, true
}

// logEntryPattern matches "INDEX@TERM OPERATION", as in "S1 writes 1@1 +5, 2@1 *2".
var logEntryPattern = regexp.MustCompile(`(\d+)@\d+ ([-+*]\d+)`)

// findOperations returns the operation that was last written at each log index.
func findOperations(commands []transcriptCommand) map[int]string {
	operations := map[int]string{}
	for _, command := range commands {
		for _, line := range command.output {
			for _, match := range logEntryPattern.FindAllStringSubmatch(line, -1) {
				index, _ := strconv.Atoi(match[1]) // the pattern admits only digits
				operations[index] = match[2]
			}
		}
	}
	return operations
}

// drawReplica draws the states in one line of output as a row of boxes whose top is at y. The
// initial state is in column 0. The later states are aligned so that they end in lastColumn.
func drawReplica(picture *canvas, line string, y, columnWidth, lastColumn int) {
	server, history := cutServerName(line)
	states := strings.Split(strings.TrimSpace(history), " → ")
	initial, usedSnapshot := strings.CutSuffix(states[0], " …")
	laterStates := states[1:]

	centerY := y + stateHeight/2
	picture.drawText(0, centerY+baselineShift, normalText, server)
	current := box{
		x: replicaNameWidth, y: y, width: stateWidth, height: stateHeight, label: initial,
	}
	picture.drawBox(current)

	firstColumn := lastColumn + 1 - len(laterStates)
	for i, state := range laterStates {
		previousRight := current.x + stateWidth
		current.x = replicaNameWidth + (firstColumn+i)*columnWidth
		current.label = state
		current.hasBoldBorder = i == len(laterStates)-1

		picture.drawLine(previousRight, centerY, current.x, centerY)
		if i == 0 && usedSnapshot {
			picture.drawText((previousRight+current.x)/2, centerY-baselineShift,
				centeredSmallText, "a snapshot of "+state)
		}
		picture.drawBox(current)
	}
}
