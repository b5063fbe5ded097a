package zh

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Check verifies that every message key (an English format string or label) in the source code has
// exactly one valid translation, and that the catalogs have no unused entries. The error lists all
// problems.
func (p *Project) Check() error {
	errs := p.checkSourceKeys(nil) // source files that no catalog covers
	for _, c := range p.catalogs {
		errs = append(errs, p.checkCatalog(c))
	}
	return errors.Join(errs...)
}

// checkCatalog checks the entries of one catalog, and the source files that the catalog covers.
func (p *Project) checkCatalog(c *catalog) error {
	errs := p.checkSourceKeys(c)
	for _, e := range c.entries {
		if err := p.checkEntry(e); err != nil {
			errs = append(errs, fmt.Errorf("%s: %q %w", c.name, e.key, err))
		}
	}
	return errors.Join(errs...)
}

// checkSourceKeys returns an error for each untranslated or non-constant key in the source files
// that owner covers. If owner is nil, it checks the files that no catalog covers.
func (p *Project) checkSourceKeys(owner *catalog) []error {
	var errs []error
	for _, key := range p.keys {
		isConstant := key.Text != "" // the text of a non-constant format is unknown
		if isConstant && !p.needsTranslation(key.Text) {
			continue
		}
		if p.catalogForSource(key.File) != owner {
			continue
		}

		problem := fmt.Sprintf("%q has no Chinese", key.Text)
		if !isConstant {
			problem = "the format is no constant"
		} else if owner == nil {
			problem += ", and no catalog has this directory among its sources"
		}
		errs = append(errs, fmt.Errorf("%s:%d: %s", key.File, key.Line, problem))
	}
	return errs
}

// checkEntry returns an error if the entry conflicts with another entry, is unused, or has the
// wrong format arguments.
func (p *Project) checkEntry(e entry) error {
	if other := p.translations[e.key]; other != e.chinese {
		return fmt.Errorf("has two translations, %q and %q", e.chinese, other)
	}
	if !p.isUsed[e.key] && !e.isComputed() {
		return errors.New("is no longer in the source")
	}
	return checkArguments(e)
}

// checkArguments verifies that the Chinese format prints every argument of the English format, and
// expects no further arguments.
func checkArguments(e entry) error {
	message := sampleMessage(e.key)

	// A message wraps each of its arguments in a type of package contract. The verb %T would print
	// that wrapper type, and a "*" width would fail because its argument is no longer an int.
	english := message.String()
	printsType := strings.Contains(english, "contract.") && !strings.Contains(e.key, "contract.")
	if hasFormatError(english) || printsType {
		return errors.New("cannot be translated: print %T and widths with * beforehand")
	}

	chinese := message.In(contract.Translation{e.key: e.chinese})
	omitsArgument := slices.ContainsFunc(message.Args, func(arg contract.Message) bool {
		return !strings.Contains(chinese, arg.Text)
	})
	if hasFormatError(chinese) || omitsArgument {
		return fmt.Errorf("has %d arguments, which its Chinese prints as %q",
			len(message.Args), chinese)
	}
	return nil
}

// sampleMessage returns a message with as many distinct dummy arguments as the format key needs.
func sampleMessage(key string) contract.Message {
	message := contract.Message{Key: key}
	maxArgs := strings.Count(key, "%")
	for hasFormatError(message.String()) && len(message.Args) < maxArgs {
		dummy := fmt.Sprintf("<argument %d>", len(message.Args)+1)
		message.Args = append(message.Args, contract.Verbatim(dummy))
	}
	return message
}

// hasFormatError reports whether text contains an error of package fmt, such as "%!d(MISSING)".
func hasFormatError(text string) bool { return strings.Contains(text, "%!") }
