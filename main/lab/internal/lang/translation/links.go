package translation

import (
	"fmt"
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

// isMarkdown reports whether the named file is a Markdown page, or the template of one.
func isMarkdown(name string) bool {
	return strings.HasSuffix(name, ".md") || strings.HasSuffix(name, ".md.txt")
}

// chineseLinks points the links in markdown, a translated passage of the named English document,
// at the translations that exist in tree. For example, run.md#tours becomes run.zh.md#tours. The
// anchor stays, because a translation has the anchors of its English headings.
func chineseLinks(markdown, document string, tree fs.FS) string {
	return mapLinks(markdown, func(target string) string {
		file, _, _ := strings.Cut(target, "#")
		if !isMarkdown(file) {
			return target
		}
		_, err := fs.Stat(tree, ChineseName(path.Join(path.Dir(document), file)))
		if err != nil {
			return target
		}
		return ChineseName(file) + strings.TrimPrefix(target, file)
	})
}

// englishLinks is the inverse of [chineseLinks].
func englishLinks(markdown string) string {
	return mapLinks(markdown, func(target string) string {
		return strings.Replace(target, chineseInfix+"md", ".md", 1)
	})
}

// headingAnchors counts how many headings of a page have had each anchor.
type headingAnchors map[string]int

// punctuation matches the characters of a heading that GitHub leaves out of its anchor.
var punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

// next returns the anchor that GitHub gives to the page's next heading. "Who leads?" gets
// "who-leads" the first time, and "who-leads-1" the second time.
func (h headingAnchors) next(title string) string {
	anchor := punctuation.ReplaceAllString(strings.ToLower(title), "")
	anchor = strings.ReplaceAll(anchor, " ", "-")
	earlier := h[anchor]
	h[anchor]++
	if earlier == 0 {
		return anchor
	}
	return fmt.Sprintf("%s-%d", anchor, earlier)
}
