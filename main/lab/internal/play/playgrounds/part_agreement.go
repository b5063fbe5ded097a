//go:build !part || part_agreement

package playgrounds

func init() {
	All["generals"], All["paxos"], All["pbft"] = startGenerals, startPaxos, startPBFT
}
