# Required: surestate_version, and surestate_packages, the directory with that version's packages.

surestate_package_format: "{{ 'deb' if ansible_facts.pkg_mgr == 'apt' else 'rpm' }}"

surestate_cluster_id: surestate
# On the control machine. It holds the certificate authority and the admin token: keep it private, and back it up.
surestate_cluster_dir: "{{ inventory_dir }}/surestate-cluster"
surestate_ssctl: ssctl
# Where other hosts and the control machine reach a host. Set it in the inventory.
# surestate_address: by default ansible_host, else the host's name

# Merged into surestated.yaml and surestate-agent.yaml.
surestate_server_config: {}
surestate_agent_config: {}

# Raising the level rules out a downgrade.
surestate_raise_feature_level: true

# The agent recommends the programs that containers and network isolation need.
surestate_install_recommends: true

# On login hosts and nodes, one process runs the short commands of all users.
surestate_command_service: true
# On login hosts, sbatch and the others come first on everybody's PATH.
surestate_slurm_commands: true
