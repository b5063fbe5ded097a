// Package zh holds the Chinese translations of the messages in reports, timelines, summaries and
// grades. Each area of the source tree has its own catalog, a .po file that maps English message
// keys (see [contract.Message]) to Chinese.
//
// The test kit, labtest, must not import this package. The embedded catalogs would increase the
// size of the playground's WebAssembly programs.
package zh

import (
	"embed"
	"io/fs"
	"slices"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/words"
)

//go:embed *.po
var catalogFiles embed.FS

// For returns the translation table for lang, or nil for English. The table is shared, so the
// caller must not modify it.
func For(lang words.Language) contract.Translation {
	if lang != words.Chinese {
		return nil
	}
	return loadChinese()
}

// loadChinese builds the Chinese translation table on first use.
var loadChinese = sync.OnceValue(func() contract.Translation {
	catalogs, err := readCatalogs(catalogFiles)
	if err != nil {
		panic(err) // unreachable: the tests parse the same embedded files
	}
	table := mergeCatalogs(catalogs)
	addListFormats(table)
	return table
})

// fullWidthSeparators maps English list separators to their Chinese forms.
var fullWidthSeparators = map[string]string{", ": "，", "; ": "；", ": ": "：", ";\n": "；\n"}

// addListFormats adds translations for the formats that [contract.Join] generates at run time, so
// that Chinese lists get full-width punctuation. Join generates a different format for each
// separator and number of items, so all combinations are added.
func addListFormats(table contract.Translation) {
	const maxItems = 12 // longer lists keep the English separator
	for english, chinese := range fullWidthSeparators {
		for count := 2; count <= maxItems; count++ {
			items := slices.Repeat([]contract.Message{contract.Verbatim("item")}, count)
			table[contract.Join(english, items...).Key] = contract.Join(chinese, items...).Key
		}
	}
}

// readCatalogs parses all catalog files in dir.
func readCatalogs(dir fs.FS) ([]*catalog, error) {
	names, err := fs.Glob(dir, "*"+Ext)
	if err != nil {
		return nil, err
	}
	var catalogs []*catalog
	for _, name := range names {
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, err
		}
		c, err := parseCatalog(name, string(text))
		if err != nil {
			return nil, err
		}
		catalogs = append(catalogs, c)
	}
	return catalogs, nil
}

// mergeCatalogs combines catalogs into one table. It skips entries with an empty translation.
func mergeCatalogs(catalogs []*catalog) contract.Translation {
	table := contract.Translation{}
	for _, c := range catalogs {
		for _, e := range c.entries {
			if e.chinese != "" {
				table[e.key] = e.chinese
			}
		}
	}
	return table
}
