# This job for rack_pack.py takes 16 nodes in each of two NVL72 racks.
name: slices
scheduler: rack-pack
groups:
  - name: rank
    count: 32
    resources:
      devices: [{kind: GPU, count: 4}]
    topology: {sliceTasks: 16, sliceLevel: nvlink}
    command: ["sleep", "30"]
