package mrtext_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/mrtext"
	"6.824/mr"
)

func TestWhatMapGets(t *testing.T) {
	echo := mr.App{Map: func(t *mr.Task, _, contents string) { t.Emit(contents, "") }}
	for _, c := range []struct {
		encoding, file, text, warning string
		plugin                        bool
	}{
		{file: "\ufeffé", text: "é"},
		{file: "\xff\xfe\x11\x62", text: "我"},
		{file: "\xfe\xff\x62\x11", text: "我", encoding: "gbk"},
		{file: "\ufeff我", text: "我", encoding: "gbk"},
		{file: "c\x00a\x00t\x00", text: "cat"},
		{file: "\xff\xfe\x00\x00\x11\x62\x00\x00", text: "我"},
		{file: "\xce\xd2", text: "我", encoding: "GBK"},
		{file: "\xce\xd2", text: "我", encoding: "cp936"},
		{file: "\xce\xd2", text: "\xce\xd2", warning: "is not UTF-8: name its encoding"},
		{file: "\xce", text: "\ufffd", encoding: "gbk", warning: "is not valid gbk"},
		{file: "é", text: "Ã©", encoding: "latin1", warning: "looks like UTF-8"},
		{file: "PK\x03\x04\x00", text: "PK\x03\x04\x00", warning: "is a zip archive"},
		{file: "\x00\x00", text: "\x00\x00", warning: "is not text"},
		{file: "\xff\xfea\x00", text: "\xff\xfea\x00", encoding: "raw"},
		{file: "\xff\xfea\x00", text: "\xff\xfea\x00", plugin: true, warning: "is not UTF-8 text"},
		{file: "\xff\xfea\x00", text: "a", plugin: true, encoding: "auto"},
	} {
		app, err := mrtext.Decoding(echo, c.encoding, c.plugin)
		require.NoError(t, err)
		var text, warnings strings.Builder
		counters, err := app.CallMap("f", c.file, func(key, _ string) { text.WriteString(key) })
		require.NoError(t, err)
		require.Equal(t, c.text, text.String())
		require.Empty(t, mrtext.Warn(&warnings, counters))
		if c.warning == "" {
			require.Empty(t, warnings.String())
		} else {
			require.Regexp(t, `^warning: "f" `+c.warning+".*\n$", warnings.String())
		}

		var out, stderr strings.Builder
		require.NoError(t, mrtext.StreamMap(app, "f", strings.NewReader(c.file), &out, &stderr))
		require.Equal(t, c.text+"\t\n", out.String())
		require.Equal(t, warnings.String(), stderr.String())
	}
	for _, name := range []string{"klingon", "utf-7", "iso-2022-kr"} {
		_, err := mrtext.Decoding(echo, name, false)
		require.ErrorContains(t, err, "unknown -encoding")
	}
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
