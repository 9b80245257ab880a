# Enters the job's account into the files of a container, whose root this process has. The job may have mounted a directory on
# /etc that it cannot write, so a failure is no error.
package Step::Container::Accounts;
use strict;
use warnings;
use Step::Files qw(write_file);

use constant { ID => 2, HOME => 5 };

sub replace {
    my ($path, @lines) = @_;
    unlink $path;
    write_file($path, map { "$_\n" } @lines);
    return;
}

# Programs that look up their user, as PyTorch does, fail without an entry. Returns the lines with one for the id.
sub with_entry {
    my ($name, $id, $rest, @lines) = @_;
    return @lines if grep { /\A[^:]*:[^:]*:$id:/ } @lines;
    return (grep { !/\A\Q$name\E:/ } @lines), "$name:x:$id:$rest";
}

# ssh takes the home directory from here, and not from HOME. Unless $is_mounted, an entry keeps one that exists.
sub with_home {
    my ($line, $id, $home, $is_mounted) = @_;
    my @parts = split /:/, $line, -1;
    return $line if @parts <= HOME || $parts[ID] ne $id || !$is_mounted && -d $parts[HOME];
    $parts[HOME] = $home =~ tr/:\n/__/r;
    return join ':', @parts;
}

# $read returns the lines of a file. %account has user, uid, group, gid, home, and whether that is mounted and root remapped.
sub add {
    my ($read, %account) = @_;
    my @users = $read->('/etc/passwd');
    my @groups = $read->('/etc/group');
    my @new_users = map { with_home($_, @account{qw(uid home mounted)}) } with_entry(@account{qw(user uid)}, "$account{gid}:::/bin/sh", @users);
    @new_users = map { with_home($_, 0, $account{home}, 1) } @new_users if $account{remapped} && $account{mounted};
    my @new_groups = with_entry(@account{qw(group gid)}, '', @groups);
    replace('/etc/passwd', @new_users) if "@new_users" ne "@users";
    replace('/etc/group', @new_groups) if "@new_groups" ne "@groups";
    return;
}

# apt would change to its account _apt, and fail when it finds that nothing has changed.
sub keep_apt_as_root {
    write_file('/etc/apt/apt.conf.d/99surestate', qq(APT::Sandbox::User "root";\n)) if -d '/etc/apt' && (-d '/etc/apt/apt.conf.d' || mkdir '/etc/apt/apt.conf.d');
    return;
}

1;
