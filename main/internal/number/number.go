// Package number formats counts, rates and durations for people to read.
package number

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
)

// Count formats a number with thousands separators: 1,234,567.
func Count[T int | int64](n T) string {
	digits := fmt.Sprint(n)
	var b strings.Builder
	for i, d := range digits {
		if i > 0 && (len(digits)-i)%3 == 0 && digits[i-1] != '-' {
			b.WriteByte(',')
		}
		b.WriteRune(d)
	}
	return b.String()
}

// Plural formats a count with its noun: 1 seed, 2 seeds.
func Plural[T int | int64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Count(n) + " " + noun + "s"
}

// Seconds formats a duration: 0.12 s, 12.3 s, 1,234 s.
func Seconds(d time.Duration) string {
	switch s := d.Seconds(); {
	case s < 10:
		return fmt.Sprintf("%.2f s", s)
	case s < 100:
		return fmt.Sprintf("%.1f s", s)
	default:
		return Count(int64(s+0.5)) + " s"
	}
}

// Rate formats a number per second.
func Rate(perSecond float64) string {
	switch {
	case perSecond <= 0:
		return "-"
	case perSecond < 10:
		return fmt.Sprintf("%.1f", perSecond)
	default:
		return Count(int64(perSecond + 0.5))
	}
}

// Clock formats an elapsed time: 0:07, 12:05, 1:02:03.
func Clock(d time.Duration) string {
	s := int(d.Seconds())
	if s < 3600 {
		return fmt.Sprintf("%d:%02d", s/60, s%60)
	}
	return fmt.Sprintf("%d:%02d:%02d", s/3600, s/60%60, s%60)
}

// Seeds is [Plural] for seeds, as a message that can be translated.
func Seeds[T int | int64](n T) contract.Message {
	if n == 1 {
		return contract.Say("1 seed")
	}
	return contract.Say("%s seeds", Count(n))
}

// Scenarios is like [Seeds].
func Scenarios(n int) contract.Message {
	if n == 1 {
		return contract.Say("1 scenario")
	}
	return contract.Say("%s scenarios", Count(n))
}

// Failures is like [Seeds].
func Failures(n int) contract.Message {
	if n == 1 {
		return contract.Say("1 failure")
	}
	return contract.Say("%s failures", Count(n))
}
