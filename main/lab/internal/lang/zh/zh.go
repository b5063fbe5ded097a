// Package zh has the Chinese of reports, stories, summaries and grades: a catalog for each area of
// the source, with the translations of its keys (see [contract.Message]). The test kit must not
// import it, or the playground would grow.
package zh

import (
	"embed"
	"io/fs"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/words"
)

//go:embed *.po
var embedded embed.FS

// For returns the translation into a language, which is nil for English. Don't change it.
func For(lang words.Language) contract.Translation {
	if lang != words.Chinese {
		return nil
	}
	return chinese()
}

var chinese = sync.OnceValue(func() contract.Translation {
	catalogs, err := readAll(embedded)
	if err != nil {
		panic(err) // the tests read the same files
	}
	t := merge(catalogs)
	addJoins(t)
	return t
})

// addJoins adds full-width punctuation for what [contract.Join] makes.
func addJoins(t contract.Translation) {
	const most = 12
	for english, wide := range map[string]string{", ": "，", "; ": "；", ": ": "：", ";\n": "；\n"} {
		parts := []contract.Message{contract.Verbatim("first")}
		for len(parts) < most {
			parts = append(parts, parts[0])
			t[contract.Join(english, parts...).Key] = contract.Join(wide, parts...).Key
		}
	}
}

// readAll reads the catalogs in a directory.
func readAll(dir fs.FS) (all []*catalog, err error) {
	names, err := fs.Glob(dir, "*"+Ext)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, err
		}
		c, err := parse(name, string(text))
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

// merge returns the entries of all catalogs that have a translation.
func merge(catalogs []*catalog) contract.Translation {
	t := contract.Translation{}
	for _, c := range catalogs {
		for _, e := range c.entries {
			if e.chinese != "" {
				t[e.key] = e.chinese
			}
		}
	}
	return t
}
