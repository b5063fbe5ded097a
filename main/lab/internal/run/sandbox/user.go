package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// This file implements [OwnUser], for containers in which bubblewrap may not make namespaces. A
// submission's group has the same ID as its user.

// Submissions get user IDs above those of ordinary accounts, but within the 65,536 IDs that even a
// rootless container has.
const (
	firstUserID = 61000
	userIDs     = 4000
)

// The IDs are taken in turn, from a random start that keeps two runs on one machine apart.
var (
	userIDOffset = rand.Int64N(userIDs)
	userIDsTried atomic.Int64
)

// unusedUserID returns an ID that has no account, no group and no process.
func unusedUserID() (int, error) {
	for range userIDs {
		id := firstUserID + int((userIDOffset+userIDsTried.Add(1))%userIDs)
		_, noAccount := user.LookupId(strconv.Itoa(id))
		_, noGroup := user.LookupGroupId(strconv.Itoa(id))
		if noAccount != nil && noGroup != nil && len(processesOf(id)) == 0 {
			return id, nil
		}
	}
	return 0, fmt.Errorf("all %d user IDs from %d on are in use", userIDs, firstUserID)
}

// prepareOwnUser lets other users pass through scratch, and checks that they can't read what is
// private.
func (p Policy) prepareOwnUser(scratch string) error {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		return errors.New("only root on Linux can run tests as another user")
	}
	if err := os.Chmod(scratch, 0o711); err != nil {
		return err
	}
	id, err := unusedUserID()
	if err != nil {
		return err
	}

	const script = `[ -x "$0" ] || echo "other users can't enter $0; choose another TMPDIR"
		for path; do
			if [ -r "$path" ] || { [ -d "$path" ] && [ -x "$path" ]; }; then
				echo "other users can read $path; close it, or a folder above it, with chmod 700"
			fi
		done`
	probe := exec.Command("/bin/sh", append([]string{"-c", script, scratch},
		p.existingPrivate()...)...)
	probe.Dir = "/"
	probe.Env = []string{}
	runAs(probe, id)
	output, err := probe.CombinedOutput()
	problems := strings.TrimSpace(string(output))
	if err != nil {
		return fmt.Errorf("can't start a process as user %d: %w %s", id, err, problems)
	}
	if problems != "" {
		return errors.New(problems)
	}
	return nil
}

// shareFiles lets the box's user, and no other, read the box's folder, and gives it the writable
// folders.
func (b *Box) shareFiles() error {
	return walk(b.dir, func(root *os.Root, name string, info fs.FileInfo) error {
		path := filepath.Join(b.dir, name)
		if slices.ContainsFunc(b.writable, func(dir string) bool { return isWithin(dir, path) }) {
			return root.Lchown(name, b.userID, b.userID)
		}
		if info.Mode().Type() == fs.ModeSymlink {
			return nil
		}
		owner := info.Mode().Perm() & 0o700
		group := (owner &^ 0o200) >> 3 // as the owner, but without writing
		return errors.Join(root.Lchown(name, -1, b.userID), root.Chmod(name, owner|group))
	})
}

// shareResultFiles gives the files in [Box.ResultDir] to the box's user.
func (b *Box) shareResultFiles() error {
	files, err := os.ReadDir(b.ResultDir())
	for _, file := range files {
		chownErr := os.Lchown(filepath.Join(b.ResultDir(), file.Name()), b.userID, b.userID)
		if !errors.Is(chownErr, fs.ErrNotExist) { // Another process may just have ended.
			err = errors.Join(err, chownErr)
		}
	}
	return err
}

// processesOf returns the processes of a user that have not exited.
func processesOf(userID int) []int {
	var pids []int
	entries, _ := os.ReadDir("/proc") // Without it, no process can be found.
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		data, _ := os.ReadFile(filepath.Join("/proc", entry.Name(), "status")) // It may be gone.
		status := string(data)
		// A zombie with several threads has lost only its main thread.
		hasExited := strings.Contains(status, "\nState:\tZ") &&
			strings.Contains(status, "\nThreads:\t1\n")
		if !hasExited && strings.Contains(status, fmt.Sprintf("\nUid:\t%d\t", userID)) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// killProcessesOf ends the processes that a submission has left running, even in other sessions.
// Its user had none before, so all of them descend from ours.
func killProcessesOf(userID int) error {
	const patience = 10 * time.Second
	for start := time.Now(); time.Since(start) < patience; time.Sleep(time.Millisecond) {
		pids := processesOf(userID)
		if len(pids) == 0 {
			return nil
		}
		for _, pid := range pids {
			if process, err := os.FindProcess(pid); err == nil {
				_ = process.Kill() // The next round shows whether that has worked.
				_ = process.Release()
			}
		}
	}
	return errors.New("the tests have left processes that can't be ended")
}

// removeTemporaryFilesOf removes a user's files from the folders that all users share. The next
// submission could read them, and could not create a file of the same name.
func removeTemporaryFilesOf(userID int) {
	for _, dir := range temporaryDirs {
		entries, _ := os.ReadDir(dir) // Not every system has every folder.
		for _, entry := range entries {
			if info, err := entry.Info(); err == nil && isOwnedBy(info, userID) {
				os.RemoveAll(filepath.Join(dir, entry.Name()))
			}
		}
	}
}
