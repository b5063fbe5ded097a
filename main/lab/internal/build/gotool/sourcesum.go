package gotool

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"os"
	"path/filepath"
)

// sourceSumSize is the number of bytes of the SHA-256 hash that [Tool.SourceSum] keeps.
const sourceSumSize = 8

// SourceSum returns a hexadecimal checksum of the sources of pkg's test binary. It covers the Go
// version, the versions of downloaded modules, and the files of local packages. Unlike a hash of
// the binary, it does not depend on where the sources are stored.
func (t Tool) SourceSum(ctx context.Context, pkg string) (string, error) {
	goVersion, stderr, err := t.run(ctx, nil, "env", "GOVERSION")
	if err != nil {
		return "", fmt.Errorf("go env: %s", failureMessage(stderr, err))
	}

	const fields = "ImportPath,Dir,GoFiles,CgoFiles,SFiles,HFiles,CFiles,EmbedFiles," +
		"Module,Standard"
	stdout, stderr, err := t.run(ctx, nil, "list", "-test", "-deps", "-json="+fields, pkg)
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if err != nil {
		return "", fmt.Errorf("go list: %s", failureMessage(stderr, err))
	}
	packages, err := decodeList[dependency](stdout)
	if err != nil {
		return "", err
	}

	sum := sha256.New()
	sum.Write(goVersion)
	for _, dep := range packages {
		if err := hashPackage(sum, dep); err != nil {
			return "", err
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:sourceSumSize]), nil
}

// hashPackage adds pkg to sum: its module version if it was downloaded, and otherwise its files.
func hashPackage(sum hash.Hash, pkg dependency) error {
	if pkg.Standard || pkg.isTestMain() {
		return nil // determined by the Go version and the other packages
	}
	if module := pkg.Module; module != nil {
		if module.Replace != nil && module.Replace.Version != "" {
			fmt.Fprintln(sum, pkg.ImportPath, module.Replace.Path, module.Replace.Version)
			return nil
		}
		if module.Replace == nil && module.Version != "" {
			fmt.Fprintln(sum, pkg.ImportPath, module.Version)
			return nil
		}
	}

	fmt.Fprintln(sum, pkg.ImportPath)
	for _, name := range pkg.sourceFiles() {
		text, err := os.ReadFile(filepath.Join(pkg.Dir, name))
		if err != nil {
			return err
		}
		// Line endings depend on the git configuration of each checkout.
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		fmt.Fprintln(sum, name, len(text))
		sum.Write(text)
	}
	return nil
}
