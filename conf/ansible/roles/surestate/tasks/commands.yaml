# Packages before 0.5.0 have no such service.
- name: Run the command service
  when: surestate_version is version('0.5.0', '>=')
  ansible.builtin.systemd:
    name: surestate-commands
    enabled: "{{ surestate_command_service | bool }}"
    state: "{{ 'started' if surestate_command_service | bool else 'stopped' }}"
