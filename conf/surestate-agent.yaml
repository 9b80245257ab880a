# Agent configuration. Setup: docs/start/configure.md. All keys: docs/reference/configuration.md.

# The same on all servers and agents.
clusterId: supernode-1

# Client addresses of the servers.
servers: ["server-1:7300", "server-2:7300", "server-3:7300"]

# From "ssctl cluster enrol", relative to this file. The certificate's name must be the node's (docs/operate/tls.md).
tls: {ca: tls/ca.pem, cert: tls/agent.pem, key: tls/agent.key}

# surestate-keeper.service names this directory too.
dataDir: /var/lib/surestate-agent

# Default checkpoint directory, on a file system that all nodes share.
checkpointDir: /shared/surestate/checkpoints

# The node's unique name, and the address at which other nodes reach its tasks. Both default to the host name.
# nodeName: node-17
# address: 10.0.0.17
# The readings of each device for Prometheus, over plain HTTP.
# metrics: 0.0.0.0:7303

# Position in the topology, outermost level first.
# domains: [{level: rack, name: r7}, {level: tray, name: t3}]
# labels: {pool: training}

# Local disks for the storage of tasks, and for the copies of data sets (docs/use/data.md).
# storage: {disks: [{path: /local/nvme0}], dataSetDir: /local/nvme1}

# Allocatable resources. Default: all cores, and all memory less a reserve.
# resources: {cores: "2-63", memory: 480Gi}

drivers:
  # Enforce allocations with cgroups: AUTO, REQUIRED or OFF. With AUTO and tls, a node without them gets no task.
  controlGroups: AUTO
  # Which tasks may use the RDMA adapters: AUTO, ALWAYS, REQUESTED or NEVER (docs/operate/gpu-nodes.md).
  rdma: AUTO
  # Limit of processes and threads per task.
  processesMax: 16384
  # Pin tasks that have no cgroup to their cores.
  pinCores: true
  # Default account of tasks, and accounts that jobs may request. Without user, tasks run as the agent, usually root.
  # user: nobody
  # users: [alice, bob]
  # Directories under which local images and mount sources are allowed. Default: none.
  # images: [/images]
  # mounts: [/data]
  # Enforce GPU shares with this CUDA MPS daemon (docs/use/isolation.md).
  # mpsPipeDirectory: /run/nvidia-mps

# Images from registries (docs/use/containers.md). By default, jobs may name any registry.
# containers:
#   allow: [nvcr.io/nvidia, docker.io/library]
#   cacheSize: 200Gi

# Time between SIGTERM and SIGKILL (docs/use/jobs.md): the least for jobs that set none, and the most for any job.
stopGrace: 5s
stopGraceMax: 1h

# How long the logs and files of ended tasks stay (docs/use/jobs.md).
# retention: {age: 7d}

# Health checks, prolog, epilog and repair (docs/operate/nodes.md).
# hooks:
#   checks: [{name: nhc, program: /usr/sbin/nhc, interval: 1m, timeout: 30s}]
#   prolog: {program: /etc/surestate/prolog}
#   epilog: {program: /etc/surestate/epilog}
#   repair: {program: /etc/surestate/reboot, reboots: true}

# Executables that report further devices (docs/optional/hardware.md).
# discovery:
#   plugins: [/opt/site/qpus]
