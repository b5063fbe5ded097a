package cli

import (
	"flag"
	"fmt"
	"os"
	"slices"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/learn/skeleton"
)

// teachersFlags are the flags of lab grade that mark a teacher's command line.
var teachersFlags = []string{"class", "code", "contain", "gradescope", "parts", "seed"}

// languageFlag is [words.Flag]. If neither the flag nor the variable names a language, it is that
// of the module in which lab was started. Code that is only named as an argument never chooses it.
func languageFlag(f *flag.FlagSet) func() (words.Language, error) {
	chosen := words.Flag(f)
	f.Lookup("lang").Usage = "explain in `LANGUAGE`: en or zh (default: $" + words.Variable +
		", else your module's)"
	return func() (words.Language, error) {
		lang, err := chosen()
		if lang != "" || err != nil || forTeacher(f) {
			return lang, err
		}
		if module := course.ModuleAround("."); module != "" {
			if lang, err = skeleton.LanguageOf(module); err != nil { // no reason to stop a grade
				fmt.Fprintf(os.Stderr, "lab: warning: %v\n", err)
			}
		}
		return lang, nil
	}
}

// forTeacher reports whether a command line is a teacher's, who may be in a submission's folder.
func forTeacher(f *flag.FlagSet) bool {
	teacher := f.Name() == "gradescope"
	f.Visit(func(given *flag.Flag) {
		teacher = teacher || (f.Name() == "grade" && slices.Contains(teachersFlags, given.Name))
	})
	return teacher
}
