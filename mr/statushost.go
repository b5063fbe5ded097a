package mr

import (
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// onlyLocalNames refuses a request for any host but an IP address, localhost or this machine's
// name. A foreign web page could otherwise point its own name at loopback, and read the pages (DNS
// rebinding). The kv command has the same rule; no internal package is visible to both.
func onlyLocalNames(pages http.Handler) http.Handler {
	own, _ := os.Hostname()
	names := []string{"", "localhost", own} // HTTP/1.0 needs no host
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := strings.TrimSuffix((&url.URL{Host: r.Host}).Hostname(), ".")
		_, err := netip.ParseAddr(host)
		isAddress := err == nil
		isHost := func(name string) bool { return strings.EqualFold(name, host) }
		if !isAddress && !slices.ContainsFunc(names, isHost) {
			http.Error(w, "Ask for this page as localhost or by its IP address.",
				http.StatusForbidden)
			return
		}
		pages.ServeHTTP(w, r)
	})
}
