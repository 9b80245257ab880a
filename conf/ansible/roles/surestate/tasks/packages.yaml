- name: Find the package manager
  ansible.builtin.setup: {gather_subset: ["!all", "!min", pkg_mgr]}

- name: Read the installed versions
  ansible.builtin.command:
    argv: "{{ surestate_format.query + surestate_package_names }}"
  register: surestate_installed
  changed_when: false
  failed_when: false
  check_mode: false

- name: Install the packages
  when: surestate_installed.rc != 0 or surestate_installed.stdout_lines | unique | list != ['installed ' ~ surestate_version]
  vars:
    surestate_files: "{{ surestate_package_names | map('regex_replace', '$', surestate_format.suffix) | list }}"
  block:
    - name: Check that this is no downgrade
      ansible.builtin.assert:
        quiet: true
        that: >-
          surestate_installed.stdout_lines | select('match', 'installed ') | map('replace', 'installed ', '')
          | select('version', surestate_version, '>') | list == []
        fail_msg: This host has a newer version than {{ surestate_version }}. To downgrade, see docs/operate/upgrade.md.

    - name: Check that a rolling upgrade is possible
      ansible.builtin.assert:
        quiet: true
        that: >-
          surestate_installed.stdout_lines | select('match', 'installed ') | map('replace', 'installed ', '')
          | select('version', '0.8.0', '<') | list == [] or surestate_version is version('0.8.0', '<=')
        fail_msg: Upgrade this host to 0.8.0 first. See docs/operate/upgrade.md.

    - name: Copy the packages
      ansible.builtin.copy:
        src: "{{ surestate_packages }}/{{ item }}"
        dest: /var/cache/surestate/
        mode: "0644"
      loop: "{{ surestate_files }}"

    # All at once, because they depend on each other's version. This restarts running services.
    - name: Install them with their dependencies
      ansible.builtin.command:
        argv: >-
          {{ surestate_format.install
             + ([surestate_format.no_recommends] if not surestate_install_recommends | bool else [])
             + surestate_files | map('regex_replace', '^', '/var/cache/surestate/') | list }}
      environment: {DEBIAN_FRONTEND: noninteractive}

    - name: Delete the copies
      ansible.builtin.file: {path: /var/cache/surestate, state: absent}

- name: Create the directory for certificates
  ansible.builtin.file: {path: /etc/surestate/tls, state: directory, mode: "0755"}

- name: Install the certificate of the authority
  ansible.builtin.copy: {src: "{{ surestate_host_dir }}/tls/ca.pem", dest: /etc/surestate/tls/, mode: "0644"}
