- ansible.builtin.import_tasks: packages.yaml

- name: Install the agent's certificate and key
  ansible.builtin.copy: {src: "{{ surestate_host_dir }}/tls/{{ item }}", dest: /etc/surestate/tls/, mode: "0600"}
  loop: [agent.key, agent.pem]
  diff: false

- name: Write surestate-agent.yaml
  ansible.builtin.copy:
    content: "{{ lookup('file', surestate_host_dir ~ '/surestate-agent.yaml') | from_yaml | combine(surestate_agent_config, recursive=true) | to_nice_yaml }}"
    dest: /etc/surestate/surestate-agent.yaml
    mode: "0644"
    validate: surestate-agent --config %s --print-config
  register: surestate_written

- name: Run the agent
  ansible.builtin.systemd:
    name: surestate-agent
    enabled: true
    state: "{{ 'restarted' if surestate_written.changed else 'started' }}"

- ansible.builtin.import_tasks: commands.yaml

- name: Wait until the node is ready
  delegate_to: localhost
  become: false
  environment: "{{ surestate_admin }}"
  ansible.builtin.command:
    argv: ["{{ surestate_ssctl }}", node, get, "{{ inventory_hostname }}", -o, json]
  register: surestate_node
  changed_when: false
  retries: 40
  delay: 3
  until: surestate_node.rc == 0 and (surestate_node.stdout | from_json).status.state == 'READY'
