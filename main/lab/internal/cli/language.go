package cli

import (
	"flag"
	"fmt"
	"os"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/learn/skeleton"
)

// A languageResolver returns the language of the output, or "" if the user has not chosen one. It
// must be called after the flags have been parsed.
type languageResolver func() (words.Language, error)

// defineLanguageFlag defines the -lang flag. The resolver tries the flag, then the environment,
// and then the setting of the module that contains the working directory. The setting of a module
// passed as an argument is ignored.
func defineLanguageFlag(flags *flag.FlagSet) languageResolver {
	fromFlagOrEnv := words.Flag(flags)
	flags.Lookup("lang").Usage = "explain in `LANGUAGE`: en or zh (default: $" + words.Variable +
		", else your module's)"

	return func() (words.Language, error) {
		lang, err := fromFlagOrEnv()
		if err != nil || lang != "" {
			return lang, err
		}
		if isTeacherCommand(flags) {
			// The working directory may be a student's submission, whose setting must not apply.
			return "", nil
		}
		return currentModuleLanguage(), nil
	}
}

// currentModuleLanguage returns the language that "lab new" recorded in the module containing the
// working directory, or "". An invalid setting causes only a warning, so that it does not prevent
// testing or grading.
func currentModuleLanguage() words.Language {
	module := course.FindModuleRoot(".")
	if module == "" {
		return ""
	}
	lang, err := skeleton.LanguageOf(module)
	if err != nil {
		fmt.Fprintf(os.Stderr, "lab: warning: %v\n", err)
	}
	return lang
}

// isTeacherCommand reports whether the command line suggests that a teacher is grading other
// people's code, rather than a student testing their own.
func isTeacherCommand(flags *flag.FlagSet) bool {
	switch flags.Name() {
	case "gradescope":
		return true
	case "grade":
		return findFlag(flags, "class", "code", "contain", "gradescope", "parts", "seed") != ""
	}
	return false
}

// localize returns a copy of out that translates its messages to lang.
func localize(out screen.Screen, lang words.Language) screen.Screen {
	out.Words = zh.For(lang)
	return out
}
