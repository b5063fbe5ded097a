//go:build !js

package play

import (
	"bufio"
	"fmt"
	"os"
)

// Listen reads one JSON command per line from standard input, and writes one line per reply. The
// replies go to the file named by the environment variable [ReplyFileEnv], or else to standard
// output. Anything that the labs print is redirected to standard error.
func (e *Engine) Listen() {
	replies := os.Stdout
	if name := os.Getenv(ReplyFileEnv); name != "" {
		file, err := os.Create(name)
		if err != nil {
			e.T.Fatal(err)
		}
		defer file.Close()
		replies = file
	}
	os.Stdout = os.Stderr

	if e.Prepare != nil {
		e.Prepare()
	}

	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 2*maxRequestBytes) // lets Serve reject an oversized request with a message
	for lines.Scan() {
		fmt.Fprintf(replies, "%s\n", e.Serve(lines.Bytes()))
	}
	if err := lines.Err(); err != nil {
		e.T.Fatal(err)
	}
}
