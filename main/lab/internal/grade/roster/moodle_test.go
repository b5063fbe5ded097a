package roster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/grade/handin"
)

// sheet returns a worksheet whose headers mean nothing. Its rows are formats for the participant's
// number, from 1, and a value.
func sheet(format string, values ...string) string {
	var text string
	for i := range strings.Count(format, ";") + 1 {
		text += fmt.Sprintf("h%c;", 'a'+i)
	}
	text = strings.TrimSuffix(text, ";")
	for i, value := range values {
		text += "\n" + fmt.Sprintf(format, i+1, value)
	}
	return text
}

// authors returns the identifiers of the students whom each upload, NAME_ID, is surely from.
func authors(r *Roster, uploads ...string) (all []string) {
	senders := map[string]handin.Sender{}
	for _, upload := range uploads {
		name, id, _ := strings.Cut(upload, "_")
		senders[upload] = handin.Sender{System: handin.Moodle, Name: name, ID: id}
	}
	b := book(senders)
	r.Assign(&b)
	for _, upload := range uploads {
		all = append(all, b.Authors[upload].ID)
	}
	return all
}

func TestWorksheetIsKnownByItsForm(t *testing.T) {
	const when = "Montag, 2. Dezember 2024, 10:37"
	for _, c := range [][2]string{
		{"Teilnehmer/in%d;%s;a@b;ok;;20,00;Ja;" + when + ";-;- gut",
			`Teilnehmer/in1,Ann,a@b,ok,10,"20,00",Ja,"` + when + `",-`},
		{"Người tham gia %d;%s;ok;3;20;Có;2.12.24 9:05;3.12.24 9:05;",
			"Người tham gia 1,Ann,ok,10,20,Có,2.12.24 9:05,3.12.24 9:05"},
		{"参加者%d;%s;5;7;ok;-;-;-;;20;未採点;可;-;=1;-;5",
			"参加者1,Ann,5,7,ok,-,-,-,10,20,未採点,可,-,=1,-"},
		{"Talaba%d;%s;ok;;20;ha;-;۲ ۱۴۰۳ ۱۰:۳۷;x", "Talaba1,Ann,ok,10,20,ha,-,۲ ۱۴۰۳ ۱۰:۳۷"},
		// Without the time of the submission, any column may be the last that the import needs.
		{"Elev%d;%s;ok;;20;Ja;-;- bra", "Elev1,Ann,ok,10,20,Ja,-,- bra"},
	} {
		format, want := c[0], c[1]
		r := mustRead(t, sheet(format, "Ann", "Bob"))
		b := book(map[string]handin.Sender{"a": {System: handin.Moodle, ID: "1", Name: "Ann"}})
		_, rows, _ := strings.Cut(uploaded(t, r, b, ""), "\n")
		require.Equal(t, want+"\n", rows)
	}
	_, err := read(t, sheet("Elev%d;%s;ok;;20;Ja;-;-", "Ann", "Bob")+"\nSumma;;;3")
	require.ErrorContains(t, err, `line 4: "Summa" is no participant`)
	_, err = mustRead(t, sheet("Elev%d;%s;ok;;bra eller ej;Ja;-;-", "Ann")).GradeColumn("")
	require.ErrorContains(t, err, "must be graded by points")
	column, err := mustRead(t,
		sheet("Elev%d;N%[1]d;ok;%s;20;Ja;45628,44;-", "n/a", "", "3")).GradeColumn("")
	require.NoError(t, err)
	require.Equal(t, 3, column)

	for _, format := range []string{"student%d;%s;A;3;20;yes;x", "S%d;%s;A;3;20;yes;-;-"} {
		text := strings.Replace(sheet(format, "Ann", "Bob"), "ha;hb", "id;name", 1)
		require.Empty(t, mustRead(t, text).system, text)
	}
}

func TestGroupsOfMoodle(t *testing.T) {
	for _, marker := range []string{"", "Prof;"} {
		r := mustRead(t, sheet("Elev%d;N%[1]d;ok;%s;"+marker+";20;Ja;-;-",
			"C++", "C#", "C++", "🚀", "🔥", "R&D_1/2", "4", "a:b", "ab"))
		require.Equal(t, []string{"Elev1 / Elev3", "Elev2", "Elev4", "Elev6", "Elev7", "", ""},
			authors(r, "C++_2", "C#_1", "🚀_5", "Ramp;D 12_9", "4_4", "ab_3", "⭐_8"))
	}
	r := mustRead(t, sheet("Elev%d;%s;ok;Prof;;20;Ja;-;-", "Ann", "Bob", "Eve"))
	require.Equal(t, []string{"Elev1", "Elev2", ""}, authors(r, "Ann_1", "Bob_2", "Prof_9"),
		"a marker is no group")
}

func TestAnonymousStudentsOfMoodle(t *testing.T) {
	r := mustRead(t, sheet("Teilnehmer/in%d;%s;;20;Ja;-;-", "ok", "ok", "ok"))
	require.Empty(t, r.students[0].name)
	require.Equal(t, []string{"Teilnehmer/in2"}, authors(r, "Teilnehmerin_2"))
	require.Equal(t, []string{"Teilnehmer/in1", "Teilnehmer/in2", "Teilnehmer/in3"},
		authors(r, "Person_1", "Person_2", "Person_3"))
}

func TestMaximumOfMoodleHasAnyNumberOfDecimals(t *testing.T) {
	for maximum, want := range map[string]float64{"20": 20, "20,0": 20, "20,000": 20, "7.500": 7.5,
		"20.00000": 20, "1000,00": 1000, "1.000,00": 1000} {
		got, err := mustRead(t, sheet("Elev%d;Ann;ok;;%s;Ja;-;-", maximum)).pointsPossible(3)
		require.NoError(t, err)
		require.Equal(t, want, got, maximum)
	}
}

// A spreadsheet may save a time as a count of days, here behind an empty online text.
func TestTimeIsNoMaximum(t *testing.T) {
	r := mustRead(t, sheet("Elev%d;%s;ok;;20;Ja;45628,44;;45630,5;", "Ann", "Bob"))
	require.Equal(t, 3, r.worksheet.grade)
}
