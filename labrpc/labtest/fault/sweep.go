package fault

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A sweep is a setting in which one number is a range, as in "drop=0%..50%", or a list, as in
// "slow-disk:1ms,10ms,100ms=leader". Each seed then runs once for each value.

const (
	valuesOfRange = 6 // evenly spaced, with both ends
	mostValues    = 50
)

const (
	number = `\d*\.?\d+(?:%|[a-zµ]+(?:\d+[a-z]+)*)?`
	// Only a list may follow @, since a range of times says how long a fault lasts.
	rangePattern = `[=:/+](` + number + `\.\.` + number + `)`
	listPattern  = `(?:[=:/+@]|\.\.)(` + number + `(?:,` + number + `)+)`
)

// A Point is one value of a sweep, with all settings for that value.
type Point struct {
	Value string
	Added Added
}

// splitSettings splits a text at its commas, except at those within a list of values.
func splitSettings(text string) (settings []string) {
	endsInNumber := regexp.MustCompile(`[=:/+@.,]` + number + `$`)
	beginsWithNumber := regexp.MustCompile(`^` + number + `($|[=@/]|\.\.)`)
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		last := len(settings) - 1
		if last >= 0 && endsInNumber.MatchString(settings[last]) &&
			beginsWithNumber.MatchString(part) {
			settings[last] += "," + part
		} else {
			settings = append(settings, part)
		}
	}
	return settings
}

// cutValues splits a setting around its range or list. values is "" if it has neither.
func cutValues(setting string) (before, values, after string) {
	at := regexp.MustCompile(rangePattern + "|" + listPattern).FindStringSubmatchIndex(setting)
	isFile := strings.HasPrefix(setting, fileSetting+"=") || !strings.Contains(setting, "=")
	if at == nil || isFile {
		return setting, "", ""
	}
	from, to := max(at[2], at[4]), max(at[3], at[5])
	return setting[:from], setting[from:to], setting[to:]
}

// setSwept stores a setting that has a range or a list.
func (a *Added) setSwept(setting string) error {
	_, _, after := cutValues(setting)
	if _, more, _ := cutValues("=" + after); more != "" || a.Swept != "" {
		return errors.New("only one value may be a range or a list")
	}
	a.Swept = setting
	return nil
}

// Variable returns a.Swept with an X in place of its values, as in "drop=X".
func (a Added) Variable() string {
	before, _, after := cutValues(a.Swept)
	return before + "X" + after
}

// Points returns the settings for each value of a.Swept, or only a itself if there is no sweep.
// With the value 0, a setting that needs more is left out.
func (a Added) Points() (points []Point, err error) {
	if a.Swept == "" {
		return []Point{{Added: a}}, nil
	}
	before, list, after := cutValues(a.Swept)
	values, err := parseValues(list)
	if err != nil {
		return nil, err
	}
	if strings.HasSuffix(before, "/") && unitOf(values[0]) == "" {
		return nil, fmt.Errorf("%s: a fault names one machine, or all that end in *", a.Swept)
	}
	a.Swept = ""
	for _, value := range values {
		point := a
		name, rest, _ := strings.Cut(before+value+after, "=")
		mayBeLeftOut := isZero(value) && name != "for" // which would make the faults last longer
		err := point.set(name, rest)
		if err != nil && !mayBeLeftOut && !errors.Is(err, errNoSkew) {
			return nil, err
		}
		point.Control = point.Control || point.IsZero()
		points = append(points, Point{Value: value, Added: point})
	}
	return points, nil
}

// parseValues returns the values of a range or a list. One without a unit gets that of the last.
func parseValues(text string) ([]string, error) {
	values := strings.Split(strings.Replace(text, "..", ",", 1), ",")
	for i, value := range values {
		if unitOf(value) == "" {
			values[i] += unitOf(values[len(values)-1])
		}
	}
	if strings.Contains(text, "..") {
		if values = spread(values[0], values[1]); values == nil {
			return nil, fmt.Errorf("the ends of the range %s are not of one kind", text)
		}
	}
	if len(values) > mostValues {
		return nil, fmt.Errorf("a list has at most %d values, not %d", mostValues, len(values))
	}
	if len(slices.Compact(slices.Sorted(slices.Values(values)))) < len(values) {
		return nil, fmt.Errorf("%s has a value twice", text)
	}
	return values, nil
}

// spread returns the values of a range, or nil unless its ends are two times, shares or factors.
func spread(first, last string) (values []string) {
	from, fromErr := time.ParseDuration(first)
	to, toErr := time.ParseDuration(last)
	areTimes := fromErr == nil && toErr == nil && unitOf(last) != ""
	low, lowErr := strconv.ParseFloat(strings.TrimSuffix(first, unitOf(last)), 64)
	high, highErr := strconv.ParseFloat(strings.TrimSuffix(last, unitOf(last)), 64)
	const steps = valuesOfRange - 1
	for i := range valuesOfRange {
		switch {
		case areTimes:
			values = append(values, (from + (to-from)/steps*time.Duration(i)).String())
		case lowErr == nil && highErr == nil:
			value := low + (high-low)*float64(i)/steps
			values = append(values, strconv.FormatFloat(value, 'f', -1, 32)+unitOf(last))
		}
	}
	return values
}

// unitOf returns what follows the last digit of a value.
func unitOf(value string) string { return value[strings.LastIndexAny(value, "0123456789")+1:] }

// isZero reports whether all digits of a value are 0.
func isZero(value string) bool { return !strings.ContainsAny(value, "123456789") }
