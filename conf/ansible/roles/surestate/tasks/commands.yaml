- name: Run the command service
  ansible.builtin.systemd:
    name: surestate-commands
    enabled: "{{ surestate_command_service | bool }}"
    state: "{{ 'started' if surestate_command_service | bool else 'stopped' }}"
