package cli

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/labpages"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
)

// defineSite defines "lab site", which writes the playground, the assignments and the tours as
// static files that any web host can serve.
func defineSite(flags *flag.FlagSet) action {
	dir := flags.String("o", "", "write the files to `DIR`")
	withTours := flags.Bool("tours", true, "record the tours and the table, which takes minutes")
	resolveLang := words.Flag(flags)

	return func(ctx context.Context, _ []string, out screen.Screen) error {
		lang, err := resolveLang()
		if err != nil {
			return err
		}
		if *dir == "" {
			return missingArgError("a directory")
		}
		// The build takes minutes, so check the directory first.
		if err := createSiteDir(*dir); err != nil {
			return fmt.Errorf("site: -o: %w", err)
		}

		files, err := buildSite(ctx, *withTours, lang, out)
		if err != nil {
			return err
		}
		if err := files.Write(*dir); err != nil {
			return fmt.Errorf("site: -o: %w", err)
		}
		fmt.Fprintln(out, filepath.Join(*dir, "index.html"))
		return nil
	}
}

// createSiteDir creates dir if necessary. It returns an error if the site would overwrite pages in
// dir that lab did not write.
func createSiteDir(dir string) error {
	if err := site.CheckDir(dir); err != nil {
		return err
	}
	if err := labpages.CheckDir(dir); err != nil {
		return err
	}
	return os.MkdirAll(dir, 0o755)
}

// buildSite returns all files of the site. If withTours is false, it leaves out the pages that are
// made by recording test runs.
func buildSite(ctx context.Context, withTours bool, lang words.Language,
	out screen.Screen) (site.Files, error) {
	maker, err := newSiteMaker(ctx, lang)
	if err != nil {
		return nil, err
	}
	files, err := maker.staticFiles(ctx, withTours)
	if err != nil {
		return nil, err
	}

	var recordedPages []string
	if withTours {
		recordedPages = slices.Sorted(maps.Keys(frontpage.RecordedPages()))
	}
	var jobs []*site.Job
	for _, name := range slices.Sorted(maps.Keys(catalog.Programs)) {
		jobs = append(jobs, maker.programJob(ctx, name))
	}
	for _, path := range recordedPages {
		jobs = append(jobs, maker.recordedPageJob(ctx, path))
	}
	if err := runSiteJobs(jobs, files, out); err != nil {
		return nil, err
	}
	programPaths := addHashesToProgramPaths(files)

	// A release archive includes a language-neutral site that an installed lab has built. The
	// stamp lets "lab play" reuse the files of that site, if it has the same sources.
	sourceID := home.SourceID()
	if sourceID != "" && home.IsCached(maker.store.Root) && lang == "" {
		files.Stamp(sourceID, listReusableFiles(programPaths, recordedPages))
	}

	files[site.Manifest], err = site.ReferenceManifest(programPaths)
	return files, err
}

// runSiteJobs runs the jobs one after the other, and adds their output to files.
func runSiteJobs(jobs []*site.Job, files site.Files, out screen.Screen) error {
	var current atomic.Int64 // index of the running job
	statuses := make([]site.Progress, len(jobs))
	meter := progress.Timed(out, func() []string {
		i := current.Load()
		title := fmt.Sprintf("%s (%d of %d)", jobs[i].Name, i+1, len(jobs))
		return []string{title, statuses[i].Step().Say(words.English)}
	})
	defer meter.Stop()

	for i, job := range jobs {
		current.Store(int64(i))
		output, err := job.Make(&statuses[i])
		if err != nil {
			return fmt.Errorf("%s: %w", job.Name, err)
		}
		maps.Copy(files, output)
	}
	return nil
}

// addHashesToProgramPaths renames each WebAssembly program in files to a path with a hash of its
// content, so that browsers never use an outdated copy. It returns the new paths, keyed by the
// name of the program.
func addHashesToProgramPaths(files site.Files) map[string]string {
	paths := map[string]string{}
	for name := range catalog.Programs {
		oldPath := site.Program(name)
		newPath := site.VersionedProgram(name, files[oldPath])
		files[newPath] = files[oldPath]
		delete(files, oldPath)
		paths[name] = newPath
	}
	return paths
}

// listReusableFiles returns the files that "lab play" can take from a prebuilt site. It maps the
// path under which "lab play" looks for each file to the file's path in the site.
func listReusableFiles(programPaths map[string]string, recordedPages []string) map[string]string {
	paths := map[string]string{site.Loader: site.Loader}
	for name, hashedPath := range programPaths {
		paths[site.Program(name)] = hashedPath
	}
	for _, path := range recordedPages {
		paths[path] = path
	}
	return paths
}
