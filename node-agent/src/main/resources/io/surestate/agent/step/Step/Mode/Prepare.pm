# surestate-step prepare ID PLAN-BYTES: stores the plan for the mode terminal, whose own input belongs to the user.
package Step::Mode::Prepare;
use strict;
use warnings;
use Step::Process qw(read_input);
use Step::Protocol qw(PLAN_FILE);

sub main {
    my (undef, $directory, $bytes) = @_;
    $directory->store(PLAN_FILE, read_input($bytes));
    return 0;
}

1;
