# Each server lists only itself: the first forms a cluster alone, and the others are added.
clusterId: ${clusterId}
serverId: $(POD_NAME)
servers:
  - id: $(POD_NAME)
    peer: ${peer}
    client: ${client}
dataDir: /var/lib/surestate/data
http: 0.0.0.0:7302
tls:
  ca: /etc/surestate/ca.pem
  cert: /etc/surestate/$(POD_NAME).pem
  key: /etc/surestate/$(POD_NAME).key
auth:
  bootstrapTokenSha256: ${tokenSha256}
  anonymousHealthChecks: true
secretKeyFile: /etc/surestate/secrets.key
