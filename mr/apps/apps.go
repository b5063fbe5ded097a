// Package apps, a part of mr, provides the course's MapReduce applications, by name, and loads
// others from plugins. This package is not a stable API.
//
// The applications wc and indexer use the course's rule for words: a word is a run of characters
// for which [unicode.IsLetter] is true. A combining mark is not a letter, so it ends a word and is
// dropped. In decomposed text (NFD), "naïve" counts as "nai" and "ve". Scripts that write vowels
// as marks, such as Devanagari, are split in the same way.
package apps

import (
	"fmt"
	"maps"
	"path/filepath"
	"plugin"
	"slices"
	"strings"

	"6.824/mr"
)

var all = map[string]mr.App{
	"wc":         wordCount,
	"indexer":    indexer,
	"mtiming":    mapTiming,
	"rtiming":    reduceTiming,
	"jobcount":   jobCount,
	"early_exit": earlyExit,
	"crash":      crash,
	"nocrash":    noCrash,
}

// Names returns the names of the applications.
func Names() []string { return slices.Sorted(maps.Keys(all)) }

// Lookup returns the application with a name. A name that ends in .so is the path of a plugin: an
// application of the course, built with -buildmode=plugin, that exports Map and Reduce.
func Lookup(name string) (mr.App, error) {
	if filepath.Ext(name) == ".so" {
		return load(name)
	}
	app, ok := all[name]
	if !ok {
		return mr.App{},
			fmt.Errorf("unknown app %q; known are %s, or the path of a plugin, *.so", name,
				strings.Join(Names(), ", "))
	}
	app.Name = name
	return app, nil
}

// load loads a plugin.
func load(path string) (mr.App, error) {
	p, err := plugin.Open(path)
	if err != nil {
		return mr.App{}, fmt.Errorf("can't load the plugin %s: %w", path, err)
	}
	return appOf(p.Lookup, path)
}

// appOf returns the app that the plugin at path exports.
func appOf(lookup func(string) (plugin.Symbol, error), path string) (mr.App, error) {
	mapf, err := symbol[func(string, string) []mr.KeyValue](lookup, path, "Map")
	if err != nil {
		return mr.App{}, err
	}
	reducef, err := symbol[func(string, []string) string](lookup, path, "Reduce")
	if err != nil {
		return mr.App{}, err
	}
	return mr.Course(strings.TrimSuffix(filepath.Base(path), ".so"), mapf, reducef), nil
}

func symbol[F any](lookup func(string) (plugin.Symbol, error),
	path, name string) (f F, err error) {
	s, err := lookup(name)
	if err != nil {
		return f, fmt.Errorf("the plugin %s does not export %s", path, name)
	}
	f, ok := s.(F)
	if !ok {
		return f, fmt.Errorf("%s of the plugin %s is a %T, not a %T", name, path, s, f)
	}
	return f, nil
}
