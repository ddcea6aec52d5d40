// These are 200 tests for a project that has the files of the manual. One in five kills the leader under a watch.
package app

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	etcd "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	watchtools "k8s.io/client-go/tools/watch"
	"trimast"
)

func TestMany(t *testing.T) {
	for number := range 200 {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			t.Parallel()
			runOne(t, number)
		})
	}
}

func runOne(t *testing.T, number int) {
	cluster, name := suite.Clone(t), fmt.Sprint("test-", number)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	config, err := clientcmd.RESTConfigFromKubeConfig(cluster.Kubeconfig())
	require.NoError(t, err)
	api, kind := dynamic.NewForConfigOrDie(config), number%20+1
	configMaps := api.Resource(schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}).Namespace("default")
	widgets := api.Resource(schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: fmt.Sprintf("widget%ds", kind)}).Namespace("default")
	create(ctx, t, widgets, "example.com/v1", fmt.Sprint("Widget", kind), name)
	version := create(ctx, t, configMaps, "v1", "ConfigMap", name).GetResourceVersion()
	expected := []string{"settings", name}
	store := connect(t, cluster.EndpointsFor(trimast.Client{Master: "follower"}))
	_, err = store.Put(ctx, "own/"+name, "1")
	require.NoError(t, err)

	switch number % 10 {
	case 0:
		endpoints := cluster.EndpointsFor(trimast.Client{User: "watcher"})
		if os.Getenv("ONE_ENDPOINT") != "" {
			endpoints = endpoints[:1]
		}
		// The watcher starts at the leader, and learns of the other masters only then.
		watcher := connect(t, endpoints[:1])
		events := watcher.Watch(ctx, "own/"+name, etcd.WithCreatedNotify())
		require.True(t, (<-events).Created)
		watcher.SetEndpoints(endpoints...)
		cluster.Kill("leader")
		_, err = store.Put(ctx, "own/"+name, "2")
		require.NoError(t, err)
		require.Len(t, (<-events).Events, 1, "the watch missed an event")
	case 5:
		watcher, err := watchtools.NewRetryWatcherWithContext(ctx, version, &cache.ListWatch{
			WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
				return configMaps.Watch(ctx, options)
			},
		})
		require.NoError(t, err)
		defer watcher.Stop()
		for _, suffix := range []string{"-before", "-later"} {
			if suffix == "-later" {
				cluster.Kill("leader")
			}
			expected = append(expected, create(ctx, t, configMaps, "v1", "ConfigMap", name+suffix).GetName())
			require.Equal(t, name+suffix, (<-watcher.ResultChan()).Object.(*unstructured.Unstructured).GetName())
		}
	}

	keys, err := store.Get(ctx, "own/", etcd.WithPrefix())
	require.NoError(t, err)
	require.Len(t, keys.Kvs, 1)
	require.Equal(t, expected, listNames(ctx, t, configMaps))
	require.Equal(t, []string{name}, listNames(ctx, t, widgets))
}

func connect(t *testing.T, endpoints []string) *etcd.Client {
	client, err := etcd.New(etcd.Config{Endpoints: endpoints})
	require.NoError(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

func create(ctx context.Context, t *testing.T, resource dynamic.ResourceInterface, apiVersion, kind, name string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}}}
	created, err := resource.Create(ctx, object, metav1.CreateOptions{})
	require.NoError(t, err)
	return created
}

func listNames(ctx context.Context, t *testing.T, resource dynamic.ResourceInterface) (names []string) {
	list, err := resource.List(ctx, metav1.ListOptions{})
	require.NoError(t, err)
	for _, item := range list.Items {
		names = append(names, item.GetName())
	}
	return names
}

func TestHold(t *testing.T) {
	if os.Getenv("HOLDING") == "" {
		t.Skip("it waits to be killed")
	}
	suite.Clone(t).Env(trimast.Client{})
	require.NoError(t, os.WriteFile(os.Getenv("HOLDING"), nil, 0o600))
	time.Sleep(10 * time.Minute)
}
