package gotool

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
)

// A Download describes a module in the module cache. The fields come from the output of
// "go mod download -json".
type Download struct {
	Path    string
	Version string
	Info    string                // path of the cached .info file
	GoMod   string                // path of the cached .mod file
	Zip     string                // path of the cached .zip file
	Dir     string                // directory of the extracted sources
	Origin  struct{ Hash string } // the commit, if it is known
	Error   string                // why the download failed, or ""
}

// Download downloads modules, each given as path@version, into the module cache. Without
// arguments, it downloads the requirements of the module in the tool's working directory.
func (t Tool) Download(ctx context.Context, modules ...string) ([]Download, error) {
	// Decode the output even if the command fails, because it contains the most specific error.
	args := append([]string{"mod", "download", "-json"}, modules...)
	output, runErr := t.Output(ctx, args...)

	var downloads []Download
	decoder := json.NewDecoder(strings.NewReader(output))
	for decoder.More() {
		var download Download
		if err := decoder.Decode(&download); err != nil {
			return nil, errors.Join(runErr, err)
		}
		if download.Error != "" {
			oneLine := strings.Join(strings.Fields(download.Error), " ")
			return nil, errors.New(oneLine)
		}
		downloads = append(downloads, download)
	}
	return downloads, runErr
}
