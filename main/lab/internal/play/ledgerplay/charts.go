package ledgerplay

import (
	"fmt"
	"math"
	"strconv"

	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
)

// halvingChart shows how the block reward halves and the money supply approaches its limit. It has
// one row for each era (the time between two halvings) that still has a reward.
func halvingChart(params *consensus.Params) play.Panel {
	const secondsPerYear = 365.25 * 24 * 60 * 60
	panel := play.NewTable("play.ledger.halving", "height", "reward", "supply")
	curve := play.Series{
		Name:   play.NewText("play.ledger.halving.supply"),
		Points: [][2]float64{{0, 0}},
	}

	var supply int64
	for eraStart := 0; params.Subsidy(eraStart) > 0; eraStart += params.HalvingInterval {
		nextEra := eraStart + params.HalvingInterval
		supply = params.Supply(nextEra - 1)
		years := float64(int64(nextEra)*params.Spacing()) / secondsPerYear
		millionCoins := float64(supply) / consensus.Coin / 1e6
		curve.Points = append(curve.Points, [2]float64{math.Round(years), millionCoins})
		panel.Rows = append(panel.Rows,
			play.LiteralCells(eraStart, formatCoins(params.Subsidy(eraStart)),
				formatCoins(supply)))
	}

	panel.Note = play.NewText("play.ledger.halving.note",
		"eras", len(panel.Rows), "sum", formatCoins(supply))
	panel.Chart = &play.Chart{
		XLabel: play.NewText("play.ledger.halving.years"),
		YLabel: play.NewText("play.ledger.halving.millions"),
		Series: []play.Series{curve},
	}
	return panel
}

// formatCoins formats an amount of the smallest unit as a number of coins, such as "12.5".
func formatCoins(amount int64) string {
	return strconv.FormatFloat(float64(amount)/consensus.Coin, 'f', -1, 64)
}

// retargetingChart shows how the difficulty adapts after the network's hash power is multiplied by
// powerFactor. The model has no randomness: each block takes exactly its expected time.
func retargetingChart(params *consensus.Params, powerFactor float64) play.Panel {
	const (
		numPeriods   = 8          // a period is the time between two adjustments
		changePeriod = 2          // the period in which the hash power changes
		initialBits  = 0x1b0404cb // compact target, chosen so that difficulty can also fall
	)
	panel := play.NewTable("play.ledger.retargeting", "period", "power", "difficulty", "minutes")
	curve := play.Series{Name: play.NewText("play.ledger.retargeting.minutes")}

	bits := uint32(initialBits)
	power := 1.0
	for period := range numPeriods {
		if period == changePeriod {
			power = powerFactor
		}
		difficulty := float64(blockWork(bits)) / float64(blockWork(initialBits))
		secondsPerBlock := float64(params.Spacing()) * difficulty / power

		// Draw each period as a horizontal step, rounded to tenths of a minute.
		const secondsPerTenthMinute = 6
		x := float64(period)
		minutes := math.Round(secondsPerBlock/secondsPerTenthMinute) / 10
		curve.Points = append(curve.Points, [2]float64{x, minutes}, [2]float64{x + 1, minutes})
		panel.Rows = append(panel.Rows, play.LiteralCells(
			period,
			fmt.Sprintf("×%.2f", power),
			fmt.Sprintf("×%.2f", difficulty),
			fmt.Sprintf("%.1f", secondsPerBlock/60),
		))

		// Bitcoin measures the time from the first to the last block of the period.
		timespan := secondsPerBlock * float64(params.RetargetInterval-1)
		bits = params.NextBits(bits, 0, uint32(timespan))
	}

	panel.Chart = &play.Chart{
		XLabel: play.NewText("play.ledger.retargeting.period"),
		YLabel: curve.Name,
		Series: []play.Series{curve},
	}
	return panel
}
