//go:build !unix

package trimast

import "syscall"

func ownSession() *syscall.SysProcAttr { return nil }
