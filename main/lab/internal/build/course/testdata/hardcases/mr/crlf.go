package mr

import "time"

// The test gives this file a byte order mark and CRLF.

var text = `two
lines` + `
`

var third = len(text)

func later() int { time.Sleep(1); return third - 8 }

func init() { third++ }

// It ends with a comment.
