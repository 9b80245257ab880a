# surestate-step run ID: runs the ranks on srun's own node, as its child. srun has written the plan.
package Step::Mode::Run;
use strict;
use warnings;
use Step::Supervisor;

sub main {
    my (undef, $directory) = @_;
    return Step::Supervisor->new($directory, getppid)->run;
}

1;
