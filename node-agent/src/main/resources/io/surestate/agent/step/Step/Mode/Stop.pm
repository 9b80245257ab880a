# surestate-step stop ID: asks the supervisor to end the ranks, or keeps them from starting.
package Step::Mode::Stop;
use strict;
use warnings;
use Step::Protocol qw(STOP_FILE);

sub main {
    my (undef, $directory) = @_;
    $directory->store(STOP_FILE);
    return 0;
}

1;
