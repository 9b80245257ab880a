# Exports the constants of io.surestate.api.StepProtocol, which the agent fills in when it installs this file.
package Step::Protocol;
use strict;
use warnings;
use Exporter qw(import);

my %CONSTANTS;
BEGIN {
    %CONSTANTS = (
        # The agent replaces this line.
    );
}
use constant \%CONSTANTS;

our @EXPORT_OK = keys %CONSTANTS;

1;
