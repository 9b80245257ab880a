# Replace this file with one from "ssctl cluster init" or "ssctl cluster enrol": see docs/start/configure.md.
# As it is, it runs one server without TLS or authentication, which serves only root and the account surestate.
clusterId: supernode-1
serverId: s1
servers:
  - {id: s1, peer: "127.0.0.1:7301", client: "127.0.0.1:7300"}
dataDir: /var/lib/surestate
backup: {dir: /var/backups/surestate}
