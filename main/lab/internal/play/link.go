package play

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"io"
	"net/url"
	"strings"
)

// MostInLink is the maximum number of characters in a link.
const MostInLink = 16 << 10

// linkVersion is the first character of a link. Higher digits are reserved for future formats.
const linkVersion = "1"

// Link encodes a case file (a saved session) for use in a URL. After the version digit, the
// link has the file in zlib format (RFC 1950), encoded as URL-safe base64 (RFC 4648, section 5).
// The result is "" if the link would be too long.
func Link(caseFile string) string {
	// These calls cannot fail: the level is valid, and the destination is a buffer.
	var compressed bytes.Buffer
	writer, _ := zlib.NewWriterLevel(&compressed, zlib.BestCompression)
	_, _ = io.WriteString(writer, caseFile)
	_ = writer.Close()

	link := linkVersion + base64.RawURLEncoding.EncodeToString(compressed.Bytes())
	if len(link) > MostInLink {
		return ""
	}
	return link
}

// Unlink is the inverse of [Link]. It also accepts a complete URL of the playground,
// such as "https://example.org/play/#case=LINK".
func Unlink(link string) (string, *Text) {
	if _, fragment, ok := strings.Cut(link, "#"); ok {
		params, _ := url.ParseQuery(fragment) // malformed parameters are skipped
		link = params.Get("case")
	}
	link = strings.TrimSpace(link)
	if len(link) > MostInLink {
		return "", NewText("play.error.link.long", "most", MostInLink)
	}

	isFutureVersion := link != "" && '2' <= link[0] && link[0] <= '9'
	if isFutureVersion {
		return "", NewText("play.error.link.newer")
	}
	errMalformed := NewText("play.error.link")
	encoded, ok := strings.CutPrefix(link, linkVersion)
	if !ok {
		return "", errMalformed
	}

	compressed := base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(encoded))
	reader, err := zlib.NewReader(compressed)
	if err != nil {
		return "", errMalformed
	}
	caseFile, err := io.ReadAll(io.LimitReader(reader, MostBytes+1))
	if err != nil {
		return "", errMalformed
	}
	if len(caseFile) > MostBytes {
		return "", errTooLarge()
	}
	return string(caseFile), nil
}
