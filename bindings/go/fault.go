package trimast

import (
	"context"
	"sync"
)

// Fault is a fault of one client.
type Fault struct {
	cluster *Cluster
	number  int
}

// Fault injects a fault into one user's requests.
func (c *Cluster) Fault(options FaultOptions) *Fault {
	c.t.Helper()
	fault := &Fault{cluster: c, number: request[int](c, "fault", options.toParams(c.t))}
	if options.Kill != nil {
		var killing sync.WaitGroup
		ctx := c.t.Context()
		killing.Go(func() {
			// The test may end, or stop its cluster, at any moment of this goroutine.
			if err := fault.killWhenHit(ctx, options.Kill); err != nil && ctx.Err() == nil && !c.isStopped.Load() {
				c.t.Errorf("trimast: %v", err)
			}
		})
		c.t.Cleanup(killing.Wait)
	}
	return fault
}

func (f *Fault) killWhenHit(ctx context.Context, kill func()) error {
	var isHit bool
	arguments := params{"cluster": f.cluster.number, "fault": f.number}
	if err := f.cluster.driver.call(ctx, "waitForKill", arguments, &isHit); err != nil || !isHit {
		return err
	}
	kill()
	return f.cluster.call(callTimeout, "endFault", arguments, nil)
}

// Hits returns the number of requests that the fault has affected.
func (f *Fault) Hits() int {
	f.cluster.t.Helper()
	return request[int](f.cluster, "faultHits", params{"fault": f.number})
}

// End lets the client's requests pass again.
func (f *Fault) End() {
	f.cluster.t.Helper()
	request[any](f.cluster, "endFault", params{"fault": f.number})
}
