package trimast

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const howToInstall = "Install Node.js 26 and run `npm install ./trimast-VERSION.tgz` in this project, " +
	"or set TRIMAST_BIN to the path of the program."

// findProgram prefers the project's own copy to the one on the PATH, because the binding was installed from it.
func findProgram(directory string) (string, error) {
	if configured := os.Getenv("TRIMAST_BIN"); configured != "" {
		program, err := exec.LookPath(configured)
		if err != nil {
			return "", fmt.Errorf("TRIMAST_BIN is %s, which is not an executable file: %w", configured, err)
		}
		return filepath.Abs(program)
	}
	for parent := directory; ; parent = filepath.Dir(parent) {
		if program, err := exec.LookPath(filepath.Join(parent, "node_modules", ".bin", "trimast")); err == nil {
			return program, nil
		}
		if parent == filepath.Dir(parent) {
			break
		}
	}
	if program, err := exec.LookPath("trimast"); err == nil {
		return program, nil
	}
	return "", fmt.Errorf("trimast is neither in a node_modules of %s nor on the PATH. %s", directory, howToInstall)
}
