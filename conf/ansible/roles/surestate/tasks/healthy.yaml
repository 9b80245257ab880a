- name: Wait until every server votes and has caught up
  delegate_to: localhost
  become: false
  environment: "{{ surestate_admin }}"
  ansible.builtin.command:
    argv: ["{{ surestate_ssctl }}", server, list, -o, json]
  register: surestate_members
  changed_when: false
  check_mode: false
  retries: 40
  delay: 3
  # Ansible evaluates these even if the command failed.
  vars:
    surestate_voters: >-
      {{ ((surestate_members.stdout | from_json).servers if surestate_members.rc == 0 else [])
         | selectattr('role', 'in', ['LEADER', 'FOLLOWER'])
         | selectattr('appliedRevision', 'defined') | list }}
    surestate_revisions: "{{ surestate_voters | map(attribute='appliedRevision') | map('int') | list }}"
  until: >-
    surestate_members.rc == 0
    and surestate_voters | length == groups.surestate_servers | length
    and 'LEADER' in surestate_voters | map(attribute='role')
    and surestate_revisions | max - surestate_revisions | min <= 1000
