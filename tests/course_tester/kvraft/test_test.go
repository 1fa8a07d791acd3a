package kvraft

import (
	"fmt"
	"log"
	"math/rand"
	"os"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"6.824/labrpc"
)

var end *labrpc.ClientEnd

func TestMain(m *testing.M) {
	network := labrpc.MakeNetwork()
	network.Plug(0, &Server{})
	end = network.Ends(1)[0]
	os.Exit(m.Run())
}

func call(method string, amount int) (sum int) {
	end.Call("Server."+method, &amount, &sum)
	return sum
}

// The clients never sleep, so only their RPCs let time pass.
func addForASecond(t *testing.T, method string) {
	var done sync.WaitGroup
	var counts [2]int
	for i := range counts {
		done.Add(1)
		go func(count *int) {
			defer done.Done()
			for start := time.Now(); time.Since(start) < time.Second; *count++ {
				call(method, 1)
			}
		}(&counts[i])
	}

	done.Wait()
	if lost := counts[0] + counts[1] - call("Add", 0); lost != 0 {
		t.Fatalf("%d additions are lost", lost)
	}
}

func TestGoodClients(t *testing.T) { addForASecond(t, "Add") }
func TestGoodSkip(t *testing.T)    { t.Skip(); t.Fail() }
func BenchmarkUnused(b *testing.B) { b.Fatal(b.N) }

// A solution that is barely fast enough must pass.
func TestGoodSpeed(t *testing.T) {
	start := time.Now()
	for i := 0; i < 100; i++ {
		call("Add", call("Add", 0))
		time.Sleep(30 * time.Millisecond)
	}
	if elapsed := time.Since(start); elapsed > 100*33*time.Millisecond {
		t.Fatal(elapsed)
	}
}

// The course's check of linearizability passes if it takes more than a second.
func TestGoodComputation(t *testing.T) {
	start := time.Now()
	for i := 0; i < 500_000; i++ {
	}
	if elapsed := time.Since(start); elapsed > time.Second {
		t.Fatal(elapsed)
	}
}

// A stalled goroutine must not outlast the restart of its peer.
func TestGoodRestart(t *testing.T) {
	server := &Server{}
	for round := 1; round <= 1000; round++ {
		amount, sum := 1, 0
		go server.Add(&amount, &sum)
		time.Sleep(time.Millisecond)
		if new(config).start1(0, nil); sum != round {
			t.Fatal("the server is still busy")
		}
	}
}

func TestBadRace(t *testing.T)      { addForASecond(t, "AddInTwoSteps") }
func TestBadLock(t *testing.T)      { addForASecond(t, "AddAndKeepLock") }
func TestBadFatal(t *testing.T)     { log.Fatal("the tester gives up") }
func TestBadGoroutine(t *testing.T) { go t.Fatal("from \x1b[2Jafar"); select {} }
func TestBadExit(t *testing.T)      { fmt.Println("last words"); syscall.Exit(0) }

func TestBadCleanup(t *testing.T) {
	t.Run("inner", func(t *testing.T) { t.Cleanup(t.Fail) })
}

func TestBadSkip(t *testing.T)   { t.Error("wrong value"); t.Skip() }
func TestBadGoexit(t *testing.T) { runtime.Goexit() }

func TestFlaky(t *testing.T) {
	os.CreateTemp("", "picture-")
	if number := rand.Int(); number%2 == 0 {
		fmt.Println("a debug line")
		t.Errorf("%d is even", number)
	}
}

func TestUnrepeatable(t *testing.T) {
	text, _ := os.ReadFile("/proc/sys/kernel/random/uuid")
	for _, c := range text {
		time.Sleep(time.Duration(rand.Intn(1000)*int(c)) * 10 * time.Microsecond)
	}
}
