- name: Look for data
  ansible.builtin.stat: {path: /var/lib/surestate/identity, get_checksum: false}
  register: surestate_data

- name: Decide whether the cluster is new
  ansible.builtin.set_fact:
    surestate_is_new: "{{ (surestate_cluster_dir ~ '/formed') is not exists }}"

- name: Check that the cluster directory belongs to the data
  ansible.builtin.assert:
    quiet: true
    that: not surestate_data.stat.exists or (surestate_cluster_dir ~ '/ca.key') is exists
    fail_msg: This host has data, but {{ surestate_cluster_dir }} is missing. Restore it, or set surestate_cluster_dir.

# A server that starts empty under its old id has forgotten its votes.
- name: Check that no server is empty
  ansible.builtin.assert:
    quiet: true
    that: surestate_data.stat.exists or surestate_is_new
    fail_msg: The cluster exists, but this server has no data. Add or replace it as docs/operate/servers.md says.

- name: On the control machine
  delegate_to: localhost
  become: false
  run_once: true
  environment: "{{ surestate_admin }}"
  block:
    - name: Create the certificate authority and the files of the servers
      ansible.builtin.command:
        argv: >-
          {{ [surestate_ssctl, 'cluster', 'init', '--dir', surestate_cluster_dir, '--cluster-id', surestate_cluster_id]
             + groups.surestate_servers | map('extract', surestate_hosts) | map('regex_replace', '^', '--host=') | list }}
        creates: "{{ surestate_cluster_dir }}/cluster.yaml"
      environment: {SSCTL_CONFIG: ""}

    - name: Record the servers of the first run
      when: surestate_is_new
      ansible.builtin.copy: {content: "{{ surestate_server_list }}", dest: "{{ surestate_first_servers }}", mode: "0600"}

    - name: Create the files of the agents
      ansible.builtin.command:
        argv: ["{{ surestate_ssctl }}", cluster, enrol, --dir, "{{ surestate_cluster_dir }}", "{{ surestate_hosts[item] }}"]
        creates: "{{ surestate_cluster_dir }}/hosts/{{ item }}/surestate-agent.yaml"
      loop: "{{ groups.surestate_agents | default([]) }}"

    - name: Create the files of the login hosts
      ansible.builtin.command:
        argv: ["{{ surestate_ssctl }}", cluster, enrol, --dir, "{{ surestate_cluster_dir }}", --role, login, "{{ item }}"]
        creates: "{{ surestate_cluster_dir }}/hosts/{{ item }}/surestate-login.yaml"
      loop: "{{ groups.surestate_login_hosts | default([]) }}"

    - name: Check that all servers are healthy
      ansible.builtin.import_tasks: healthy.yaml
      when: not surestate_is_new

- name: Order the servers
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: >-
      {{ 'surestate_leader' if not surestate_is_new and item in
         (surestate_members.stdout | from_json).servers | selectattr('role', 'eq', 'LEADER') | map(attribute='id')
         else 'surestate_followers' }}
  loop: "{{ groups.surestate_servers }}"
  changed_when: false
