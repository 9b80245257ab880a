package main

import (
	"sort"

	api "surestate.io/api/v1"
)

// free is what a node has left. A core or device of which any share is taken is not free.
type free struct {
	node   *api.Node
	cores  []int32
	gpus   []int32
	memory int64
}

// firstFit places every task of a job on the first node that has room, or returns nil. It knows only cores, memory and
// whole GPUs of any model; the ledger refuses its plan for a job that needs anything else.
func firstFit(job *api.Job, nodes map[string]*api.Node, allocations map[string]*api.Allocation) *api.GangPlacement {
	gang := &api.GangPlacement{JobUid: job.Uid, Generation: job.Generation, Attempt: job.Status.Attempt}
	candidates := freeNodes(nodes, allocations)
	for _, group := range job.Spec.Groups {
		for index := int32(0); index < group.Count; index++ {
			var placement *api.Placement
			for i := 0; placement == nil && i < len(candidates); i++ {
				placement = candidates[i].take(group.Resources)
			}
			if placement == nil {
				return nil
			}
			placement.Group, placement.Index = group.Name, index
			gang.Placements = append(gang.Placements, placement)
		}
	}
	return gang
}

// take deducts a task's request, or returns nil if it does not fit.
func (f *free) take(request *api.Resources) *api.Placement {
	millicores, gpus := request.GetCpuMillicores(), 0
	for _, devices := range request.GetDevices() {
		gpus += int(devices.Count)
	}
	if millicores > 1000*int64(len(f.cores)) || gpus > len(f.gpus) || request.GetMemoryBytes() > f.memory {
		return nil
	}
	claim := &api.Claim{MemoryBytes: request.GetMemoryBytes()}
	for ; millicores > 0; millicores -= 1000 {
		share := &api.CoreShare{CoreId: f.cores[0], Milli: 1000}
		if millicores < 1000 {
			share.Milli = int32(millicores)
		}
		claim.Cores, f.cores = append(claim.Cores, share), f.cores[1:]
	}
	for _, ordinal := range f.gpus[:gpus] {
		claim.Devices = append(claim.Devices, &api.DeviceShare{Ordinal: ordinal, Milli: 1000})
	}
	f.gpus, f.memory = f.gpus[gpus:], f.memory-claim.MemoryBytes
	return &api.Placement{Node: f.node.Name, NodeEpoch: f.node.Status.Epoch, Claim: claim}
}

// freeNodes returns the nodes that take new tasks, by name.
func freeNodes(nodes map[string]*api.Node, allocations map[string]*api.Allocation) (all []*free) {
	claims := map[string][]*api.Claim{}
	for _, allocation := range allocations {
		claims[allocation.Node] = append(claims[allocation.Node], allocation.Claim)
	}
	for name, node := range nodes {
		usable := node.Status.State == api.NodeState_NODE_STATE_READY && node.Status.Cordon == nil
		for _, condition := range node.Status.Conditions {
			usable = usable && condition.Name != "disk" && condition.Name != "cgroups"
		}
		if usable {
			all = append(all, freeOf(node, claims[name]))
		}
	}
	sort.Slice(all, func(i, j int) bool { return all[i].node.Name < all[j].node.Name })
	return all
}

func freeOf(node *api.Node, claims []*api.Claim) *free {
	f := &free{node: node, memory: node.Spec.MemoryBytes}
	takenCores, takenDevices := map[int32]bool{}, map[int32]bool{}
	for _, claim := range claims {
		f.memory -= claim.GetMemoryBytes()
		for _, share := range claim.GetCores() {
			takenCores[share.CoreId] = true
		}
		for _, share := range claim.GetDevices() {
			takenDevices[share.Ordinal] = true
		}
	}
	for _, device := range node.Status.Quarantined {
		takenDevices[device.Ordinal] = true
	}
	for _, device := range node.Spec.Devices {
		if device.ParentPlusOne != 0 {
			takenDevices[device.Ordinal], takenDevices[device.ParentPlusOne-1] = true, true
		}
	}
	for _, numa := range node.Spec.Numa {
		for _, core := range numa.CoreIds {
			if !takenCores[core] {
				f.cores = append(f.cores, core)
			}
		}
	}
	sort.Slice(f.cores, func(i, j int) bool { return f.cores[i] < f.cores[j] })
	for _, device := range node.Spec.Devices {
		if device.Kind == api.DeviceKind_DEVICE_KIND_GPU && !takenDevices[device.Ordinal] {
			f.gpus = append(f.gpus, device.Ordinal)
		}
	}
	return f
}
