# Finds processes in /proc. Since pids are reused, a process is remembered by its identity, which is "PID START-TIME".
package Step::Tree;
use strict;
use warnings;
use Exporter qw(import);
use Step::Files qw(slurp);

our @EXPORT_OK = qw(all_processes descendants identity_of listed_in);

# These are the positions in /proc/PID/stat, after the program's name.
use constant { STATE => 0, PARENT => 1, THREADS => 17, START_TIME => 19 };

# Returns nothing for a process that has ended. A zombie with further threads has not, and may still hold a GPU.
sub status_of {
    my ($pid) = @_;
    my @status = split ' ', (slurp("/proc/$pid/stat") // '') =~ s/.*[)]//sr;
    return @status && ($status[STATE] ne 'Z' || $status[THREADS] > 1) ? @status : ();
}

sub identity_of {
    my ($pid) = @_;
    return "$pid " . ((status_of($pid))[START_TIME] // 'ended');
}

# Takes a file with an identity on each line, and returns the pids of those that still run.
sub listed_in {
    my ($path) = @_;
    my %started = (slurp($path) // '') =~ /^(\d+) (\d+)\n/mg;
    return grep { identity_of($_) eq "$_ $started{$_}" } keys %started;
}

sub all_processes {
    opendir my $entries, '/proc' or return;
    return grep { /\A\d+\z/ } readdir $entries;
}

# Returns the processes below those of @$roots, parents first, without the spared ones and what is below them.
sub descendants {
    my ($roots, @spared) = @_;
    my %is_skipped = map { $_ => 1 } @{$roots}, @spared;
    my (%children, @found);
    push @{ $children{ (status_of($_))[PARENT] // 0 } }, $_ for grep { !$is_skipped{$_} } all_processes();
    my @generation = @{$roots};
    push @found, @generation while @generation = map { @{ delete $children{$_} // [] } } @generation;
    return @found;
}

1;
