package translation

import (
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc/labtest/words"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/service"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/streamlet"
	"6.824/main/agreement/zab"
	"6.824/mr"
	"6.824/pow"
	"6.824/raft"
	"6.824/shardctrler"
	"6.824/shardkv"
)

const pageDir = root + "/labrpc/labtest/view/page"

// A phrase is a line of the chat's phrases.txt.
type phrase struct {
	key    string
	fields []string // of its conditions and placeholders
	always bool     // it has no condition on a value
}

// readPhrases returns the phrases by method and direction, as in "Raft.RequestVote<".
func readPhrases(t *testing.T) map[string][]phrase {
	texts := words.MustLoad(os.DirFS(pageDir), "phrases.words")
	file, err := os.ReadFile(pageDir + "/phrases.txt")
	require.NoError(t, err)
	all, used := map[string][]phrase{}, map[string]bool{}
	var methods []string
	listing := false
	for line := range strings.Lines(string(file)) {
		parts := strings.Fields(strings.Trim(line, "[]\r\n"))
		if line[0] == '[' && !listing {
			methods = nil
		}
		if listing = line[0] == '['; listing {
			methods = append(methods, parts...)
		}
		if line[0] != '<' && line[0] != '>' {
			continue
		}
		p := phrase{key: "chat." + parts[1], always: !strings.ContainsAny(line[1:], "=>")}
		assert.True(t, texts.Has(p.key), "phrases.txt has the unknown key %s", p.key)
		used[p.key], p.fields = true, words.Placeholders(texts[p.key].English)
		for _, condition := range parts[2:] {
			condition, _, _ = strings.Cut(strings.Replace(condition, "!=", "=", 1), "=")
			p.fields = append(p.fields, strings.Split(condition, ">")...)
		}
		for _, m := range methods {
			all[m+parts[0]] = append(all[m+parts[0]], p)
		}
	}
	for key := range texts {
		assert.True(t, used[key], "no message gets the sentence %s", key)
	}
	return all
}

// fits reports whether a type of message has all fields of a phrase.
func (p phrase) fits(message, request reflect.Type) bool {
	return !slices.ContainsFunc(p.fields, func(path string) bool {
		at := message
		if rest, ok := strings.CutPrefix(path, "request_"); ok {
			at, path = request, rest
		}
		for step := range strings.SplitSeq(path, "_") {
			if at.Kind() == reflect.Pointer {
				at = at.Elem()
			}
			if packed, ok := reflect.Zero(at).Interface().(interface{ TraceValue() any }); ok {
				at = reflect.TypeOf(packed.TraceValue())
			}
			if at.Kind() != reflect.Struct {
				return step != "length" && step != "keys"
			}
			field, ok := at.FieldByName(step)
			if !ok {
				return true
			}
			at = field.Type
		}
		return false
	})
}

// Each type of message needs a sentence that applies whatever its values are.
func TestEveryMessageHasASentence(t *testing.T) {
	phrases := readPhrases(t)
	fitted := map[string]bool{}
	for _, receiver := range []any{&raft.Raft{}, &kvraft.KVServer{}, &shardctrler.ShardCtrler{},
		&shardkv.ShardKV{}, &mr.Coordinator{}, &pow.Node{}, &generals.Replica{}, &paxos.Replica{},
		&pbft.Replica{}, &zab.Replica{}, &stake.Replica{}, &streamlet.Replica{},
		&service.Client{}} {
		server := reflect.TypeOf(receiver)
		for m := range server.Methods() {
			in := m.Type.NumIn() // with the receiver; handlers are as labrpc.MakeService has them
			if in < 2 || in > 3 || m.Type.NumOut() > 0 ||
				m.Type.In(in-1).Kind() != reflect.Pointer {
				continue
			}
			for i, direction := range []string{">", "<"}[:in-1] {
				name, covered := server.Elem().Name()+"."+m.Name+direction, false
				for _, p := range phrases[name] {
					if p.fits(m.Type.In(1+i), m.Type.In(1)) {
						fitted[p.key], covered = true, covered || p.always
					}
				}
				assert.True(t, covered, "%s, a %v, has no sentence", name, m.Type.In(1+i))
			}
		}
	}
	for name, list := range phrases {
		for _, p := range list {
			assert.True(t, fitted[p.key] || ofNewerLabs.MatchString(name),
				"%s has no fields %v for %s", name, p.fields, p.key)
		}
	}
}

// ofNewerLabs matches the messages that only the module 6.5840 has, or students' code.
var ofNewerLabs = regexp.MustCompile(`\.(Get|Put|Append|PutAppend|Query|[A-Za-z]+Shard)[<>]$`)

// The newer labs are a module of their own, so their handlers are found in their source.
func TestEveryNewerMessageHasASentence(t *testing.T) {
	phrases, found := readPhrases(t), 0
	handler := regexp.MustCompile(`func \(\w+ \*KVServer\) ([A-Z]\w+)\(args `)
	eachFile(t, ".go", func(name, text string) {
		if !strings.HasPrefix(name, "main/6.5840/") || strings.Contains(name, "test/") {
			return
		}
		for _, m := range handler.FindAllStringSubmatch(text, -1) {
			found++
			for _, direction := range []string{">", "<"} {
				assert.True(t, slices.ContainsFunc(phrases["KVServer."+m[1]+direction],
					func(p phrase) bool { return p.always }), "%s: %s%s", name, m[1], direction)
			}
		}
	})
	require.Positive(t, found)
}
