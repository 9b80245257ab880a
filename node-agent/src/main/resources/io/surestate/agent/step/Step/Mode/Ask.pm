# surestate-step ask owner REQUEST: prints the answer of this node's agent to a request of OwnerProtocol from another node.
package Step::Mode::Ask;
use strict;
use warnings;
use Socket qw(AF_UNIX SOCK_STREAM pack_sockaddr_un);

sub main {
    my (undef, $directory, $request) = @_;
    socket my $owner, AF_UNIX, SOCK_STREAM, 0 or return 1;
    chdir $directory->path('../..') or return 1;
    connect $owner, pack_sockaddr_un('.surestate-owner') or return 1;
    syswrite $owner, "$request\n";
    print scalar(readline $owner) // return 1;
    return 0;
}

1;
