package cli

import (
	"context"
	"flag"
	"fmt"

	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
)

// versionCmd prints lab's version, or where its sources are.
func versionCmd(f *flag.FlagSet) action {
	source := f.Bool("source", false, "print the folder with lab's sources and manual instead")
	return func(ctx context.Context, _ []string, out screen.Screen) error {
		if !*source {
			program.PrintVersion(out, "lab")
			return nil
		}
		root, err := home.Find(ctx)
		if err == nil {
			fmt.Fprintln(out, root)
		}
		return err
	}
}
