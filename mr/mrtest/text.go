package mrtest

import "strings"

// Text returns a text of about size bytes, whose words are distributed as in a natural language.
// The number selects the text.
func Text(number, size int) string {
	var b strings.Builder
	b.Grow(size + 32)
	x := uint64(number)*0x9e3779b97f4a7c15 + 1
	for b.Len() < size {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
		rank := 40_000 / (1 + x%40_000) // Zipf's law
		rank += x >> 20 % max(rank/8+1, 1) % 3
		for n := rank + 3; n > 0; n /= 26 {
			b.WriteByte("etaoinshrdlucmfwypvbgkjqxz"[n%26])
		}
		switch x >> 40 % 24 {
		case 0:
			b.WriteString(".\n")
		case 1:
			b.WriteString(" naïve ")
		case 2:
			b.WriteString("'s 42, ")
		default:
			b.WriteByte(' ')
		}
	}
	return b.String()
}
