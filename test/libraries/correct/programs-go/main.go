// Correct programs on etcd's Go client and on client-go. The arguments are the program's name and SCOPE=URL,URL.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"
)

const (
	timeout = 3 * time.Second
	pause   = 800 * time.Millisecond
)

var name, scope string
var endpoints []string

func progress()        { fmt.Println("progress") }
func harm(kind string) { fmt.Println("harm", kind) }
func record(kind string, revision int64, key string) {
	fmt.Println(0, time.Now().UnixMilli(), kind, revision, key)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// Repeats a call with a deadline until it succeeds or the context ends.
func retry[T any](ctx context.Context, call func(context.Context) (T, error)) (T, error) {
	for ; ; time.Sleep(300 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		value, err := call(attempt)
		cancel()
		if err == nil || ctx.Err() != nil {
			return value, err
		}
	}
}

func main() {
	var urls string
	name = os.Args[1]
	scope, urls, _ = strings.Cut(os.Args[2], "=")
	endpoints = strings.Split(urls, ",")
	programs := map[string][]func(int){
		"go-election":   {lead, lead, lead},
		"go-request":    {request},
		"go-worker":     {work},
		"go-lock-queue": {queue, queue, queue},
		"go-monitor":    {monitor},
		"go-operator":   {operate, operate},
	}
	for number, program := range programs[name] {
		go program(number)
	}
	io.Copy(io.Discard, os.Stdin)
}
