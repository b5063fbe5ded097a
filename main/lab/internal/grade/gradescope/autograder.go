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
	setupScript []byte
	//go:embed run_autograder
	runScript []byte
)

// MinTimeout is the shortest useful [Autograder.Timeout]. The autograder's scripts reserve one
// minute of the timeout, and leave the rest for the tests.
const MinTimeout = 90 * time.Second

// An Autograder describes the zip file that a teacher uploads to Gradescope to grade one lab.
type Autograder struct {
	Lab        string
	Flags      []string      // additional flags for "lab grade"
	Secret     string        // secret from which the seeds are derived, or ""
	SchemeYAML []byte        // grading scheme, in the format of the flag -parts
	Timeout    time.Duration // the assignment's time limit in Gradescope
	Program    []byte        // Linux build of the lab command, with this library embedded
	GoVersion  string        // Go version to install, as printed by "go env GOVERSION"
}

// goRelease matches the name of a downloadable Go release, such as go1.26.2 or go1.27rc1.
var goRelease = regexp.MustCompile(`^go\d+\.\d+(\.|rc)\d+`)

// A zipMember is a file in the autograder's zip file.
type zipMember struct {
	name string
	mode fs.FileMode
	data []byte
}

// Write writes the autograder to w as a zip file.
func (a Autograder) Write(w io.Writer) error {
	version := goRelease.FindString(a.GoVersion)
	if version == "" {
		return fmt.Errorf("%q is no release of Go that Gradescope could install", a.GoVersion)
	}
	settings := fmt.Appendf(nil, "lab=%s\nflags=(%s)\ntimeout=%.0f\ngo_version=%s\n",
		shell.Quote(a.Lab), shell.Join(a.Flags...), a.Timeout.Seconds(), version)

	// Gradescope shows these results if the lab command exits without writing its own.
	var fallback bytes.Buffer
	if err := ungradedResults(autograderFailed, nil).Write(&fallback); err != nil {
		return err
	}

	return writeZip(w, []zipMember{
		{name: "setup.sh", mode: 0o755, data: withUnixNewlines(setupScript)},
		{name: "run_autograder", mode: 0o755, data: withUnixNewlines(runScript)},
		{name: "settings.sh", mode: 0o644, data: settings},
		{name: "secret.txt", mode: 0o600, data: []byte(a.Secret)},
		{name: "parts.yaml", mode: 0o644, data: a.SchemeYAML},
		{name: "not-graded.json", mode: 0o644, data: fallback.Bytes()},
		{name: "lab", mode: 0o755, data: a.Program},
	})
}

// withUnixNewlines removes the carriage returns that a Git checkout on Windows may have added.
func withUnixNewlines(script []byte) []byte {
	return bytes.ReplaceAll(script, []byte("\r"), nil)
}

// writeZip writes a compressed zip file with the given members.
func writeZip(w io.Writer, members []zipMember) error {
	archive := zip.NewWriter(w)
	for _, member := range members {
		header := &zip.FileHeader{Name: member.name, Method: zip.Deflate, Modified: time.Now()}
		header.SetMode(member.mode)
		content, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := content.Write(member.data); err != nil {
			return err
		}
	}
	return archive.Close()
}
