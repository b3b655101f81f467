// The loop of sim/bench/cluster.ts over etcd/raft: five nodes in one goroutine, with storage and network in memory.
// Messages stay structures, and no state machine applies the entries. It prints entries a second.
//
//	etcd-raft DEPTH WARM-UP ENTRIES PAYLOAD-BYTES
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// As often as a node of profile M takes a snapshot.
const compactEvery = 1024

var voters = []uint64{1, 2, 3, 4, 5}

type node struct {
	*raft.RawNode
	storage            *raft.MemoryStorage
	applied, compacted uint64
}

type cluster []*node

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func newNode(id uint64) *node {
	storage := raft.NewMemoryStorage()
	first := raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: raftpb.ConfState{Voters: voters}}
	check(storage.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
	raw, err := raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
	})
	check(err)
	return &node{RawNode: raw, storage: storage}
}

// Stores, applies and sends what a node has ready.
func (nodes cluster) turn(own *node) {
	ready := own.Ready()
	if !raft.IsEmptyHardState(ready.HardState) {
		check(own.storage.SetHardState(ready.HardState))
	}
	check(own.storage.Append(ready.Entries))
	if count := len(ready.CommittedEntries); count > 0 {
		own.applied = ready.CommittedEntries[count-1].Index
	}
	own.Advance(ready)
	for _, message := range ready.Messages {
		check(nodes[message.To-1].Step(message))
	}
	if own.applied >= own.compacted+2*compactEvery {
		own.compacted = own.applied - compactEvery
		check(own.storage.Compact(own.compacted))
	}
}

func (nodes cluster) settle() {
	for isBusy := true; isBusy; {
		isBusy = false
		for _, own := range nodes {
			if own.HasReady() {
				isBusy = true
				nodes.turn(own)
			}
		}
	}
}

// Commits and applies entries on all nodes. One message proposes a whole batch.
func (nodes cluster) run(entries, depth, payloadBytes int) {
	last := nodes[0].applied + uint64(entries)
	for done := 0; done < entries; done += depth {
		batch := make([]raftpb.Entry, depth)
		for at := range batch {
			batch[at].Data = make([]byte, payloadBytes)
		}
		check(nodes[0].Step(raftpb.Message{Type: raftpb.MsgProp, From: 1, Entries: batch}))
		nodes.settle()
	}
	for _, own := range nodes {
		if own.applied != last {
			log.Fatal("a node has not applied all entries")
		}
	}
}

func argument(place int) int {
	number, err := strconv.Atoi(os.Args[place])
	check(err)
	return number
}

func main() {
	depth, warmUp, entries, payloadBytes := argument(1), argument(2), argument(3), argument(4)
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	var nodes cluster
	for _, id := range voters {
		nodes = append(nodes, newNode(id))
	}
	check(nodes[0].Campaign())
	nodes.settle()
	nodes.run(warmUp, depth, payloadBytes)
	start := time.Now()
	nodes.run(entries, depth, payloadBytes)
	fmt.Printf("%.0f\n", float64(entries)/time.Since(start).Seconds())
}
