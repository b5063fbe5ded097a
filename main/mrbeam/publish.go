package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"

	"6.824/mr"
	"6.824/mr/store"
)

// errMixed is the error of a job that has begun to replace the output and could not finish.
var errMixed = errors.New("the output is incomplete, and may be a mix of old and new files")

// publishingNote is the text of the publishing marker.
const publishingNote = "A job of mrbeam has begun to replace mr-out-* and has not finished.\n" +
	"The output may be incomplete, or a mix of old and new files, until mrbeam succeeds here.\n"

// publishManifest publishes the parts that the pipeline has listed.
func (d outputDir) publishManifest(ctx context.Context) error {
	manifest, err := filesystem.Read(ctx, d.fs, d.path(d.name(manifestFile)))
	if err != nil {
		// Beam reports no error for a job that somebody has cancelled.
		return fmt.Errorf("the job has ended without output: it was cancelled, "+
			"or its workers wrote elsewhere: %w", err)
	}
	var parts []Part
	err = json.Unmarshal(manifest, &parts)
	if err != nil {
		return fmt.Errorf("the job's list of output files is damaged: %w", err)
	}
	return d.publish(ctx, parts)
}

// publishUnattended publishes from a worker, which must wait for the lock: the command that has
// submitted the job may still hold it. The engine may repeat the call, even after a success.
func (d outputDir) publishUnattended(ctx context.Context, parts []Part) error {
	unlock, err := d.lock(nil)
	for errors.Is(err, store.ErrLocked) && ctx.Err() == nil {
		time.Sleep(100 * time.Millisecond)
		unlock, err = d.lock(nil)
	}
	if err != nil {
		return err
	}
	defer unlock()
	missing := func(part Part) bool { return !d.isPublished(ctx, part) }
	if d.checkRunning(ctx) != nil && !slices.ContainsFunc(parts, missing) {
		return nil
	}
	return d.publish(ctx, parts)
}

// publish makes the parts the directory's only output, and removes the work files. The earlier
// output is untouched unless all parts are complete. The caller holds the lock.
func (d outputDir) publish(ctx context.Context, parts []Part) error {
	err := d.checkRunning(ctx)
	if err != nil {
		return err
	}
	pending, err := d.verify(ctx, parts)
	if err != nil {
		return err
	}
	marker := d.name(publishingMarker)
	err = d.write(ctx, marker, []byte(publishingNote))
	if err != nil {
		return err
	}
	// Without its files, an earlier job can't go on publishing where there are no locks. Leftovers
	// that can't be removed, such as another user's, are no reason to fail.
	_ = d.removeIf(ctx, func(name string) bool {
		ofLaterJob := strings.HasSuffix(name, string(runningMarker)) && !d.Template
		return workFileName.MatchString(name) && !d.owns(name) && !ofLaterJob
	})
	err = d.replace(ctx, parts, pending)
	if err != nil {
		return fmt.Errorf("%w (see %s): %w", errMixed, d.path(marker), err)
	}
	err = d.removeIf(ctx, d.owns)
	if err != nil {
		fmt.Fprintf(os.Stderr, "warning: the output is complete, but work files remain: %v\n", err)
	}
	return nil
}

// verify returns an error unless every partition is there in full. It returns the parts that an
// earlier attempt has not published.
func (d outputDir) verify(ctx context.Context, parts []Part) (pending []Part, err error) {
	if len(parts) != d.Reduces {
		return nil, fmt.Errorf("the job wrote %d of %d partitions", len(parts), d.Reduces)
	}
	for _, part := range parts {
		size, err := d.size(ctx, part.Temp)
		switch {
		case err != nil && d.isPublished(ctx, part):
			continue
		case err != nil:
			return nil, fmt.Errorf("partition %d is lost: %w", part.Partition, err)
		case size != part.Size:
			return nil, fmt.Errorf("%s has %d bytes, not %d", d.path(part.Temp), size, part.Size)
		}
		pending = append(pending, part)
	}
	return pending, nil
}

// isPublished reports whether the file with a part's final name has the part's contents.
func (d outputDir) isPublished(ctx context.Context, part Part) bool {
	file, err := d.fs.OpenRead(ctx, d.path(part.finalName()))
	if err != nil {
		return false
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return err == nil && bytes.Equal(hash.Sum(nil), part.SHA256)
}

// replace gives the pending parts their final names, and removes the rest of the earlier output.
func (d outputDir) replace(ctx context.Context, all, pending []Part) error {
	for _, part := range pending {
		err := filesystem.Rename(ctx, d.fs, d.path(part.Temp), d.path(part.finalName()))
		if err != nil {
			return err
		}
	}
	own := map[string]bool{}
	for _, part := range all {
		own[part.finalName()] = true
	}
	return d.removeIf(ctx, func(name string) bool { return mr.IsOutputFile(name) && !own[name] })
}
