package handin

import (
	"archive/zip"
	"encoding/binary"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// Windows writes the names in a zip file in the code page of its language, and does not say which.
// One name is too little to tell: the GBK of 谢强 is also UTF-8, for лǿ.

var (
	gbk     = simplifiedchinese.GB18030
	western = charmap.CodePage850
	// codePages are those that a roster chooses from; nil is UTF-8.
	codePages = []encoding.Encoding{nil, gbk, western, charmap.Windows1252, charmap.CodePage852,
		charmap.CodePage866}
)

// IsGBK reports whether text that is not UTF-8 is Chinese rather than Western. Most Chinese
// characters are two bytes above ASCII, while most accented letters stand alone.
func IsGBK(text string) bool {
	high, paired := 0, 0
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			high++
			if i > 0 && text[i-1] >= utf8.RuneSelf {
				paired++
			}
		}
	}
	chinese, _ := gbk.NewDecoder().String(text) // replaces what is invalid
	return 3*paired > high && !strings.ContainsRune(chinese, utf8.RuneError)
}

// codePageOf returns the encoding of the paths in one archive or folder: the one in which a roster
// knows the most names, and otherwise the likeliest. The roster may be nil.
func codePageOf(paths []string, roster Roster) encoding.Encoding {
	var names []string // that are not ASCII; first those at the top, which are the students'
	seen := map[string]bool{}
	for _, depth := range []int{0, 1, -1} {
		for _, path := range paths {
			for i, name := range strings.Split(path, "/") {
				if (i == depth || depth < 0) && !seen[name] && !isASCII(name) {
					names = append(names, name)
					seen[name] = true
				}
			}
		}
	}
	best := likeliest(names)
	if roster == nil {
		return best
	}
	names = names[:min(len(names), 20)] // enough to tell; a search of the roster is slow
	most := known(names, best, roster)
	for _, page := range codePages {
		if most == len(names) {
			break
		} else if n := known(names, page, roster); n > most {
			best, most = page, n
		}
	}
	return best
}

func known(names []string, page encoding.Encoding, roster Roster) (n int) {
	for _, name := range names {
		e := Single(decode(name, page))
		if u, ok := parseUpload(e, nil); ok {
			e = u.Entry
		}
		if roster(e.Name, e.Sender) == ByName {
			n++
		}
	}
	return n
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf })
}

// likeliest returns the encoding that names suggest by themselves.
func likeliest(names []string) encoding.Encoding {
	invalid := 0
	chinese := 0
	garbled := 0
	for _, name := range names {
		switch {
		case !utf8.ValidString(name):
			invalid++
			if IsGBK(name) {
				chinese++
			}
		case mixesAlphabets(name) && IsGBK(name):
			garbled++
		}
	}
	switch {
	case invalid > 2*chinese:
		return western
	case invalid > 0 || 2*garbled > len(names):
		return gbk
	}
	return nil
}

// alphabets are the scripts with two bytes a letter in UTF-8, as GBK has for a character.
var alphabets = []*unicode.RangeTable{unicode.Latin, unicode.Greek, unicode.Cyrillic,
	unicode.Armenian, unicode.Hebrew, unicode.Arabic, unicode.Syriac, unicode.Thaana, unicode.Nko}

// mixesAlphabets reports whether two neighbors above ASCII are of different alphabets.
func mixesAlphabets(name string) bool {
	last := -1
	for _, r := range name {
		now := slices.IndexFunc(alphabets,
			func(t *unicode.RangeTable) bool { return r >= utf8.RuneSelf && unicode.Is(t, r) })
		if now >= 0 && last >= 0 && now != last {
			return true
		}
		last = now
	}
	return false
}

// decode returns a path in UTF-8. It keeps those of its names that are plainly UTF-8 already,
// since files may have been added on another machine.
func decode(path string, page encoding.Encoding) string {
	names := strings.Split(path, "/")
	for i, name := range names {
		page := page
		switch valid := utf8.ValidString(name); {
		case valid && (page != gbk || !mayBeGBK(name)):
			continue
		case page == nil:
			page = likeliest(names[i : i+1])
		}
		names[i], _ = page.NewDecoder().String(name) // replaces what is invalid
	}
	return strings.Join(names, "/")
}

// besideLetter matches a character above ASCII next to a letter of ASCII.
var besideLetter = regexp.MustCompile(`[A-Za-z][^[:ascii:]]|[^[:ascii:]][A-Za-z]`)

// alphabeticWord matches four letters of one alphabet, which a Chinese name in GBK hardly ever is.
var alphabeticWord = regexp.MustCompile(
	`\p{Cyrillic}{4}|\p{Greek}{4}|\p{Armenian}{4}|\p{Hebrew}{4}|\p{Arabic}{4}`)

// mayBeGBK reports whether a name that is valid UTF-8 may be GBK instead. It may not if, as UTF-8,
// it is Chinese, or a name such as José or Иван.
func mayBeGBK(name string) bool {
	chinese, _ := gbk.NewDecoder().String(name)
	all := func(is func(rune) bool) bool {
		return !strings.ContainsFunc(name,
			func(r rune) bool { return r >= utf8.RuneSelf && !is(r) })
	}
	han := func(r rune) bool { return unicode.Is(unicode.Han, r) }
	latin := func(r rune) bool { return unicode.In(r, unicode.Latin, unicode.Inherited) }
	return !strings.ContainsRune(chinese, utf8.RuneError) && !all(han) &&
		!(all(latin) && besideLetter.MatchString(name)) && !alphabeticWord.MatchString(name)
}

// decodeNames turns the names of a zip file's members into UTF-8.
func decodeNames(members []*zip.File, roster Roster) {
	var unknown []*zip.File
	var paths []string
	for _, m := range members {
		if name := unicodePath(m); name != "" {
			m.Name = name
		} else if m.NonUTF8 || !utf8.ValidString(m.Name) {
			unknown = append(unknown, m)
			paths = append(paths, m.Name)
		}
	}
	page := codePageOf(paths, roster)
	for _, m := range unknown {
		m.Name = decode(m.Name, page)
	}
}

// unicodePath returns the name in a member's Unicode Path field, "" if it has none or was renamed
// since: section 4.6.9 of PKWARE's APPNOTE.TXT.
func unicodePath(m *zip.File) string {
	const tag, version = 0x7075, 1
	order := binary.LittleEndian
	for rest := m.Extra; len(rest) >= 4; {
		field := rest[4:min(len(rest), 4+int(order.Uint16(rest[2:])))]
		if order.Uint16(rest) == tag && len(field) > 5 && field[0] == version &&
			order.Uint32(field[1:]) == crc32.ChecksumIEEE([]byte(m.Name)) &&
			utf8.Valid(field[5:]) {
			return string(field[5:])
		}
		rest = rest[4+len(field):]
	}
	return ""
}
