# A host's name is its server id and node name. A host may be in several groups.
surestate_servers:
  hosts:
    server-1:
    server-2:
    server-3:
surestate_agents:
  hosts:
    node-[1:8]:
  vars:
    surestate_agent_config:
      domains: [{level: rack, name: r1}]
# Optional.
surestate_login_hosts:
  hosts:
    login-1:
all:
  vars:
    surestate_version: 0.9.0
    surestate_packages: "{{ inventory_dir }}/packages"
