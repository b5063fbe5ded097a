package instrument

import (
	"fmt"
	"go/ast"
	"go/parser"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSendsOfOneWayMessages(t *testing.T) {
	for code, want := range map[string]string{
		`p.Send("Put", v)`:                   "Put true",
		`go p.Send("Node.Put", v)`:           "Node.Put true",
		`defer p.Send(method, v)`:            " true",
		`k := n.broadcast(1, "Node.Put", v)`: "Node.Put true",
		`n.sendVote(1, v)`:                   " false",
		`os.Remove("state.json")`:            " false",
	} {
		fn, err := parser.ParseExpr("func() {" + code + "}")
		require.NoError(t, err)
		method, sends := sentTo(fn.(*ast.FuncLit).Body.List[0])
		require.Equal(t, want, fmt.Sprint(method, " ", sends), code)
	}
}
