package handin

import (
	"archive/zip"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/charset"
)

// noFlag is the encoding without -archive-encoding.
var noFlag charset.Encoding

func gbk(t *testing.T) (e charset.Encoding) {
	require.NoError(t, e.Set("gbk"))
	return e
}

// Names in GBK.
const (
	zhangSan = "\xd5\xc5\xc8\xfd" // 张三
	xieQiang = "\xd0\xbb\xc7\xbf" // 谢强, which is also valid UTF-8
	liCheng  = "\xc0\xee\xd5\x5c" // 李誠, which ends in a backslash
	report   = "\xb1\xa8\xb8\xe6" // 报告
)

func TestNameOfASubmissionMustBeDecoded(t *testing.T) {
	const size = uint64(len(code))
	declared := sized("José/raft.go", size)
	declared.Flags = 0x800 // The name is UTF-8.
	headers := []zip.FileHeader{declared, sized(xieQiang+"/raft.go", size),
		sized(liCheng+"/raft.go", size)}
	for class, want := range map[string][]string{
		saved(t, claiming(t, headers...)):                {"José", "李誠", "谢强"},
		files{zhangSan + ".zip": "", "毛茅": ""}.folder(t): {"张三", "毛茅"},
	} {
		_, err := List(t.Context(), class, t.TempDir(), nil, nil, noFlag)
		require.ErrorContains(t, err, "-archive-encoding gbk")

		entries, err := List(t.Context(), class, t.TempDir(), nil, nil, gbk(t))
		require.NoError(t, err)
		var names []string
		for _, e := range entries {
			names = append(names, e.FeedbackDir)
		}
		require.ElementsMatch(t, want, names)
	}
}

func TestNamesInASubmissionNeedNotBeDecoded(t *testing.T) {
	work := files{"raft/raft.go": code, "raft/" + zhangSan + ".go": code, report + ".pdf": ""}
	inFolder := files{}
	for name, text := range work {
		inFolder["li/"+name] = text
	}
	for _, class := range []string{inFolder.folder(t), saved(t, inFolder.zip(t)),
		files{"li.zip": work.zip(t)}.folder(t), files{"li.tgz": work.tar(t)}.folder(t)} {
		unpackWith := func(encoding charset.Encoding) *Copy {
			entries, err := List(t.Context(), class, t.TempDir(), nil, nil, encoding)
			require.NoError(t, err)
			c, err := Unpack(t.Context(), entries[0], t.TempDir(), []string{"raft"}, nil, encoding)
			require.NoError(t, err)
			return c
		}
		c := unpackWith(noFlag)
		require.Equal(t, []string{"raft/raft.go", "raft/⁇D5C5C8FD.go", "⁇B1A8B8E6.pdf"},
			c.fileNames())
		require.Len(t, c.Omitted, 1)
		require.Contains(t, c.Omitted[0], "-archive-encoding gbk")

		c = unpackWith(gbk(t))
		require.Equal(t, []string{"raft/raft.go", "raft/张三.go", "报告.pdf"}, c.fileNames())
		require.Empty(t, c.Omitted)
	}
}

func TestNameThatOnlySeemsHiddenIsNoted(t *testing.T) {
	work := files{"raft/raft.go": code, "raft/" + liCheng + ".go": code}
	c, err := unpack(t, saved(t, work.zip(t)))
	require.NoError(t, err)
	require.Len(t, c.Omitted, 1)
}
