//go:build go1.23

package main

import (
	"context"
	"io"
	"maps"
	"slices"
	"sync"
)

func init() { checks = append(checks, checkRecentAdditions) }

func checkRecentAdditions() {
	ctx, cancel := context.WithCancelCause(context.Background())
	causes := make(chan error)
	stop := context.AfterFunc(ctx, func() { causes <- context.Cause(ctx) })
	go cancel(io.EOF)

	cause := sync.OnceValue(func() error { return <-causes })
	go cause()
	expect(cause() == io.EOF && !stop() && context.Cause(context.WithoutCancel(ctx)) == nil)
	expect(slices.Equal(slices.Sorted(maps.Keys(map[int]int{1: 0, 2: 0})), []int{1, 2}))
}
