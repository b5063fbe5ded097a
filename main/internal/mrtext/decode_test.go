package mrtext_test

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/mrtext"
	"6.824/mr"
)

func packed(t *testing.T, text string) string {
	var b strings.Builder
	z := gzip.NewWriter(&b)
	_, err := io.WriteString(z, text)
	require.NoError(t, errors.Join(err, z.Close()))
	return b.String()
}

func TestWhatMapGets(t *testing.T) {
	t.Chdir(t.TempDir())
	echo := mr.App{Map: func(t *mr.Task, _, contents string) { t.Emit(contents, "") }}
	for _, c := range []struct {
		encoding, file, text, refusal string
		plugin                        bool
	}{
		{file: "\ufeffé\ufffd", text: "é\ufffd"},
		{file: "\xff\xfe\x11\x62", text: "我"},
		{file: "\ufeff我", text: "我", encoding: "gbk"},
		{file: "\xce\xd2", text: "我", encoding: "GBK"},
		{file: packed(t, "\xce\xd2"), text: "我", encoding: "gbk"},
		{file: packed(t, "\xce\xd2"), refusal: "in utf-8; name its encoding"},
		{file: strings.Repeat(" ", 5000) + "\xce\xd2", refusal: "in utf-8; name its encoding"},
		{file: "c\x00a\x00t\x00", refusal: "in utf-8; name its encoding"},
		{file: "\xce", encoding: "gbk", refusal: "in gbk; name its encoding"},
		{file: "PK\x03\x04", encoding: "latin1", refusal: "but a zip archive"},
		{file: "\xff\xfea\x00", text: "\xff\xfea\x00", encoding: "raw"},
		{file: "\xff\xfea\x00", text: "\xff\xfea\x00", plugin: true},
		{file: "\xff\xfea\x00", text: "a", plugin: true, encoding: "auto"},
	} {
		app, err := mrtext.Decoding(echo, c.encoding, c.plugin)
		require.NoError(t, err)
		var text, streamed strings.Builder
		_, err = app.CallMap("f", c.file, func(key, _ string) { text.WriteString(key) })
		streamErr := mr.StreamMap(app, "f", strings.NewReader(c.file), &streamed, io.Discard)
		if c.refusal == "" {
			require.NoError(t, errors.Join(err, streamErr))
			require.Equal(t, c.text, text.String())
			require.Equal(t, c.text+"\t\n", streamed.String())
		} else {
			require.ErrorContains(t, err, "the input f: it is not text")
			require.ErrorContains(t, err, c.refusal)
			require.ErrorContains(t, streamErr, c.refusal)
			require.ErrorContains(t, err, "-encoding raw")
		}

		if app.Decode != nil {
			require.NoError(t, os.WriteFile("f", []byte(c.file), 0o644))
			texts, err := mrtext.TextFiles(app, []string{"f"}, io.Discard)
			require.NoError(t, err)
			require.Equal(t, c.refusal == "", len(texts) == 1, "%.20q", c.file)
		}
	}
	_, err := mrtext.Decoding(echo, "klingon", false)
	require.ErrorContains(t, err, "-encoding klingon: unknown encoding")
}

func TestWords(t *testing.T) {
	app, err := mrtext.Words()
	require.NoError(t, err)
	var words []string
	_, err = app.CallMap("f", "我们用Go。Don't pay 3.50, cafe\u0301!\r\nहिन्दी",
		func(key, _ string) { words = append(words, key) })
	require.NoError(t, err)
	want := []string{"我", "们", "用", "Go", "Don't", "pay", "3.50", "café", "हिन्दी"}
	require.Equal(t, want, words)
}
