package status

import (
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// OnlyLocalNames refuses a request for any host but an IP address, localhost, this machine's name
// and the one that the operator has given. A foreign web page could otherwise point its own name
// at loopback, and read the pages (DNS rebinding). Package mr has the same rule.
func OnlyLocalNames(pages http.Handler, given string) http.Handler {
	own, _ := os.Hostname()
	names := []string{"", "localhost", own, given} // HTTP/1.0 needs no host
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
