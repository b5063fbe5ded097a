package report

import "6.824/main/internal/screen"

// widest is the length of a line of text, unless the screen is narrower.
const widest = 100

// fold breaks a text into lines: between words, or anywhere between Chinese characters.
func fold(s screen.Screen, text string) string {
	width := widest
	if w := s.Width(); w > 0 {
		width = min(w, widest)
	}
	return screen.Wrap(text, width, "\n")
}
