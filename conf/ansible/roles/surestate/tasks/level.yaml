- name: On the control machine
  delegate_to: localhost
  environment: "{{ surestate_admin }}"
  when: surestate_raise_feature_level | bool
  block:
    - name: Read the feature level
      ansible.builtin.command:
        argv: ["{{ surestate_ssctl }}", cluster, level, -o, json]
      register: surestate_level
      changed_when: false
      check_mode: false

    - name: Raise the feature level
      ansible.builtin.command:
        argv: ["{{ surestate_ssctl }}", cluster, level, --raise]
      vars:
        surestate_levels: "{{ surestate_level.stdout | from_json }}"
      when: surestate_levels.featureLevel < surestate_levels.servers | map(attribute='newestFeatureLevel', default=1) | min
