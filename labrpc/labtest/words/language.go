package words

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// Language identifies the language in which texts are shown. The zero value means that the user has
// not chosen one: commands then print English, and web pages follow the browser's setting.
type Language string

// The supported languages. Chinese is Simplified Chinese.
const (
	English Language = "en"
	Chinese Language = "zh"
)

// Variable is the environment variable that selects the language if the flag -lang is not set.
const Variable = "LAB_LANG"

// localePattern matches a lowercase locale such as "zh_cn.utf-8", and captures its language.
var localePattern = regexp.MustCompile(`^(en|zh)([-_][a-z0-9]{2,8})*(\.[a-z0-9-]+)?$`)

// ParseLanguage returns the language of a tag or locale, such as zh, zh-CN or zh_CN.UTF-8. A blank
// name yields the zero Language.
func ParseLanguage(name string) (Language, error) {
	tag := strings.ToLower(strings.TrimSpace(name))
	if tag == "" {
		return "", nil
	}
	match := localePattern.FindStringSubmatch(tag)
	if match == nil {
		return "", fmt.Errorf("unknown language %q; known: en (English), zh (简体中文)", name)
	}
	return Language(match[1]), nil
}

// Flag defines the flag -lang in flags. Call the returned function after parsing to get the
// language that the flag selects or, if the flag is not set, the language in [Variable].
func Flag(flags *flag.FlagSet) func() (Language, error) {
	value := flags.String("lang", "", "explain in `LANGUAGE`: en or zh (default: $"+Variable+")")
	return func() (Language, error) {
		name := *value
		source := "-lang"
		if name == "" {
			name = os.Getenv(Variable)
			source = Variable
		}
		lang, err := ParseLanguage(name)
		if err != nil {
			return "", fmt.Errorf("%s: %s: %w", flags.Name(), source, err)
		}
		return lang, nil
	}
}
