package main

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/program"
	"6.824/main/internal/screen"
)

func main() {
	if program.AnswerVersion(os.Stdout, "agreement", os.Args[1:]) {
		return
	}
	ctx := interrupt.Context()
	o, err := parse(os.Args[1:], os.Stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
		os.Exit(good)
	case err != nil:
		fmt.Fprintln(os.Stderr, "agreement:", err)
		os.Exit(badUse)
	}
	inVirtualTime(ctx, o, screen.Of(os.Stdout), screen.Of(os.Stderr))
}

// Exit statuses.
const (
	good = iota
	bad
	badUse
)
