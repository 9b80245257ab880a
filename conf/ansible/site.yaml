# Installs, configures or upgrades a cluster: ansible-playbook -i INVENTORY site.yaml
# With localhost, this play also runs if no group matches, which Ansible would report as a success.
- name: Check the inventory
  hosts: surestate_servers:surestate_agents:surestate_login_hosts:localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: check}

- name: Prepare the cluster
  hosts: surestate_servers
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: prepare}

- name: Servers, one at a time and the leader last
  hosts: surestate_followers:surestate_leader
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: server}

- name: Agents
  hosts: surestate_agents
  gather_facts: false
  become: true
  serial: "{{ surestate_agent_batch | default('25%') }}"
  max_fail_percentage: 0
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: agent}

- name: Login hosts
  hosts: surestate_login_hosts
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: login}

- name: Feature level
  hosts: surestate_servers[0]
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: surestate, tasks_from: level}
