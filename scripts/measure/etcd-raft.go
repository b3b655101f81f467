// The loop of sim/bench/consensus.ts over etcd/raft: five nodes in one goroutine, with storage and network in memory.
// Messages stay structures, and a node only reads the number of each committed entry. The program prints the
// microseconds of processor time that the loop's thread took, and the number of messages. So what the collector does
// on other threads is free.
//
//	etcd-raft DEPTH WARM-UP ENTRIES PAYLOAD-BYTES
package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"unsafe"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// A node that holds twice as many applied entries drops all but so many.
const compactEvery = 1024

var voters = []uint64{1, 2, 3, 4, 5}

type node struct {
	*raft.RawNode
	storage            *raft.MemoryStorage
	applied, compacted uint64
	// Commands that the node has applied. Each begins with its number.
	commands uint32
	messages int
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

func (own *node) apply(entry *raftpb.Entry) {
	own.applied = entry.Index
	if len(entry.Data) == 0 {
		return
	}
	own.commands++
	if binary.LittleEndian.Uint32(entry.Data) != own.commands {
		log.Fatal("a node has applied an entry out of order")
	}
}

// Stores, applies and sends what a node has ready.
func (nodes cluster) turn(own *node) {
	ready := own.Ready()
	if !raft.IsEmptyHardState(ready.HardState) {
		check(own.storage.SetHardState(ready.HardState))
	}
	check(own.storage.Append(ready.Entries))
	for at := range ready.CommittedEntries {
		own.apply(&ready.CommittedEntries[at])
	}
	own.Advance(ready)
	own.messages += len(ready.Messages)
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
	proposed := nodes[0].commands
	for done := 0; done < entries; done += depth {
		batch := make([]raftpb.Entry, depth)
		for at := range batch {
			batch[at].Data = make([]byte, payloadBytes)
			proposed++
			binary.LittleEndian.PutUint32(batch[at].Data, proposed)
		}
		check(nodes[0].Step(raftpb.Message{Type: raftpb.MsgProp, From: 1, Entries: batch}))
		nodes.settle()
	}
	for _, own := range nodes {
		if own.commands != proposed {
			log.Fatal("a node has not applied all entries")
		}
	}
}

func (nodes cluster) messages() (sum int) {
	for _, own := range nodes {
		sum += own.messages
	}
	return sum
}

func threadMicroseconds() int64 {
	const clockThreadCPUTime = 3
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockThreadCPUTime, uintptr(unsafe.Pointer(&now)), 0)
	return now.Nano() / 1000
}

func argument(place int) int {
	number, err := strconv.Atoi(os.Args[place])
	check(err)
	return number
}

func main() {
	runtime.LockOSThread()
	depth, warmUp, entries, payloadBytes := argument(1), argument(2), argument(3), argument(4)
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	var nodes cluster
	for _, id := range voters {
		nodes = append(nodes, newNode(id))
	}
	check(nodes[0].Campaign())
	nodes.settle()
	nodes.run(warmUp, depth, payloadBytes)
	before, start := nodes.messages(), threadMicroseconds()
	nodes.run(entries, depth, payloadBytes)
	fmt.Println(threadMicroseconds()-start, nodes.messages()-before)
}
