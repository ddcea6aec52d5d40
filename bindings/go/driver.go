package trimast

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"
)

const (
	protocolVersion = 1
	callTimeout     = 10 * time.Minute
)

// packageDirectory is read before any test can call Chdir.
var packageDirectory, packageDirectoryErr = os.Getwd()

// sharedDriver hosts all clusters of this test binary. It ends when its input does, which is when this process ends.
var sharedDriver = sync.OnceValues(startDriver)

type params map[string]any

type response struct {
	ID     *int64
	Result json.RawMessage
	Error  *struct{ Message string }
}

// driver exchanges JSON-RPC messages with a process of `trimast driver`. It is safe for concurrent use.
type driver struct {
	writing sync.Mutex
	input   io.WriteCloser
	lastID  atomic.Int64
	pending sync.Map // It maps a request's ID to its chan response.
	ended   context.Context
}

func startDriver() (*driver, error) {
	if packageDirectoryErr != nil {
		return nil, packageDirectoryErr
	}
	program, err := findProgram(packageDirectory)
	if err != nil {
		return nil, err
	}
	command := exec.Command(program, "driver")
	command.Dir, command.Stderr, command.SysProcAttr = packageDirectory, os.Stderr, ownSession()
	input, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	ended, end := context.WithCancelCause(context.Background())
	d := &driver{input: input, ended: ended}
	go func() {
		end(d.readResponses(output))
		input.Close()
		_ = command.Wait()
	}()
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	if err := d.call(ctx, "hello", params{"protocol": protocolVersion}, nil); err != nil {
		input.Close()
		return nil, err
	}
	return d, nil
}

// readResponses returns the reason why no further response will come.
func (d *driver) readResponses(output io.Reader) error {
	for decoder := json.NewDecoder(output); ; {
		var message response
		switch err := decoder.Decode(&message); {
		case errors.Is(err, io.EOF):
			return errors.New("trimast driver has ended; its messages are on standard error")
		case err != nil:
			return fmt.Errorf("trimast driver printed something that is not a response: %w", err)
		case message.ID == nil && message.Error != nil:
			// There is no telling which request this belongs to, so all of them fail.
			return fmt.Errorf("trimast driver could not read a request: %s", message.Error.Message)
		case message.ID == nil:
			return errors.New("trimast driver printed something that is not a response")
		}
		if waiting, ok := d.pending.LoadAndDelete(*message.ID); ok {
			waiting.(chan response) <- message
		}
	}
}

// call sends a request, and decodes its result into result unless that is nil.
func (d *driver) call(ctx context.Context, method string, arguments params, result any) error {
	id := d.lastID.Add(1)
	line, err := json.Marshal(params{"jsonrpc": "2.0", "id": id, "method": method, "params": arguments})
	if err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	waiting := make(chan response, 1)
	d.pending.Store(id, waiting)
	defer d.pending.Delete(id)
	d.writing.Lock()
	// A write fails only if the driver has ended, and the reading goroutine reports that with a better reason.
	_, _ = d.input.Write(append(line, '\n'))
	d.writing.Unlock()
	select {
	case message := <-waiting:
		if message.Error != nil {
			return fmt.Errorf("%s: %s", method, message.Error.Message)
		}
		if result == nil {
			return nil
		}
		return json.Unmarshal(message.Result, result)
	case <-d.ended.Done():
		return fmt.Errorf("%s: %w", method, context.Cause(d.ended))
	case <-ctx.Done():
		return fmt.Errorf("%s: the driver did not respond: %w", method, ctx.Err())
	}
}
