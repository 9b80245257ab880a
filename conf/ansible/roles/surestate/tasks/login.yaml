- ansible.builtin.import_tasks: packages.yaml

- name: Create the directory of the login service
  ansible.builtin.file: {path: /etc/surestate-login/tls, state: directory, mode: "0755"}

- name: Install the login host's certificates and key
  ansible.builtin.copy: {src: "{{ surestate_host_dir }}/tls/{{ item }}", dest: /etc/surestate-login/tls/, group: surestate-login, mode: "0640"}
  loop: [ca.pem, login.key, login.pem]
  diff: false

- name: Write surestate-login.yaml
  ansible.builtin.copy: {src: "{{ surestate_host_dir }}/surestate-login.yaml", dest: /etc/surestate-login/, mode: "0644"}
  register: surestate_written

- name: Run the login service
  ansible.builtin.systemd:
    name: surestate-login
    enabled: true
    state: "{{ 'restarted' if surestate_written.changed else 'started' }}"

- ansible.builtin.import_tasks: commands.yaml

- name: Give everybody Slurm's commands
  when: surestate_slurm_commands | bool
  ansible.builtin.copy: {content: "PATH=/usr/lib/surestate/slurm:$PATH\n", dest: /etc/profile.d/surestate.sh, mode: "0644"}
