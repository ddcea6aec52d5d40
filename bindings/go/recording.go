package trimast

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	recordTimeout     = time.Minute
	fileNameLengthMax = 80
)

var (
	unsafeInFileName = regexp.MustCompile(`[^\w.-]`)
	unsafeInShell    = regexp.MustCompile(`[^\w./:-]`)
)

// Record writes the store's history to a file that `trimast replay` reads.
func (c *Cluster) Record(file string) {
	c.t.Helper()
	if _, err := c.record(file); err != nil {
		c.t.Fatalf("trimast: %v", err)
	}
}

// record returns the file's absolute path.
func (c *Cluster) record(file string) (string, error) {
	path, err := filepath.Abs(file)
	if err != nil {
		return file, err
	}
	return path, c.call(recordTimeout, "record", params{"file": path}, nil)
}

// recordFailure returns a line for the test's log. It does not use t.TempDir, which is deleted when the test ends.
func (c *Cluster) recordFailure() string {
	name := unsafeInFileName.ReplaceAllString(c.t.Name(), "_")
	name = fmt.Sprintf("%.*s-%08x.recording.gz", fileNameLengthMax, name, rand.Uint32())
	path, err := c.record(filepath.Join(cmp.Or(os.Getenv("TRIMAST_RECORDINGS"), os.TempDir()), name))
	if err != nil {
		return fmt.Sprintf("what the cluster did could not be recorded in %s: %v", path, err)
	}
	if unsafeInShell.MatchString(path) {
		path = "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
	}
	return "what the cluster did: trimast replay " + path
}
