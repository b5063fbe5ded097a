//go:build !js

package play

import (
	"bufio"
	"fmt"
	"os"
)

// Listen answers each line of standard input with a line. What the labs print goes to standard
// error. The answers go to standard output, or to the file that the variable [Replies] names.
func (e *Engine) Listen() {
	out := os.Stdout
	if name := os.Getenv(Replies); name != "" {
		var err error
		if out, err = os.Create(name); err != nil {
			e.T.Fatal(err)
		}
		defer out.Close()
	}
	os.Stdout = os.Stderr
	if e.Prepare != nil {
		e.Prepare()
	}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 16*MostBytes)
	for lines.Scan() {
		fmt.Fprintf(out, "%s\n", e.Serve(lines.Bytes()))
	}
	if err := lines.Err(); err != nil {
		e.T.Fatal(err)
	}
}
