# Replace this file with one from "ssctl cluster init" or "ssctl cluster enrol": see docs/start/configure.md.
clusterId: supernode-1
servers: ["server-1:7300", "server-2:7300", "server-3:7300"]
dataDir: /var/lib/surestate-agent
checkpointDir: /shared/surestate/checkpoints
