package charset_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/charset"
)

func TestTextIsDecodedOrRefused(t *testing.T) {
	long := strings.Repeat("我\ufffd", 5000)
	for _, c := range []struct{ name, raw, text, refusedAs string }{
		{name: "utf8", raw: long, text: long},
		{name: "utf8", raw: long + "\xe6\x88", refusedAs: "utf-8"},
		{name: "utf8", raw: "caf\xe9 au lait", refusedAs: "utf-8"},
		{name: "utf8", raw: "c\x00a\x00t\x00", refusedAs: "utf-8"},
		{name: "utf-16le", raw: "c\x00a\x00t\x00", text: "cat"},
		{name: "CP936", raw: "\xce\xd2", text: "我"},
		{name: "GB2312", raw: "\xce\xd2\xce", refusedAs: "gbk"},
		{name: "cp850", raw: "S\x9bren", text: "Søren"},
		{name: "latin1", raw: "caf\xe9\x00", refusedAs: "windows-1252"},
		{name: "gbk", raw: "\ufeff我", text: "\ufeff我"},
		{name: "gbk", raw: "\ufeff\xce\xd2", refusedAs: "utf-8"},
		{name: "gbk", raw: "\xfe\xff\x62\x11", text: "\ufeff我"},
		{name: "utf8", raw: "\xff\xfe\x11\x62\xfd\xff", text: "\ufeff我\ufffd"},
		{name: "utf8", raw: "\xff\xfe\xfd\xff\x00\xd8a\x00", refusedAs: "utf-16le"},
		{name: "utf8", raw: "\xff\xfea\x00b", refusedAs: "utf-16le"},
		{name: "utf8", raw: "\xff\xfe\x00\x00\x11\x62\x00\x00", text: "\ufeff我"},
		{name: "utf8", raw: "\x00\x00\xfe\xff\x00\x00\x62\x11", text: "\ufeff我"},
	} {
		var e charset.Encoding
		require.NoError(t, e.Set(c.name))
		e = e.Of([]byte(c.raw))
		whole, err := e.Decode(c.raw)
		streamed, streamErr := io.ReadAll(e.Reader(iotest.OneByteReader(strings.NewReader(c.raw))))
		require.Equal(t, err, streamErr, "%.20q", c.raw)
		if e.IsUTF8() {
			require.Equal(t, err, charset.CheckUTF8(c.raw))
		}
		if c.refusedAs != "" {
			require.ErrorIs(t, err, charset.ErrNotText, "%.20q", c.raw)
			require.EqualError(t, err, "it is not text in "+c.refusedAs)
			continue
		}
		require.NoError(t, err, "%.20q", c.raw)
		require.Equal(t, c.text, whole)
		require.Equal(t, c.text, string(streamed))
	}
}

func TestNamesOfOneEncodingAreEqual(t *testing.T) {
	for _, name := range []string{"gbk", "GB2312", "cp936"} {
		var e charset.Encoding
		require.NoError(t, e.Set(name))
		require.Equal(t, "gbk", e.String())
	}
	for _, name := range []string{"", "klingon", "utf-7", "iso-2022-kr"} {
		require.ErrorContains(t, new(charset.Encoding).Set(name), "unknown encoding")
	}
}
