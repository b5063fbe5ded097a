package tcp

import (
	"crypto/tls"
	"crypto/x509"
	"log"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCertificateIsValidForItsRoleItsHostsAndTenYears(t *testing.T) {
	// With this setting, package tls leaves Leaf nil.
	t.Setenv("GODEBUG", "x509keypairleaf=0")
	dir, hosts := t.TempDir(), []string{"*.invalid", "192.0.2.1"} // only compared
	require.NoError(t, MakeCerts(dir, Holder{Caller{"p", true}, hosts},
		Holder{Caller{"c", false}, hosts}))
	for name, isPeer := range map[string]bool{"p": true, "c": false} {
		certs, err := LoadCerts(dir, name)
		require.NoError(t, err)
		leaf := certs.own.Leaf
		for _, host := range []string{"localhost", "127.0.0.1", "::1", "a.invalid", "192.0.2.1"} {
			require.Equal(t, isPeer, leaf.VerifyHostname(host) == nil, host)
		}
		_, err = leaf.Verify(x509.VerifyOptions{Roots: certs.authority}) // as a server
		require.Equal(t, isPeer, err == nil)
		require.WithinDuration(t, time.Now().Add(lifetime), leaf.NotAfter, time.Hour)
	}
}

func TestEachProblemWithTheFilesIsLoggedOnceAndTheLastValidPairKept(t *testing.T) {
	logged := new(journal)
	defer log.SetOutput(log.Writer()) // SetDefault redirects it
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(logged, nil)))
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		require.NoError(t, MakeCerts(dir, peer("a")))
		certs, err := LoadCerts(dir, "a")
		require.NoError(t, err)
		valid := certs.reload()
		keeps := func(warnings int) {
			t.Helper()
			for range 2 {
				require.Same(t, valid, certs.reload())
				require.Equal(t, warnings, logged.count("keeping the previous"))
				time.Sleep(time.Hour)
			}
		}
		for i := range 2 { // the same problem is new after a repair
			require.NoError(t, os.Remove(keyFile(dir, "a")))
			require.NoError(t, os.Remove(certFile(dir, "a")))
			keeps(i + 1)
			require.NoError(t, MakeCerts(dir, peer("a")))
			valid = certs.reload()
		}
		time.Sleep(2 * lifetime)
		keeps(3)
	})
}

func TestCertificateThatCannotBeSignedLeavesNoFiles(t *testing.T) {
	dir := t.TempDir()
	template, err := peer("a").template()
	require.NoError(t, err)
	require.Error(t, issue(dir, "a", template, &tls.Certificate{Leaf: template}))
	require.False(t, hasFiles(dir, "a"))
}
