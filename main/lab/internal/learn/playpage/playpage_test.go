package playpage

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

// TestEveryFileIsUsed fails for a script that the list lacks.
func TestEveryFileIsUsed(t *testing.T) {
	page, err := Files(words.Catalog{})
	require.NoError(t, err)
	all := string(slices.Concat(page["play.js"], page["play.css"], page["worker.js"]))
	require.NoError(t,
		fs.WalkDir(playgroundFiles, ".", func(name string, _ fs.DirEntry, err error) error {
			if ext := path.Ext(name); err == nil && (ext == ".js" || ext == ".css") {
				text, err := playgroundFiles.ReadFile(name)
				require.NoError(t, err)
				require.Equal(t, 1, strings.Count(all, string(text)), name)
			}
			return err
		}))
}

// TestEveryKeyHasAText also finds the keys of notices, which reach say later. A key that ends in a
// dot is completed by the script.
func TestEveryKeyHasAText(t *testing.T) {
	program := concatFiles(playgroundFiles, "page", programFiles...)
	keys := regexp.MustCompile(`'(play\.page\.[\w.]*\w)'`).FindAllStringSubmatch(program, -1)
	require.NotEmpty(t, keys)
	known := loadTexts()
	for _, key := range keys {
		require.True(t, known.Has(key[1]), "%s", key[1])
	}
}

func TestEveryLabHasAPicture(t *testing.T) {
	program := concatFiles(playgroundFiles, "page", programFiles...)
	for _, lab := range catalog.Labs {
		require.True(t, strings.Contains(program, "pictures."+lab.ID+" = {"), lab.ID)
	}
}

func TestScriptsHaveTheirTexts(t *testing.T) {
	scripts, err := Scripts()
	require.NoError(t, err)
	known := loadTexts()
	for id, script := range scripts {
		lab := catalog.Find(id)
		require.NotNil(t, lab, id)
		for key := range script.Pauses {
			require.True(t, known.Has(key), key)
		}
		for _, setup := range script.ToggleSetups {
			require.NotNil(t, lab.Setup(setup), setup)
			require.True(t, known.Has("play."+id+".switch"), id)
		}
		for _, scene := range script.Scenes {
			area := "play." + id + "." + scene.ID + "."
			require.NotNil(t, lab.Setup(scene.Setup), scene.Setup)
			require.True(t, known.Has(area+"title"), area)
			last := scene.Steps[len(scene.Steps)-1]
			require.Equal(t,
				Step{ID: last.ID, SelectedNode: last.SelectedNode, Highlight: last.Highlight},
				last,
				"it has no button")
			for _, step := range scene.Steps {
				require.True(t, known.Has(area+step.ID), area+step.ID)
				if step.Action == nil {
					continue
				}
				label := "play." + id + ".op." + step.Action.Op
				if !known.Has(label) {
					label = "play.op." + step.Action.Op
				}
				for _, lang := range []words.Language{words.English, words.Chinese} {
					require.Contains(t, known.Say(lang, area+step.ID),
						"“"+known.Say(lang, label)+"”")
				}
			}
		}
	}
}
