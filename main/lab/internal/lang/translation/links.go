package translation

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// linkTarget matches the second half of a Markdown link or image, such as "](run.md)".
var linkTarget = regexp.MustCompile(`\]\([^()\s]+\)`)

// mapLinks returns markdown with the target of each link and image replaced by replace(target).
func mapLinks(markdown string, replace func(target string) string) string {
	return linkTarget.ReplaceAllStringFunc(markdown, func(match string) string {
		target := strings.TrimSuffix(strings.TrimPrefix(match, "]("), ")")
		return "](" + replace(target) + ")"
	})
}

// chineseLinks adapts the links in markdown, a translated passage of the named English document,
// for Chinese readers. In the translation of README.md, for example:
//
//   - run.md becomes run.zh.md, if that file exists in tree.
//   - #install becomes README.md#install, because translated headings have different anchors.
//   - README.md is unchanged, because the translation would otherwise link to itself.
func chineseLinks(markdown, document string, tree fs.FS) string {
	dir, base := path.Split(document)
	return mapLinks(markdown, func(target string) string {
		if strings.HasPrefix(target, "#") {
			return base + target
		}
		isMarkdown := strings.HasSuffix(target, ".md") || strings.HasSuffix(target, ".md.txt")
		if !isMarkdown || target == base {
			return target
		}
		if _, err := fs.Stat(tree, ChineseName(path.Join(dir, target))); err != nil {
			return target
		}
		return ChineseName(target)
	})
}

// englishLinks is the inverse of [chineseLinks]: it restores the link targets of the named English
// document.
func englishLinks(markdown, document string) string {
	return mapLinks(markdown, func(target string) string {
		if heading, ok := strings.CutPrefix(target, path.Base(document)+"#"); ok {
			return "#" + heading
		}
		return strings.Replace(target, chineseInfix+"md", ".md", 1)
	})
}
