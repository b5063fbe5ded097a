package play

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"io"
	"net/url"
	"strings"
)

// MaxLinkLength is the maximum number of characters in a link. Here, a link is an encoded session,
// without the URL around it.
const MaxLinkLength = 16 << 10

// linkVersion is the first character of a link. Higher digits are reserved for future formats.
const linkVersion = "1"

// EncodeLink encodes a case file (a saved session) for use in a URL. After the version digit, the
// link has the file in zlib format (RFC 1950), encoded as URL-safe base64 (RFC 4648, section 5).
// The result is "" if the link would be too long.
func EncodeLink(caseFile string) string {
	// These calls cannot fail: the level is valid, and the destination is a buffer.
	var compressed bytes.Buffer
	writer, _ := zlib.NewWriterLevel(&compressed, zlib.BestCompression)
	_, _ = io.WriteString(writer, caseFile)
	_ = writer.Close()

	link := linkVersion + base64.RawURLEncoding.EncodeToString(compressed.Bytes())
	if len(link) > MaxLinkLength {
		return ""
	}
	return link
}

// DecodeLink is the inverse of [EncodeLink]. It also accepts a complete URL of the playground,
// such as "https://example.org/play/#case=LINK".
func DecodeLink(link string) (string, *Text) {
	if _, fragment, ok := strings.Cut(link, "#"); ok {
		params, _ := url.ParseQuery(fragment) // malformed parameters are skipped
		link = params.Get("case")
	}
	link = strings.TrimSpace(link)
	if len(link) > MaxLinkLength {
		return "", NewText("play.error.link.long", "most", MaxLinkLength)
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
	caseFile, err := io.ReadAll(io.LimitReader(reader, MaxCaseBytes+1))
	if err != nil {
		return "", errMalformed
	}
	if len(caseFile) > MaxCaseBytes {
		return "", errTooLarge()
	}
	return string(caseFile), nil
}
