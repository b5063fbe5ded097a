package frontpage

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
)

func TestPathTakesAnHourAndPassesEveryPlayground(t *testing.T) {
	var labs []*catalog.Lab
	minutes := 0
	for _, s := range topics {
		labs, minutes = append(labs, s.Labs...), minutes+s.Minutes
	}
	require.ElementsMatch(t, catalog.Labs, labs)
	require.InDelta(t, 60, minutes, 10)
}

func TestFrontLinksOnlyToPagesThatExist(t *testing.T) {
	whole, err := RenderFront(words.Chinese, true)
	require.NoError(t, err)
	require.Contains(t, string(whole), ">比特币没有老板")
	require.Contains(t, string(whole), "const faces =")
	for path, name := range SimulationPages() {
		if !slices.Contains(otherTours, name) {
			require.Contains(t, string(whole), `href="`+path+`"`)
		}
	}
	quick, err := RenderFront("", false)
	require.NoError(t, err)
	require.NotContains(t, string(quick), "tours/")
	require.Contains(t, string(quick), "lab tour raft")
}

func TestEveryPageHasTheSitesName(t *testing.T) {
	play, err := playpage.Files(words.Catalog{})
	require.NoError(t, err)
	require.Contains(t, string(play["index.html"]), `"../index.html">`+playpage.SiteName+"</a>")
	front, err := RenderFront(words.Chinese, true)
	require.NoError(t, err)
	require.Contains(t, string(front), "<header><b>"+playpage.SiteName+"</b>")
	waiting, err := RenderPlaceholder("", site.Status{})
	require.NoError(t, err)
	tour, err := AddHomeLink([]byte("<body>"))
	require.NoError(t, err)
	for _, other := range [][]byte{waiting, tour} {
		require.Contains(t, string(other), `"../index.html">← `+playpage.SiteName+"</a>")
	}
}

func TestWaitingShowsProgressOrFailure(t *testing.T) {
	page, err := RenderPlaceholder(words.Chinese, site.Status{Seconds: 7,
		Step: site.Step{Activity: site.Recording, Done: 3, Total: 9}})
	require.NoError(t, err)
	for _, want := range []string{`"en" hidden>3 of 9 runs recorded<`, `"zh">已录制 3/9 次运行<`,
		"· 7 ", `value="3" max="9"`} {
		require.Contains(t, string(page), want)
	}
	page, err = RenderPlaceholder("", site.Status{Failure: "<no disk>"})
	require.NoError(t, err)
	require.Contains(t, string(page), "<pre>&lt;no disk&gt;</pre>")
	require.NotContains(t, string(page), "<progress")
}
