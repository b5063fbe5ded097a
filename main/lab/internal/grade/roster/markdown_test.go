package roster

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMarkdownIsNoStudent(t *testing.T) {
	for _, text := range []string{
		"```csv\nid,name\n1,Ann\n2,Bob\n```\n",
		"The class:\r\n\r\n~~~\r\nid;name\r\n1;Ann\r\n2;Bob\r\n~~~;\r\n",
		"```\nid,name\n1,Ann\n```\n\n``` csv\nid,name\n2,Bob\n```",
		"| id | name |\n|---:|:---|\n| 1 | Ann |\n| 2 | Bob |\n",
		"id,name,comment\n1,Ann,\"see\n```\ncode\"\n2,Bob,```",
	} {
		r := mustRead(t, text)
		require.Equal(t, "[Ann (1) Bob (2)]", fmt.Sprint(r.students), text)
	}

	_, err := read(t, "```\nid,name\n1,Ann\n```\n2,Bob")
	require.ErrorContains(t, err, "line 5 is outside the Markdown code fence")
}
