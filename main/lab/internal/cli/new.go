package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/handout"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/skeleton"
	"6.824/main/lab/internal/translation"
)

// newCmd starts a module for a lab of one's own.
func newCmd(f *flag.FlagSet) action {
	chosen := words.Flag(f)
	update := f.Bool("update", false,
		"give a module that lab new has begun the library of this lab, and leave its code alone")
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := chosen()
		if err != nil {
			return err
		}
		if *update {
			return updateModule(ctx, args, lang, out)
		}
		if len(args) != 2 {
			return fmt.Errorf("lab new needs a lab (%s) and a new directory, as in: "+
				"lab new raft ./mine",
				strings.Join(skeleton.Labs(), ", "))
		}
		lab, dir := args[0], args[1]
		if known := skeleton.Labs(); !slices.Contains(known, lab) {
			return suggest.Unknown("lab", lab, known)
		}
		kit, err := home.Find(ctx)
		if err != nil {
			return err
		}
		if err := handout.Begin(ctx, kit, lab, dir); err != nil {
			return err
		}
		page := skeleton.Page
		_, err = os.Stat(filepath.Join(dir, translation.Name(page)))
		if err == nil && lang == words.Chinese {
			page = translation.Name(page)
		}
		readme, _ := os.ReadFile(filepath.Join(dir, page))
		fmt.Fprintf(out, "%s\n%s\n\n    cd %s\n", readme,
			skeleton.Texts.Say(lang, "skeleton.go", "file", page), shell.Path(dir))
		return nil
	}
}

// updateModule is lab new -update.
func updateModule(ctx context.Context, args []string, lang words.Language,
	out screen.Screen) error {
	if len(args) > 1 {
		return errors.New("new: -update takes only the directory of the module")
	}
	dir := cmp.Or(strings.Join(args, ""), ".")
	module, lab := course.ModuleAround(dir), ""
	if module != "" && home.IsDir(dir) {
		lab = skeleton.LabOf(module)
	}
	if lab == "" {
		return fmt.Errorf("new: %s is not in a module that lab new has begun", dir)
	}
	kit, err := home.Find(ctx)
	if err != nil {
		return err
	}
	if err := handout.Update(ctx, kit, lab, module); err != nil {
		return fmt.Errorf("new: %w", err)
	}
	fmt.Fprint(out, skeleton.Carried(lang, handout.Given(lab)))
	return nil
}
