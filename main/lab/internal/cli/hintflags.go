package cli

import (
	"flag"
	"fmt"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/hints"
)

// hintFlags holds the flags -hints and -lang, which control how failures are explained.
type hintFlags struct {
	level       int            // how much the hints reveal; 0 disables hints
	lang        words.Language // set by validate
	resolveLang languageResolver
}

// defineHintFlags defines -hints and -lang.
func defineHintFlags(flags *flag.FlagSet) *hintFlags {
	h := &hintFlags{resolveLang: defineLanguageFlag(flags)}
	flags.IntVar(&h.level, "hints", 0,
		"explain failures up to step `N`: 1 what broke, 2 which rule, 3 the likely mistake")
	return h
}

// validate checks the parsed flags, and sets h.lang.
func (h *hintFlags) validate(flags *flag.FlagSet) error {
	if h.level < 0 || h.level > hints.MaxLevel {
		return fmt.Errorf("%s: -hints must be between 0 and %d", flags.Name(), hints.MaxLevel)
	}
	lang, err := h.resolveLang()
	if err != nil {
		return err
	}
	h.lang = lang
	return nil
}

// newExplainer returns an explainer with the selected hint level and language.
func (h *hintFlags) newExplainer(catalog *suites.Catalog) *triage.Explainer {
	return &triage.Explainer{Catalog: catalog, Lang: h.lang, HintLevel: h.level}
}
