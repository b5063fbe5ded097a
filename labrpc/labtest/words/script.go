package words

import (
	_ "embed"
	"encoding/json"
)

//go:embed words.js
var program string

// Program returns the JavaScript that selects a web page's language. The script declares a
// function named "say", which formats a text, and an object named "language", which holds the
// catalogs.
func Program() string { return program + commonTexts.Script() }

// Script returns JavaScript that registers the texts of c. A page must load the result of
// [Program] first. The script is safe to embed in an HTML script element.
func (c Catalog) Script() string {
	data, _ := json.Marshal(c) // Encoding strings cannot fail.
	return "language.add(" + string(data) + ");\n"
}
