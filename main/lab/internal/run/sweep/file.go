package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"

	"6.824/labgob/wal/inuse"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A File is a result file that is open for writing. Until it is complete, its name on disk is Path
// followed by [UnfinishedSuffix], and a lock keeps other processes from writing it.
type File struct {
	Results
	file *os.File // nil if the file was already complete when it was opened
}

// ErrBusy means that another process is running the same [Share] of the same run.
var ErrBusy = errors.New("another process is writing it")

// Open creates the result file of a share, or resumes the file left by an earlier process. Any
// finished batches are then in its Results. Open never overwrites the results of a different run.
func Open(path string, header Header) (*File, error) {
	header.Version = fileVersion
	if err := CheckWritable(path); err != nil {
		return nil, err
	}
	if existing, err := Read(path); err == nil {
		if err := existing.checkResumable(header); err != nil {
			return nil, err
		}
		if existing.Complete {
			return &File{Results: *existing}, nil
		}
	}

	file, err := os.OpenFile(path+UnfinishedSuffix, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	f := &File{file: file}
	if err := f.prepare(header); err != nil {
		file.Close()
		// Another process may have completed the same share in the meantime.
		finished, readErr := Read(path)
		if readErr == nil && finished.Complete && finished.checkResumable(header) == nil {
			return &File{Results: *finished}, nil
		}
		return nil, err
	}
	f.Path = path
	return f, nil
}

// prepare locks the unfinished file and loads its results. If the file cannot be parsed, prepare
// empties it and writes header.
func (f *File) prepare(header Header) error {
	if err := f.acquireLock(header); err != nil {
		return err
	}
	existing, err := Read(f.file.Name())
	if err != nil { // The file is new, or its header is truncated.
		f.Header = header
		f.Batches = make([][]runner.BatchResult, len(header.Scenarios))
		if err := f.truncate(0); err != nil {
			return err
		}
		return f.appendLine(header)
	}

	if err := existing.checkResumable(header); err != nil {
		return err
	}
	f.Results = *existing
	f.Complete = false // Even with an end marker, the file still has to get its final name.
	return f.normalize()
}

// acquireLock locks the unfinished file. If another process holds the lock, the error is
// [ErrBusy], or describes the mismatch if the file belongs to a different run than the one in
// header.
func (f *File) acquireLock(header Header) error {
	path := f.file.Name()
	if lockErr := lock(f.file); lockErr != nil {
		if existing, err := Read(path); err == nil {
			if err := existing.checkResumable(header); err != nil {
				return err
			}
		}
		return fmt.Errorf("%s: %w: %w", path, ErrBusy, lockErr)
	}

	// The previous holder of the lock may have renamed the file after we opened it.
	locked, err := f.file.Stat()
	if err != nil {
		return err
	}
	if current, err := os.Stat(path); err != nil || !os.SameFile(locked, current) {
		return fmt.Errorf("%s: another process has just completed it", path)
	}
	return nil
}

// normalize makes the file ready for appending. It replaces the content with f.canonicalText, the
// parsed lines in UTF-8. That removes an end marker or an incomplete last line, and undoes any
// change of encoding by an editor. It rewrites the file only from the first byte that differs.
func (f *File) normalize() error {
	stored := make([]byte, len(f.canonicalText))
	n, err := f.file.ReadAt(stored, 0)
	if err != nil && err != io.EOF {
		return err
	}
	prefixLength := 0
	for prefixLength < n && stored[prefixLength] == f.canonicalText[prefixLength] {
		prefixLength++
	}
	if err := f.truncate(int64(prefixLength)); err != nil {
		return err
	}
	_, err = f.file.Write(f.canonicalText[prefixLength:])
	return err
}

// truncate shortens the file to size, and moves the write position there. The file cannot use
// O_APPEND instead, because Windows refuses to truncate such a file.
func (f *File) truncate(size int64) error {
	_, err := f.file.Seek(size, io.SeekStart)
	return errors.Join(err, f.file.Truncate(size))
}

// Jobs is like [Header.Jobs], but the jobs skip the seeds whose results are already in the file.
func (f *File) Jobs(binaries map[string]testbin.Binary) []runner.Job {
	jobs := f.Header.Jobs(binaries)
	for i := range jobs {
		jobs[i].PriorResults = f.Batches[i]
	}
	return jobs
}

// Record appends a finished batch of the scenario with the given index.
func (f *File) Record(scenario int, batch runner.BatchResult) error {
	if err := f.addBatch(scenario, batch); err != nil {
		return err
	}
	return f.appendLine(record{Scenario: scenario, Batch: &batch})
}

// Finish writes the end marker, gives the file its final name, and closes it. The argument holds
// the indexes of the scenarios that stopped early.
func (f *File) Finish(stopped []int) error {
	if f.Complete {
		return nil
	}
	if err := f.appendLine(record{Complete: true, Stopped: stopped}); err != nil {
		return err
	}
	if err := f.file.Sync(); err != nil {
		return err
	}

	// Windows cannot rename an open file. On other systems, the lock is held across the rename.
	if runtime.GOOS == "windows" {
		f.Close()
	}
	err := inuse.Retry(func() error { return os.Rename(f.Path+UnfinishedSuffix, f.Path) })
	if err != nil {
		return err
	}
	f.Complete = true
	f.Close() // The data is synced, so closing cannot lose any.
	return nil
}

// Close closes the file and releases its lock. An unfinished file can be resumed later.
func (f *File) Close() {
	if f.file != nil {
		f.file.Close()
	}
}

// appendLine appends value as a line of JSON, with a single system call.
func (f *File) appendLine(value any) error {
	line, err := json.Marshal(value)
	if err != nil {
		return err
	}
	_, err = f.file.Write(append(line, '\n'))
	return err
}
