surestate_host_dir: "{{ surestate_cluster_dir }}/hosts/{{ inventory_hostname }}"
surestate_is_server: "{{ inventory_hostname in groups.surestate_servers }}"
surestate_is_agent: "{{ inventory_hostname in groups.surestate_agents | default([]) }}"
surestate_is_login_host: "{{ inventory_hostname in groups.surestate_login_hosts | default([]) }}"
surestate_package_names: >-
  {{ ['surestate-common', 'surestate-cli']
     + (['surestate-server'] if surestate_is_server | bool else [])
     + (['surestate-agent'] if surestate_is_agent | bool else []) }}
surestate_has_zypper: "{{ ansible_facts.pkg_mgr | default('') is search('zypper') }}"
surestate_formats:
  deb:
    suffix: _{{ surestate_version }}_all.deb
    query: [dpkg-query, --show, "--showformat=${db:Status-Status} ${Version}\n"]
    install: [apt-get, install, --yes, "--option=Dpkg::Options::=--force-confold"]
    no_recommends: --no-install-recommends
  rpm:
    suffix: -{{ surestate_version }}-1.noarch.rpm
    query: [rpm, --query, "--queryformat=installed %{VERSION}\n"]
    install: >-
      {{ ['zypper', '--non-interactive', 'install', '--allow-unsigned-rpm'] if surestate_has_zypper | bool
         else ['dnf', 'install', '--assumeyes'] }}
    no_recommends: "{{ '--no-recommends' if surestate_has_zypper | bool else '--setopt=install_weak_deps=False' }}"
surestate_format: "{{ surestate_formats[surestate_package_format] }}"
surestate_admin:
  SSCTL_CONFIG: "{{ surestate_cluster_dir }}/ssctl.yaml"
# NAME=ADDRESS by host, as ssctl takes it.
surestate_hosts: >-
  {%- set hosts = {} -%}
  {%- for name in groups.surestate_servers + groups.surestate_agents | default([]) -%}
  {%- set _ = hosts.update({name: name ~ '=' ~ hostvars[name].surestate_address | default(hostvars[name].ansible_host | default(name))}) -%}
  {%- endfor -%}
  {{ hosts }}
surestate_server_list: "{{ groups.surestate_servers | map('extract', surestate_hosts) | sort | join(' ') }}"
# The list of the first run, as the inventory spelled it; cluster.yaml has normalized addresses.
surestate_first_servers: "{{ surestate_cluster_dir }}/first-servers"
