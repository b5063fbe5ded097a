package cli

import (
	"cmp"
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

// siteCmd writes the playground, the assignments and the tours as static files.
func siteCmd(f *flag.FlagSet) action {
	dir := f.String("o", "", "write the files to `DIR`")
	tours := f.Bool("tours", true, "record the tours and the table, which takes minutes")
	language := words.Flag(f)
	return func(ctx context.Context, _ []string, out screen.Screen) error {
		lang, err := language()
		if err != nil {
			return err
		}
		if *dir == "" {
			return needs("a directory")
		}
		err = cmp.Or(site.CheckDir(*dir), labpages.CheckDir(*dir)) // before minutes of work
		if err == nil {
			err = os.MkdirAll(*dir, 0o755)
		}
		if err != nil {
			return fmt.Errorf("site: -o: %w", err)
		}
		files, err := buildSite(ctx, *tours, lang, out)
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

// buildSite returns the site of the references, with or without the recorded pages.
func buildSite(ctx context.Context, tours bool, lang words.Language,
	out screen.Screen) (site.Files, error) {
	m, err := newSiteMaker(ctx)
	if err != nil {
		return nil, err
	}
	files, err := m.quickFiles(ctx, tours, lang)
	if err != nil {
		return nil, err
	}
	var jobs []*site.Job
	for _, part := range slices.Sorted(maps.Keys(catalog.Parts)) {
		jobs = append(jobs, m.program(ctx, part))
	}
	paths := map[string]string{site.Loader: site.Loader} // by their names in the store
	if tours {
		for _, path := range slices.Sorted(maps.Keys(frontpage.Recorded())) {
			jobs = append(jobs, m.recorded(ctx, path, lang))
			paths[path] = path
		}
	}
	if err := runJobs(jobs, files, out); err != nil {
		return nil, err
	}
	programs := map[string]string{}
	for part := range catalog.Parts {
		name := site.Program(part)
		path := site.Versioned(part, files[name])
		programs[part] = path
		paths[name] = path
		files[path] = files[name]
		delete(files, name)
	}
	if sources := home.SourceID(); sources != "" && home.IsCached(m.store.Root) && lang == "" {
		files.Stamp(sources, paths) // as an archive carries it
	}
	files[site.Manifest], err = site.Describe(programs)
	return files, err
}

// runJobs runs one job after the other, and adds what they make to files.
func runJobs(jobs []*site.Job, files site.Files, out screen.Screen) error {
	var current atomic.Int64
	reports := make([]site.Progress, len(jobs))
	defer progress.Timed(out, func() []string {
		i := current.Load()
		return []string{fmt.Sprintf("%s (%d of %d)", jobs[i].Name, i+1, len(jobs)),
			reports[i].Step().Say(words.English)}
	}).Stop()
	for i, job := range jobs {
		current.Store(int64(i))
		made, err := job.Make(&reports[i])
		if err != nil {
			return fmt.Errorf("%s: %w", job.Name, err)
		}
		maps.Copy(files, made)
	}
	return nil
}

// showProgress shows how far a job is, until the caller stops the meter.
func showProgress(out screen.Screen, name string, p *site.Progress) *progress.Meter {
	return progress.Timed(out, func() []string {
		return []string{name, p.Step().Say(words.English)}
	})
}
