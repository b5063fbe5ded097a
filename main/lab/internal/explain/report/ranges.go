package report

import (
	"strconv"
	"strings"
)

// FormatRanges formats ascending numbers, and abbreviates consecutive numbers as a range. With the
// separator ",", the numbers 1, 2, 3 and 7 become "1-3,7".
func FormatRanges(numbers []int, separator string) string {
	var ranges []string
	for len(numbers) > 0 {
		length := 1
		for length < len(numbers) && numbers[length] == numbers[0]+length {
			length++
		}

		text := strconv.Itoa(numbers[0])
		if length > 1 {
			text += "-" + strconv.Itoa(numbers[length-1])
		}
		ranges = append(ranges, text)
		numbers = numbers[length:]
	}
	return strings.Join(ranges, separator)
}
