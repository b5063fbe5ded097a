package curve

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
)

// PageName is the name of the page in the directory that the user has chosen for pages.
const PageName = "sweep.html"

// Save writes the file csvPath, and the page in pageDir. It leaves out one whose path is "", and
// returns the path of the page.
func (s Sweep) Save(csvPath, pageDir string) (page string, err error) {
	if csvPath != "" {
		if err := save(csvPath, s.WriteCSV); err != nil {
			return "", err
		}
	}
	if pageDir == "" {
		return "", nil
	}
	page = filepath.Join(pageDir, PageName)
	return page, save(page, s.WritePage)
}

func save(path string, write func(io.Writer) error) error {
	var contents bytes.Buffer
	if err := write(&contents); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, contents.Bytes(), 0o644)
}
