package report

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"6.824/main/agreement/internal/trial"
	"6.824/main/internal/table"
	"6.824/pow/powtest"
)

// Proof of work never makes a decision final. The odds are how likely an attacker undoes a
// payment.

var (
	oddsTitle = text{"How final proof of work is", "工作量证明的最终性"}
	oddsAbout = text{"How long a payment waits for its confirmations (measured, with the " +
		"smallest n), and how often an attacker with 10 or 30 % of the hash power then undoes " +
		"it. These odds are a model, without nodes or a network: a million races of coin flips " +
		"each, beside the formulas of Nakamoto (2008) and Rosenfeld (2012). Nakamoto lets the " +
		"attacker win a tie, and Rosenfeld gives it a block in advance. In the model it starts " +
		"level and must get ahead, since nodes keep the block that they saw first.",
		"表中是一笔付款等到几个确认要多久（取最小的 n 实测），" +
			"以及掌握 10% 或 30% 算力的攻击者此后还有多大把握撤销它。" +
			"概率来自模型，没有运行节点和网络：每种情况用抛硬币模拟一百万场比赛，" +
			"再与中本聪（2008）和 Rosenfeld（2012）的公式对照。" +
			"中本聪假定攻击者追平就算赢，Rosenfeld 让攻击者先挖好一个区块；" +
			"模型里双方同时起跑，攻击者必须反超，因为节点只认先看到的区块。"}
)

// attackers are shares of the hash power.
var attackers = []float64{.1, .3}

// odds returns the table of the odds, nil if it would be out of place.
func (r Report) odds() *table.Table {
	i := slices.IndexFunc(r.Results, func(r trial.Result) bool { return len(r.Waits) > 0 })
	if i < 0 {
		return nil
	}
	heads := []table.Column{{Header: r.in(text{"blocks", "确认数"}), AlignRight: true},
		{Header: r.in(text{"after", "等待"}), AlignRight: true}}
	for _, q := range attackers {
		model := fmt.Sprintf("%.0f %% %s", 100*q, r.in(text{"model", "模型"}))
		for _, head := range []string{model, r.in(text{"Nakamoto", "中本聪"}), "Rosenfeld"} {
			heads = append(heads, table.Column{Header: head, AlignRight: true})
		}
	}
	t := table.New(heads...)
	for k, wait := range r.Results[i].Waits {
		row := []any{k + 1, wait.Round(time.Second)}
		for _, q := range attackers {
			row = append(row, percent(undoes(q, k+1)), percent(powtest.Nakamoto(q, k+1)),
				percent(powtest.Rosenfeld(q, k+1)))
		}
		t.AddRow(row...)
	}
	return t
}

// raced keeps the results of undoes: a report shows them in the terminal and in two languages.
var raced sync.Map

// undoes is [trial.Undoes], computed once.
func undoes(q float64, blocks int) float64 {
	key := [2]float64{q, float64(blocks)}
	odds, ok := raced.Load(key)
	if !ok {
		odds = trial.Undoes(q, blocks)
		raced.Store(key, odds)
	}
	return odds.(float64)
}

// percent formats a probability with two digits.
func percent(p float64) string { return strconv.FormatFloat(100*p, 'g', 2, 64) + " %" }
