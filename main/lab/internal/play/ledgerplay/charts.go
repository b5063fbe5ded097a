package ledgerplay

import (
	"fmt"
	"math"
	"strconv"

	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
)

// chart answers the queries for pictures. Both use the rules of Bitcoin's main network.
func chart(a play.Action) []play.Panel {
	if a.Op == "halving" {
		return []play.Panel{halving(consensus.MainNet())}
	}
	return []play.Panel{retargeting(consensus.MainNet(), float64(a.Int("percent"))/100)}
}

// halving shows the reward and the supply at the end of each era that has a reward.
func halving(p *consensus.Params) play.Panel {
	const year = 365.25 * 24 * 60 * 60
	panel := play.Table("play.ledger.halving", "height", "reward", "supply")
	supply := play.Series{Name: play.Say("play.ledger.halving.supply"), Points: [][2]float64{{}}}
	var total int64
	for from := 0; p.Subsidy(from) > 0; from += p.HalvingInterval {
		next := from + p.HalvingInterval
		total = p.Supply(next - 1)
		years := float64(int64(next)*p.Spacing()) / year
		millions := float64(total) / consensus.Coin / 1e6
		supply.Points = append(supply.Points, [2]float64{math.Round(years), millions})
		panel.Rows = append(panel.Rows,
			play.Literals(from, inCoins(p.Subsidy(from)), inCoins(total)))
	}
	panel.Note = play.Say("play.ledger.halving.note", "eras", len(panel.Rows),
		"sum", inCoins(total))
	panel.Chart = &play.Chart{X: play.Say("play.ledger.halving.years"),
		Y: play.Say("play.ledger.halving.millions"), Series: []play.Series{supply}}
	return panel
}

func inCoins(amount int64) string {
	return strconv.FormatFloat(float64(amount)/consensus.Coin, 'f', -1, 64)
}

// retargeting shows how the difficulty follows the hash power, which changes by a factor after two
// periods. Each block takes exactly the time that is to be expected.
func retargeting(p *consensus.Params, factor float64) play.Panel {
	const (
		periods, change = 8, 2
		firstBits       = 0x1b0404cb // far enough from the easiest target
	)
	work := func(bits uint32) float64 {
		return float64(consensus.Work(targetOf(&consensus.Header{Bits: bits}))[0])
	}
	panel := play.Table("play.ledger.retargeting", "period", "power", "difficulty", "minutes")
	minutes := play.Series{Name: play.Say("play.ledger.retargeting.minutes")}
	bits := uint32(firstBits)
	power := 1.0
	for period := range periods {
		if period == change {
			power = factor
		}
		difficulty := work(bits) / work(firstBits)
		seconds := float64(p.Spacing()) * difficulty / power
		x := float64(period)
		y := math.Round(seconds/6) / 10
		minutes.Points = append(minutes.Points, [2]float64{x, y}, [2]float64{x + 1, y})
		panel.Rows = append(panel.Rows, play.Literals(period, fmt.Sprintf("×%.2f", power),
			fmt.Sprintf("×%.2f", difficulty), fmt.Sprintf("%.1f", seconds/60)))
		bits = p.NextBits(bits, 0, uint32(seconds*float64(p.RetargetInterval-1)))
	}
	panel.Chart = &play.Chart{X: play.Say("play.ledger.retargeting.period"),
		Y: minutes.Name, Series: []play.Series{minutes}}
	return panel
}
