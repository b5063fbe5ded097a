package gradescope

import (
	"archive/zip"
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"time"

	"6.824/labrpc/labtest/shell"
)

var (
	//go:embed setup.sh
	setup []byte
	//go:embed run_autograder
	run []byte
)

// MinTimeout leaves some time for tests, since the scripts keep a minute in reserve.
const MinTimeout = 90 * time.Second

// An Autograder grades one lab.
type Autograder struct {
	Lab     string
	Flags   []string      // of lab grade
	Parts   []byte        // the file for -parts
	Timeout time.Duration // of the assignment
	Program []byte        // a lab for Linux that carries its sources
	Go      string        // the version to install, as go env GOVERSION prints it
}

var goRelease = regexp.MustCompile(`^go\d+\.\d+(\.|rc)\d+`)

// Write writes the zip file.
func (a Autograder) Write(w io.Writer) error {
	version := goRelease.FindString(a.Go)
	if version == "" {
		return fmt.Errorf("%q is no release of Go that Gradescope could install", a.Go)
	}
	settings := fmt.Appendf(nil, "lab=%s\nflags=(%s)\ntimeout=%.0f\ngo_version=%s\n",
		shell.Quote(a.Lab), shell.Join(a.Flags...), a.Timeout.Seconds(), version)
	var fallback bytes.Buffer
	if err := notGraded(ourFault, nil).Write(&fallback); err != nil {
		return err
	}
	unix := func(script []byte) []byte { // a checkout on Windows may have CRLF
		return bytes.ReplaceAll(script, []byte("\r"), nil)
	}
	archive := zip.NewWriter(w)
	for _, f := range []struct {
		name string
		mode fs.FileMode
		data []byte
	}{
		{"setup.sh", 0o755, unix(setup)}, {"run_autograder", 0o755, unix(run)},
		{"settings.sh", 0o644, settings}, {"parts.yaml", 0o644, a.Parts},
		{"not-graded.json", 0o644, fallback.Bytes()}, {"lab", 0o755, a.Program},
	} {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: time.Now()}
		header.SetMode(f.mode)
		member, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := member.Write(f.data); err != nil {
			return err
		}
	}
	return archive.Close()
}
