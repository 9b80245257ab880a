# These tasks connect to no host.
- name: Check the groups
  run_once: true
  ansible.builtin.assert:
    quiet: true
    that:
      - groups.surestate_servers | default([]) | length in [1, 3, 5]
      - groups.surestate_agents is defined
    fail_msg: >-
      The inventory needs the group surestate_servers with 1, 3 or 5 hosts, and the group surestate_agents, which may be empty.
      Its groups are: {{ groups | join(', ') }}.

- name: Check the variables
  when: surestate_is_server | bool or surestate_is_agent | bool or surestate_is_login_host | bool
  ansible.builtin.assert:
    quiet: true
    that:
      - surestate_version is defined and surestate_packages is defined
      - surestate_version is string and surestate_version is match('[0-9]+[.][0-9]+[.][0-9]+')
      - surestate_server_config is mapping and surestate_agent_config is mapping
    fail_msg: >-
      Each host needs surestate_packages, and surestate_version as MAJOR.MINOR.PATCH.
      surestate_server_config and surestate_agent_config must be mappings.

# The directory is written once, so it would override an inventory that was corrected after a failed first run.
- name: Check that an unfinished installation has the same servers
  run_once: true
  when:
    - surestate_is_server | bool
    - surestate_first_servers is exists and (surestate_cluster_dir ~ '/formed') is not exists
  ansible.builtin.assert:
    quiet: true
    that: lookup('file', surestate_first_servers) == surestate_server_list
    fail_msg: >-
      {{ surestate_cluster_dir }} was written for other servers: {{ lookup('file', surestate_first_servers) }}.
      Name those in the inventory, or start over as docs/start/ansible.md says.
