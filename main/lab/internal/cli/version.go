package cli

import (
	"context"
	"flag"
	"fmt"

	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
)

// defineVersion defines "lab version", which prints lab's version, or the location of its sources.
func defineVersion(flags *flag.FlagSet) action {
	printSourceDir := flags.Bool("source", false,
		"print the folder with lab's sources and manual instead")

	return func(ctx context.Context, _ []string, out screen.Screen) error {
		if !*printSourceDir {
			program.PrintVersion(out, "lab")
			return nil
		}

		root, err := home.Find(ctx)
		if err != nil {
			return err
		}
		fmt.Fprintln(out, root)
		return nil
	}
}
