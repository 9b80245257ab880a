clusterId: ${clusterId}
nodeName: ${node}
address: $(NODE_IP)
servers: ${servers}
dataDir: /var/lib/surestate-agent
domains: ${domains}
tls:
  ca: /etc/surestate/ca.pem
  cert: /etc/surestate/client.pem
  key: /etc/surestate/client.key
drivers:
  accounts: {admin: nobody, surestate-operator: nobody}
