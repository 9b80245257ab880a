# surestate-step pump ID: prints a streamed input, for a job's script.
package Step::Mode::Pump;
use strict;
use warnings;
use Step::Input;

sub main {
    my (undef, $directory) = @_;
    Step::Input->new($directory)->pump(\*STDOUT);
    return 0;
}

1;
