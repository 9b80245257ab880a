#!/bin/sh
# Prints the settings of the host that HostChecks reads, in the format of probe.sh. It runs before that, in a task without an image.
# Tests set $root to a directory of stand-in files.
# shellcheck disable=SC2154

host_fact() {
  (IFS='	' && printf '%s\n' "$*")
}

# Prints the rules of one type in a PAM service, with those of the files that it includes. The arguments are service, type and depth.
pam_rules() (
  for file in "$root/etc/pam.d/$1" "$root/usr/lib/pam.d/$1" "$root/usr/etc/pam.d/$1" "$root/$1" ''; do
    [ ! -f "$file" ] || break
  done
  [ -r "$file" ] && [ "$3" -lt 16 ] || exit 0
  # Without -r, a backslash continues the line, as it does for PAM.
  # shellcheck disable=SC2162
  while read type control rest || [ -n "$type" ]; do
    case "${type#-} $control" in
      "@include "*) pam_rules "$control" "$2" $(($3 + 1)) ;;
      "$2 include" | "$2 substack") pam_rules "${rest%%[[:space:]#]*}" "$2" $(($3 + 1)) ;;
      "$2 "*) host_fact pam "$2" "${file#"$root"}" "$(printf %s "${rest%%#*}" | tr '\t' ' ')" ;;
    esac
  done <"$file"
)

for type in auth account session; do
  pam_rules sshd $type 0 | grep -E 'pam_env\.so|surestate-pam-adopt'
done
host_fact os "$(grep -hsE '^ID(_LIKE)?=' "$root/etc/os-release" | tr '\n' ' ')"
host_fact selinux "$(cat "$root/sys/fs/selinux/enforce" 2>/dev/null)"
host_fact openssh "$(ssh -V 2>&1)"
for file in "$root"/etc/ssh/sshd_config "$root"/etc/ssh/sshd_config.d/*.conf; do
  ! grep -qsiE '^\s*PerSourcePenalt(yExemptList|ies[ =]+no\b)' "$file" || host_fact penalties exempt
done

host_fact userns-max "$(cat "$root/proc/sys/user/max_user_namespaces" 2>/dev/null)"
if grep -qsx 1 "$root/proc/sys/kernel/apparmor_restrict_unprivileged_userns"; then
  if aa-exec -p surestate-container -- true 2>/dev/null; then host_fact apparmor allowed; else host_fact apparmor denied; fi
fi

for module in Config Cwd Fcntl File::Path IO::Select IO::Socket::IP POSIX Socket; do
  perl "-M$module" -e 1 2>/dev/null || host_fact perl-lacks $module
done
