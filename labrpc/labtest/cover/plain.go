//go:build !race

package cover

func hideFromRace() {}
func showToRace()   {}
