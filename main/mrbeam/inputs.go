package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"

	"6.824/main/internal/mrinput"
	"6.824/mr"
)

// inputs lists the local files that [mrinput.Find] finds and the files that match the URLs in
// args, each once. Local files are opened once as a check.
func inputs(ctx context.Context, args []string, out string) ([]string, error) {
	files, err := mrinput.Find(ctx, slices.DeleteFunc(slices.Clone(args), remote), out, os.Stderr)
	if err == nil {
		_, err = mr.Stat(files) // so that an unreadable file is an error now, not in a worker
	}
	if err != nil {
		return nil, err
	}
	for _, arg := range args {
		if !remote(arg) {
			continue
		}
		found, err := match(ctx, arg)
		if err != nil {
			return nil, fmt.Errorf("input: %w", err)
		}
		files = append(files, found...)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no files in %v", args)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}

// match returns the files that match a pattern.
func match(ctx context.Context, pattern string) ([]string, error) {
	fs, err := filesystem.New(ctx, pattern)
	if err != nil {
		return nil, err
	}
	defer fs.Close()
	files, err := fs.List(ctx, pattern)
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("nothing matches %s", pattern)
	}
	return files, err
}
