package wording

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

// Rounded rounds d to three significant digits, or to whole seconds if that is more precise.
func Rounded(d time.Duration) time.Duration {
	unit := time.Nanosecond
	for d/unit >= 1000 && unit < time.Second {
		unit *= 10
	}
	return d.Round(unit)
}

// percent formats a ratio with up to four significant digits, as in "30%" for 0.3.
func percent(ratio float64) string {
	if ratio >= 10 { // The verb %g would use an exponent for large numbers.
		return fmt.Sprintf("%.0f%%", 100*ratio)
	}
	return fmt.Sprintf("%.4g%%", 100*ratio)
}

func bytesPerSecond(rate int) string {
	switch {
	case rate >= 1e6:
		return fmt.Sprintf("%.1f MB/s", float64(rate)/1e6)
	case rate >= 1e4:
		return strconv.Itoa(rate/1e3) + " kB/s"
	}
	return strconv.Itoa(rate) + " B/s"
}

// distribution describes the durations that d yields, as in "up to 50ms".
func distribution(d labrpc.Dist) contract.Message {
	// A Dist hides its parameters, but they follow from its quantiles. The first argument of
	// Sample chooses between the long and the short half of a bimodal distribution.
	const (
		longHalf        = 0
		shortHalf       = 1 - 1e-9
		median          = 0.5
		exponentialMean = 0.63212 // 1 - 1/e
	)
	quantile := func(half, q float64) time.Duration { return Rounded(d.Sample(half, q)) }

	shape, _, _ := strings.Cut(d.String(), "(")
	switch shape {
	case "uniform":
		shortest, longest := quantile(shortHalf, 0), quantile(shortHalf, 1)
		if shortest == 0 {
			return contract.Say("up to %v", longest)
		}
		return contract.Say("%v–%v", shortest, longest)
	case "exponential":
		return contract.Say("%v on average", quantile(shortHalf, exponentialMean))
	case "bimodal":
		return contract.Say("about %v or sometimes %v", quantile(shortHalf, median),
			quantile(longHalf, median))
	}
	return contract.Say("%v", quantile(shortHalf, median))
}
