package words

import (
	_ "embed"
	"encoding/json"
)

//go:embed words.js
var program string

// Program returns the JavaScript that selects a web page's language. It declares the function say,
// which formats a text, and the object language, which holds the catalogs.
func Program() string { return program + commonTexts.Script() }

// Script returns JavaScript that registers the texts of c. It must run after [Program], and is safe
// to embed in an HTML script element.
func (c Catalog) Script() string {
	data, _ := json.Marshal(c) // Encoding strings cannot fail.
	return "language.add(" + string(data) + ");\n"
}
