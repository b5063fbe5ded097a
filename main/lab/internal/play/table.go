package play

import "fmt"

// Table returns a panel without rows. Its texts have the keys key.title, key.note and key.COLUMN.
func Table(key string, columns ...string) Panel {
	p := Panel{Title: Say(key + ".title"), Note: Say(key + ".note")}
	for _, c := range columns {
		p.Columns = append(p.Columns, Say(key+"."+c))
	}
	return p
}

// Literals returns cells that are not translated.
func Literals(values ...any) (cells []Cell) {
	for _, v := range values {
		cells = append(cells, Cell{Literal: fmt.Sprint(v)})
	}
	return cells
}
