package frontpage

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/play/catalog"
	"6.824/main/lab/internal/playpage"
)

func TestPathTakesAnHourAndPassesEveryPlayground(t *testing.T) {
	var labs []*catalog.Lab
	minutes := 0
	for _, s := range stops {
		labs, minutes = append(labs, s.Labs...), minutes+s.Minutes
	}
	require.ElementsMatch(t, catalog.Labs, labs)
	require.InDelta(t, 60, minutes, 10)
}

func TestFrontLinksOnlyToPagesThatExist(t *testing.T) {
	whole, err := Front(words.Chinese, true)
	require.NoError(t, err)
	require.Contains(t, string(whole), ">比特币没有老板")
	require.Contains(t, string(whole), "const faces =")
	for path, name := range Recorded() {
		if !slices.Contains(otherTours, name) {
			require.Contains(t, string(whole), `href="`+path+`"`)
		}
	}
	quick, err := Front("", false)
	require.NoError(t, err)
	require.NotContains(t, string(quick), "tours/")
	require.Contains(t, string(quick), "lab tour raft")
}

func TestEveryPageHasTheSitesName(t *testing.T) {
	play, err := playpage.Files(words.Catalog{})
	require.NoError(t, err)
	require.Contains(t, string(play["index.html"]), `"../index.html">`+playpage.SiteName+"</a>")
	front, err := Front(words.Chinese, true)
	require.NoError(t, err)
	require.Contains(t, string(front), "<header><b>"+playpage.SiteName+"</b>")
	waiting, err := page{}.render("waiting")
	require.NoError(t, err)
	tour, err := WayBack([]byte("<body>"))
	require.NoError(t, err)
	for _, other := range [][]byte{waiting, tour} {
		require.Contains(t, string(other), `"../index.html">← `+playpage.SiteName+"</a>")
	}
}

func TestOnDemand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outcome, calls := make(chan error), 0
		h := OnDemand(http.NotFoundHandler(), "", func(path string) ([]byte, error) {
			calls++
			return []byte("recorded " + path), <-outcome
		})
		ask := func(method, path string, status int) string {
			t.Helper()
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequest(method, "/"+path, nil))
			synctest.Wait()
			require.Equal(t, status, w.Code)
			require.Equal(t, status == http.StatusAccepted, w.Header().Get("Refresh") != "")
			return w.Body.String()
		}
		require.Contains(t, ask("GET", "", http.StatusOK), Table)
		ask("GET", "tours/other.html", http.StatusNotFound)
		ask("HEAD", Table, http.StatusAccepted)
		require.Zero(t, calls)

		require.Contains(t, ask("GET", Table, http.StatusAccepted), "is being recorded")
		ask("GET", Table, http.StatusAccepted)
		outcome <- errors.New("<no disk>")
		require.Contains(t, ask("GET", Table, http.StatusInternalServerError), "&lt;no disk&gt;")

		ask("GET", Table, http.StatusAccepted)
		outcome <- nil
		for range 2 {
			require.Equal(t, "recorded "+Table, ask("GET", Table, http.StatusOK))
		}
		require.Equal(t, 2, calls)
	})
}
