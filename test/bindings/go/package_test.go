// These are the tests of bindings/go. bindings.test.ts runs them.
package bindings

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"trimast"
)

const configMaps = "/api/v1/namespaces/default/configmaps"

var preparations atomic.Int32

var suite = trimast.Suite{
	Options: trimast.Options{Masters: 3, PerMasterAddresses: true},
	Prepare: func(t testing.TB, cluster *trimast.Cluster) {
		preparations.Add(1)
		cluster.Apply(configMap("prepared"))
	},
}

func configMap(name string) string {
	return fmt.Sprintf(`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": %q}}`, name)
}

// call returns the status code and the body. It uses Node.js, because compiling net/http takes longer than all these tests.
func call(kubeconfig []byte, method, path, body string) (code int, text string) {
	command := exec.Command("node", "call.mjs", method, path, body)
	command.Stdin, command.Stderr = bytes.NewReader(kubeconfig), os.Stderr
	output, _ := command.Output()
	status, text, _ := strings.Cut(string(output), " ")
	code, _ = strconv.Atoi(status)
	return code, text
}

func expect[T comparable](t *testing.T, actual, expected T) {
	t.Helper()
	if actual != expected {
		t.Fatalf("got %v, expected %v", actual, expected)
	}
}

func TestEachTestHasItsOwnClone(t *testing.T) {
	for _, name := range []string{"a", "b", "c"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kubeconfig := suite.Clone(t).Kubeconfig()
			code, _ := call(kubeconfig, "POST", configMaps, configMap("same"))
			expect(t, code, 201)
			code, _ = call(kubeconfig, "DELETE", configMaps+"/prepared", "")
			expect(t, code, 200)
			expect(t, preparations.Load(), 1)
		})
	}
}

func TestFaultsOfMasters(t *testing.T) {
	cluster := suite.Clone(t)
	expect(t, cluster.Endpoints()[0], cluster.EndpointsFor(trimast.Client{Master: "leader"})[0])
	expect(t, slices.Contains(cluster.Env(trimast.Client{}), "ETCD_ENDPOINTS="+strings.Join(cluster.Endpoints(), ",")), true)
	killed := cluster.Kill("leader")
	expect(t, slices.Contains(cluster.Raft().Members, trimast.RaftMember{Name: killed, Role: "unknown"}), true)
	expect(t, cluster.Serving(), cluster.Leader())
	cluster.Start(killed)
	cluster.Resume(cluster.Pause("follower"))
	expect(t, cluster.CutFor("m2", time.Minute), cluster.Cut("m2"))
	cluster.Heal()
}

func TestFaultsOfAClient(t *testing.T) {
	cluster := suite.Clone(t)
	kubeconfig := cluster.KubeconfigFor(trimast.Client{User: "operator"})
	fault := cluster.Fault(trimast.FaultOptions{Kind: "write-timeout", User: "operator", For: time.Minute})
	_, body := call(kubeconfig, "POST", configMaps, configMap("a"))
	expect(t, strings.Contains(body, "write-timeout"), true)
	fault.End()
	expect(t, fault.Hits(), 1)
	var isKilled atomic.Bool
	cluster.Fault(trimast.FaultOptions{Kind: "kill", User: "operator", Kill: func() { isKilled.Store(true) }})
	call(kubeconfig, "POST", configMaps, configMap("b"))
	expect(t, isKilled.Load(), true)
	expect(t, slices.ContainsFunc(cluster.Clients(), func(client trimast.ClientReport) bool { return client.User == "operator" }), true)
	// This fault never hits, and must not hold up the end of the test.
	cluster.Fault(trimast.FaultOptions{Kind: "kill", User: "idle", Kill: func() {}})
	code, _ := call(cluster.KubeconfigFor(trimast.Client{User: "nobody", Groups: []string{}}), "GET", configMaps, "")
	expect(t, code, 403)
}

func TestVirtualTimeAndNodes(t *testing.T) {
	start := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	groups := []trimast.NodeGroup{{Count: 1, Zone: "east"}}
	virtual := trimast.Suite{Options: trimast.Options{VirtualTime: true, StartsAt: start, Loops: []string{"controllers"}, NodeGroups: groups}}
	cluster := virtual.Clone(t)
	before := cluster.Trace()
	cluster.Kill("zone=east")
	cluster.Advance(10 * time.Minute)
	expect(t, cluster.Now().Truncate(time.Minute).Sub(start), 10*time.Minute)
	expect(t, cluster.Trace() != before, true)
	_, node := call(cluster.Kubeconfig(), "GET", "/api/v1/nodes/node-1", "")
	expect(t, strings.Contains(node, "NodeStatusUnknown"), true)
}

// runFailing runs TestThatFails in another process, and returns its output.
func runFailing(t *testing.T, env ...string) string {
	command := exec.Command(os.Args[0], "-test.run=^TestThatFails$")
	command.Env = append(append(os.Environ(), "FAIL=1"), env...)
	output, err := command.CombinedOutput()
	expect(t, err != nil, true)
	return string(output)
}

func TestThatFails(t *testing.T) {
	if os.Getenv("FAIL") == "" {
		t.Skip("other tests run this one")
	}
	trimast.Start(t, trimast.Options{}).Kill("m9")
}

func TestAFailedTestNamesItsRecording(t *testing.T) {
	output := runFailing(t, "TRIMAST_RECORDINGS="+t.TempDir())
	expect(t, regexp.MustCompile(`package_test.go:\d+: trimast: kill: no master is named m9`).MatchString(output), true)
	_, err := os.Stat(regexp.MustCompile(`trimast replay (\S+)`).FindStringSubmatch(output)[1])
	expect(t, err, nil)
}

func TestAMissingProgramIsExplained(t *testing.T) {
	t.Chdir(t.TempDir())
	expect(t, strings.Contains(runFailing(t, "TRIMAST_BIN=", "PATH="), "npm install"), true)
	expect(t, strings.Contains(runFailing(t, "TRIMAST_BIN=false"), "has ended"), true)
}
