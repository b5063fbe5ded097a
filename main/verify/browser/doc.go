// Package browser tests the page of lab view in a real Chromium. It is a module of its own because
// of the driver. The tests need chromium on PATH (Debian: apt-get install chromium). Without it
// they are skipped, unless CHROMIUM=required is set. This package is not a stable API.
//
//	make browser                                        # from the root of the module
//	go test -C main/verify/browser -shots DIR                  # keep screenshots
//	go test -C main/verify/browser -run '^$' -bench . -benchtime 5x
package browser
