# Server configuration. Setup: docs/start/configure.md. All keys: docs/reference/configuration.md.
# "ssctl cluster init" writes a ready file and the certificates; this one explains the common keys.
# Before the first start of a new cluster:  surestated --config FILE --init
# To join an existing cluster instead:      surestated --config FILE --init --join; start it; ssctl server add HOST:7300

# The same on all servers and agents.
clusterId: supernode-1

# This server's entry in the list below.
serverId: s1

# The 1, 3 or 5 members of a new cluster, identical on all of them. A joining server may list only itself.
# Use addresses that the others can reach: a cluster created on 127.0.0.1 cannot grow to other hosts.
servers:
  - {id: s1, peer: "server-1:7301", client: "server-1:7300"}
#  - {id: s2, peer: "server-2:7301", client: "server-2:7300"}
#  - {id: s3, peer: "server-3:7301", client: "server-3:7300"}

dataDir: /var/lib/surestate

# Certificates for all three ports, relative to this file. They are reloaded when they change (docs/operate/tls.md).
tls: {ca: tls/ca.pem, cert: tls/server.pem, key: tls/server.key}

# Every caller needs a token or a certificate (docs/operate/security.md).
auth:
  # SHA-256 of the first admin token, the same on all servers.
  bootstrapTokenSha256: ""

# Encrypts secrets, and the scripts and variables of jobs. The same on all servers (docs/operate/tls.md).
secretKeyFile: secrets.key

# Set to true after the first start, so that a lost data directory is never bootstrapped again.
initialized: false

# Metrics (/metrics) and health (/healthz, /readyz).
http: "server-1:7302"

# A shorter timeout gives faster failover and more needless elections.
# electionTimeout: 1s

# Read only when the cluster is created. Later, change them with ssctl apply.
# lease: 20s
# leaseMargin: 2s
# heartbeat: 1s
# reserveAfter: 5m
# holdDown: 1h

# Scheduled backups. Under systemd, another directory needs ReadWritePaths= in the unit.
backup:
  dir: /var/backups/surestate
#  every: 6h
#  keep: 8
