//go:build unix

package trimast

import "syscall"

// ownSession lets the driver survive a kill of the test runner's whole process group, so that it can delete its files.
func ownSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
