package tester

import "sync"

type Persister struct {
	mu    sync.Mutex
	saved Saved
}

type Saved struct{ State, Snapshot []byte }

func (p *Persister) Save(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.saved = Saved{state, snapshot}
}

func (p *Persister) read() Saved {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.saved
}

func (p *Persister) ReadRaftState() []byte { return p.read().State }
func (p *Persister) ReadSnapshot() []byte  { return p.read().Snapshot }
