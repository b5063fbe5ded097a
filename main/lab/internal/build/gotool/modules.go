package gotool

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
)

// A Download is a module in the module cache.
type Download struct {
	Path, Version    string
	Info, GoMod, Zip string // the files that a proxy serves for it
	Dir              string
	Origin           struct{ Hash string } // its commit, if that is known
	Error            string
}

// Download puts modules, given as path@version, into the module cache. Without arguments, it
// takes those that the tool's module requires.
func (t Tool) Download(ctx context.Context, modules ...string) ([]Download, error) {
	out, failed := t.Output(ctx, append([]string{"mod", "download", "-json"}, modules...)...)
	var all []Download
	for dec := json.NewDecoder(strings.NewReader(out)); dec.More(); {
		var d Download
		if err := dec.Decode(&d); err != nil {
			return nil, errors.Join(failed, err)
		}
		if d.Error != "" {
			return nil, errors.New(strings.Join(strings.Fields(d.Error), " "))
		}
		all = append(all, d)
	}
	return all, failed
}
