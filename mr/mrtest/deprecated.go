package mrtest

import (
	"slices"

	"6.824/labrpc/labtest"
)

// abilities returns the abilities that the deprecated fields claim.
func (im Implementation) abilities() (claimed []labtest.Ability) {
	for ability, has := range map[labtest.Ability]bool{
		Heartbeats: im.Beats, Journal: im.Journals, Reexecution: im.Rebuilds,
		Backups: im.Backups, Skipping: im.Skips, Locality: im.Locates,
	} {
		if has {
			claimed = append(claimed, ability)
		}
	}
	slices.Sort(claimed)
	return claimed
}
