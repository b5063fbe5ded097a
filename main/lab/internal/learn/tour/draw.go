package tour

import (
	"errors"
	"strings"
)

// Draw returns an SVG picture of a transcript, which is a script of commands with their output:
//
//	# A comment.
//	> logs
//	    1  2
//	S1  1  2|  leader, term 2
//
// Three commands are drawn: "states" prints the successive states of each replica, "logs" prints
// Raft logs, and "tree" prints a forked blockchain. If the transcript uses "states", the picture
// is a single panel that covers the whole run. Otherwise it has one panel for each "logs" or
// "tree" command.
func Draw(transcript string) ([]byte, error) {
	commands := parseTranscript(transcript)
	if states, ok := drawStates(commands); ok {
		return renderSVG([]panel{states}), nil
	}

	var panels []panel
	for _, command := range commands {
		switch command.input {
		case "logs":
			panels = append(panels, drawLogs(command.output))
		case "tree":
			panels = append(panels, drawTree(command.output))
		}
	}
	if len(panels) == 0 {
		return nil, errors.New("the transcript has no logs, states or tree")
	}
	return renderSVG(panels), nil
}

// A transcriptCommand is one command of a transcript.
type transcriptCommand struct {
	input  string   // the text after the prompt "> "
	output []string // the lines that the command printed
}

// parseTranscript splits a transcript into commands. A blank line or a comment ends the output of
// a command.
func parseTranscript(transcript string) []transcriptCommand {
	var commands []transcriptCommand
	inOutput := false
	for line := range strings.SplitSeq(transcript, "\n") {
		input, isCommand := strings.CutPrefix(line, "> ")
		switch {
		case isCommand:
			commands = append(commands, transcriptCommand{input: input})
			inOutput = true
		case line == "" || strings.HasPrefix(line, "#"):
			inOutput = false
		case inOutput:
			last := &commands[len(commands)-1]
			last.output = append(last.output, line)
		}
	}
	return commands
}

// cutServerName splits a line of output into its leading server name, such as "S1", and the rest.
func cutServerName(line string) (server, rest string) {
	const nameLength = len("S1")
	return line[:nameLength], line[nameLength:]
}
