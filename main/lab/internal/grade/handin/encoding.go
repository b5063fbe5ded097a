package handin

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// Windows writes the names in a zip file in the code page of the system's language, and does not
// record which one that is. This file guesses the code page from all names together, because one
// name can be ambiguous: the GBK bytes of 谢强 are also valid UTF-8, for лǿ.
//
// Throughout the file, a nil encoding stands for UTF-8.

var (
	gbk             = simplifiedchinese.GB18030
	westernEuropean = charmap.CodePage850

	// candidateCodePages are the encodings to try when a roster is available to check the decoded
	// names against.
	candidateCodePages = []encoding.Encoding{
		nil, gbk, westernEuropean, charmap.Windows1252, charmap.CodePage852, charmap.CodePage866,
	}
)

// detectCodePage returns the encoding of the paths in one archive or folder. With a roster, that
// is the encoding in which the most names match students. If roster is nil, it is only a guess.
func detectCodePage(paths []string, roster Roster) encoding.Encoding {
	const sampleSize = 20 // Searching the roster is slow, and a few names suffice.

	names := nonASCIINames(paths)
	best := guessCodePage(names)
	if roster == nil {
		return best
	}

	sample := names[:min(len(names), sampleSize)]
	bestCount := countRosterMatches(sample, best, roster)
	for _, codePage := range candidateCodePages {
		if bestCount == len(sample) {
			break
		}
		if count := countRosterMatches(sample, codePage, roster); count > bestCount {
			best = codePage
			bestCount = count
		}
	}
	return best
}

// nonASCIINames returns the distinct elements of paths that are not ASCII. The top two levels come
// first, because they are the most likely to be students' names.
func nonASCIINames(paths []string) []string {
	const studentLevels = 2
	byLevel := make([][]string, studentLevels+1) // The last element holds all deeper levels.
	for _, path := range paths {
		for depth, name := range strings.Split(path, "/") {
			level := min(depth, studentLevels)
			byLevel[level] = append(byLevel[level], name)
		}
	}

	var names []string
	seen := map[string]bool{}
	for _, name := range slices.Concat(byLevel...) {
		if !seen[name] && strings.ContainsFunc(name, isNonASCII) {
			seen[name] = true
			names = append(names, name)
		}
	}
	return names
}

func isNonASCII(r rune) bool { return r >= utf8.RuneSelf }

// countRosterMatches returns how many of names contain a student's name when decoded with
// codePage.
func countRosterMatches(names []string, codePage encoding.Encoding, roster Roster) int {
	count := 0
	for _, name := range names {
		name = printableName(decodePath(name, codePage))
		upload, _ := parseUploadName(name, nil) // The sender is zero if this is not an upload.
		if roster(name, upload.sender) == ByName {
			count++
		}
	}
	return count
}

// guessCodePage returns the most likely encoding of names, judging by their bytes alone.
func guessCodePage(names []string) encoding.Encoding {
	var (
		westernCount int // names that are neither UTF-8 nor GBK
		chineseCount int // names that are GBK, and not UTF-8
		garbledCount int // names that are GBK, and also valid but implausible UTF-8
	)
	for _, name := range names {
		isUTF8 := utf8.ValidString(name)
		switch {
		case !isUTF8 && IsGBK(name):
			chineseCount++
		case !isUTF8:
			westernCount++
		case mixesAlphabets(name) && IsGBK(name):
			garbledCount++
		}
	}
	if westernCount > chineseCount {
		return westernEuropean
	}
	if chineseCount > 0 || 2*garbledCount > len(names) {
		return gbk
	}
	return nil
}

// IsGBK reports whether text in a legacy encoding is Chinese rather than Western. Most Chinese
// characters are two non-ASCII bytes, while most accented letters occur between ASCII letters. So
// in Chinese text, more than a third of the non-ASCII bytes directly follow another one.
func IsGBK(text string) bool {
	var nonASCII, adjacent int
	for i := range len(text) {
		if text[i] < utf8.RuneSelf {
			continue
		}
		nonASCII++
		if i > 0 && text[i-1] >= utf8.RuneSelf {
			adjacent++
		}
	}
	return 3*adjacent > nonASCII && isValidGBK(text)
}

func isValidGBK(text string) bool {
	decoded, _ := gbk.NewDecoder().String(text) // Invalid bytes become RuneError.
	return !strings.ContainsRune(decoded, utf8.RuneError)
}

// twoByteAlphabets are the scripts whose letters take two bytes in UTF-8. A GBK character that is
// misread as UTF-8 usually decodes to a letter of one of these scripts.
var twoByteAlphabets = []*unicode.RangeTable{
	unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Armenian, unicode.Hebrew,
	unicode.Arabic, unicode.Syriac, unicode.Thaana, unicode.Nko,
}

// mixesAlphabets reports whether two adjacent non-ASCII letters belong to different alphabets.
func mixesAlphabets(name string) bool {
	previous := -1 // index in twoByteAlphabets of the previous character's script, or -1
	for _, r := range name {
		current := slices.IndexFunc(twoByteAlphabets, func(alphabet *unicode.RangeTable) bool {
			return isNonASCII(r) && unicode.Is(alphabet, r)
		})
		if current >= 0 && previous >= 0 && current != previous {
			return true
		}
		previous = current
	}
	return false
}

// decodePath converts a slash-separated path to UTF-8. It treats each element separately, because
// files may have been added on different machines.
func decodePath(path string, codePage encoding.Encoding) string {
	names := strings.Split(path, "/")
	for i, name := range names {
		names[i] = decodeName(name, codePage)
	}
	return strings.Join(names, "/")
}

// decodeName converts name from codePage to UTF-8, unless it clearly is UTF-8 already.
func decodeName(name string, codePage encoding.Encoding) string {
	isAmbiguous := codePage == gbk && mayBeGBK(name)
	if utf8.ValidString(name) && !isAmbiguous {
		return name
	}
	if codePage == nil { // The name is not UTF-8 after all.
		codePage = guessCodePage([]string{name})
	}
	decoded, _ := codePage.NewDecoder().String(name) // Invalid bytes become RuneError.
	return decoded
}

// accentInWord matches a non-ASCII character next to an ASCII letter, such as the "sé" in José.
var accentInWord = regexp.MustCompile(`[A-Za-z][^[:ascii:]]|[^[:ascii:]][A-Za-z]`)

// alphabeticWord matches four letters of one alphabet, which misread GBK hardly ever produces.
var alphabeticWord = regexp.MustCompile(
	`\p{Cyrillic}{4}|\p{Greek}{4}|\p{Armenian}{4}|\p{Hebrew}{4}|\p{Arabic}{4}`)

// mayBeGBK reports whether name may be GBK even if it is valid UTF-8. That is ruled out if the
// UTF-8 reading is plausible, like 张伟, José or Иван.
func mayBeGBK(name string) bool {
	isChinese := usesOnly(name, unicode.Han)
	isLatin := usesOnly(name, unicode.Latin, unicode.Inherited) && accentInWord.MatchString(name)
	isPlausibleUTF8 := isChinese || isLatin || alphabeticWord.MatchString(name)
	return !isPlausibleUTF8 && isValidGBK(name)
}

// usesOnly reports whether every non-ASCII character of name belongs to one of scripts.
func usesOnly(name string, scripts ...*unicode.RangeTable) bool {
	for _, r := range name {
		if isNonASCII(r) && !unicode.In(r, scripts...) {
			return false
		}
	}
	return true
}
