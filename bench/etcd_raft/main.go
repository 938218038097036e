// Command etcd_raft is the baseline of `./bookstore bench raft --peer`. It runs one workload of
// bench/raft/core_bench.cc on etcd/raft and prints entries per second, then allocations and
// allocated bytes per committed entry and real node.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"syscall"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const (
	keptEntries       = 5000
	stepsPerClockRead = 64
)

type workload struct {
	nodes, proposals, payloadBytes int
	batched                        bool // Propose all entries in one message.
	fakeVoters                     int  // Always acknowledge, as in BenchmarkRawNode.
}

var workloads = map[string]workload{
	"cluster-64":           {nodes: 3, proposals: 64, payloadBytes: 256},
	"cluster-64-batched":   {nodes: 3, proposals: 64, payloadBytes: 256, batched: true},
	"cluster-1":            {nodes: 3, proposals: 1, payloadBytes: 256},
	"rawnode-two-voters":   {nodes: 1, proposals: 1, payloadBytes: 3, fakeVoters: 1},
	"rawnode-single-voter": {nodes: 1, proposals: 1, payloadBytes: 3},
}

type member struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	applied uint64
}

type cluster struct {
	members  []*member
	inFlight []*pb.Message
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// initialSnapshot returns the snapshot that gives every node its configuration.
func initialSnapshot(voters []uint64) *pb.Snapshot {
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{
		ConfState: &pb.ConfState{Voters: voters}, Index: new(uint64(1)), Term: new(uint64(1))}}
}

func newCluster(w workload) *cluster {
	c := &cluster{}
	var voters []uint64
	for id := 1; id <= w.nodes+w.fakeVoters; id++ {
		voters = append(voters, uint64(id))
	}
	for id := uint64(1); id <= uint64(w.nodes); id++ {
		storage := raft.NewMemoryStorage()
		must(storage.ApplySnapshot(initialSnapshot(voters)))
		node, err := raft.NewRawNode(&raft.Config{
			ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, Applied: 1,
			MaxSizePerMsg: 1 << 20, MaxUncommittedEntriesSize: 64 << 20, MaxInflightMsgs: 256,
			CheckQuorum: true, PreVote: true,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		must(err)
		c.members = append(c.members, &member{node: node, storage: storage, applied: 1})
	}
	must(c.members[0].node.Campaign())
	c.runUntilIdle()
	return c
}

func (c *cluster) step(w workload, payload []byte) {
	leader := c.members[0]
	before := leader.applied
	if w.batched {
		entries := make([]*pb.Entry, w.proposals)
		for i := range entries {
			entries[i] = &pb.Entry{Data: append([]byte(nil), payload...)}
		}
		must(leader.node.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(uint64(1)), Entries: entries}))
	} else {
		for i := 0; i < w.proposals; i++ {
			must(leader.node.Propose(append([]byte(nil), payload...)))
		}
	}
	c.runUntilIdle()
	for _, m := range c.members {
		if m.applied != before+uint64(w.proposals) {
			log.Fatalf("applied %d after %d", m.applied, before)
		}
	}
}

func (c *cluster) runUntilIdle() {
	for busy := true; busy; {
		busy = false
		for _, m := range c.members {
			if m.node.HasReady() {
				c.processReady(m)
				busy = true
			}
		}
		arriving := c.inFlight
		c.inFlight = c.inFlight[len(c.inFlight):]
		for _, message := range arriving {
			c.deliver(message)
		}
		c.inFlight = arriving[:0]
	}
}

func (c *cluster) processReady(m *member) {
	ready := m.node.Ready()
	if !raft.IsEmptyHardState(ready.HardState) {
		must(m.storage.SetHardState(ready.HardState))
	}
	must(m.storage.Append(ready.Entries))
	c.inFlight = append(c.inFlight, ready.Messages...)
	if n := len(ready.CommittedEntries); n > 0 {
		m.applied = ready.CommittedEntries[n-1].GetIndex()
	}
	m.node.Advance(ready)
	if first, _ := m.storage.FirstIndex(); m.applied >= first+2*keptEntries {
		must(m.storage.Compact(m.applied - keptEntries))
	}
}

func (c *cluster) deliver(message *pb.Message) {
	if message.GetTo() <= uint64(len(c.members)) {
		must(c.members[message.GetTo()-1].node.Step(message))
		return
	}
	response := &pb.Message{From: message.To, To: message.From, Term: message.Term}
	switch message.GetType() {
	case pb.MsgApp:
		response.Type = pb.MsgAppResp.Enum()
		response.Index = new(message.GetIndex() + uint64(len(message.GetEntries())))
	case pb.MsgVote:
		response.Type = pb.MsgVoteResp.Enum()
	case pb.MsgPreVote:
		response.Type = pb.MsgPreVoteResp.Enum()
	default:
		return
	}
	must(c.members[message.GetFrom()-1].node.Step(response))
}

// cpuSeconds returns the CPU time of this process, including garbage collection.
func cpuSeconds() float64 {
	var used syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return float64(used.Utime.Nano()+used.Stime.Nano()) / 1e9
}

func main() {
	runtime.GOMAXPROCS(1) // The C++ benchmark is single-threaded too.
	if len(os.Args) != 3 {
		log.Fatal("usage: etcd_raft WORKLOAD SECONDS")
	}
	w, known := workloads[os.Args[1]]
	seconds, err := strconv.ParseFloat(os.Args[2], 64)
	if !known || err != nil {
		log.Fatalf("invalid workload %q or duration %q", os.Args[1], os.Args[2])
	}
	payload := make([]byte, w.payloadBytes)
	c := newCluster(w)
	for i := 0; i < stepsPerClockRead; i++ {
		c.step(w, payload)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	start, entries, elapsed := cpuSeconds(), 0.0, 0.0
	for elapsed < seconds {
		for i := 0; i < stepsPerClockRead; i++ {
			c.step(w, payload)
		}
		entries += float64(stepsPerClockRead * w.proposals)
		elapsed = cpuSeconds() - start
	}
	runtime.ReadMemStats(&after)
	nodeEntries := entries * float64(w.nodes)
	fmt.Printf("%f %f %f\n", entries/elapsed, float64(after.Mallocs-before.Mallocs)/nodeEntries,
		float64(after.TotalAlloc-before.TotalAlloc)/nodeEntries)
}
