//go:build !unix

package tcp

import "math"

func maxOpenFiles() int { return math.MaxInt32 }
