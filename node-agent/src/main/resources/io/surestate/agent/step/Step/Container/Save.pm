# Writes the files of a running container, without its mounts, to a squashfs file as enroot export does. Functions die with a
# message on failure.
package Step::Container::Save;
use strict;
use warnings;
use Fcntl qw(O_RDONLY);
use Step::Container;
use Step::Files qw(slurp write_file);
use Step::Process qw(executable on_path);
use Syscalls qw(enter_namespace open_path parent_of);

# As under enroot, the data stay uncompressed. Without a limit, mksquashfs would take a quarter of the node's memory.
my @OPTIONS = qw(-all-root -noappend -no-progress -no-recovery -exit-on-error -no-xattrs -noD -noF -mem 128M -processors 2);
my $PROGRAM = executable(on_path('mksquashfs', Step::Container::SYSTEM_PATH));

# Finds before the ranks start what would fail after them.
sub check {
    my ($path) = @_;
    my $parent = parent_of($path) || '/';
    die "--container-save: mksquashfs is not installed on this node\n" if !$PROGRAM;
    die "--container-save: $path (expected: a file in a directory that the job can write)\n" if -d $path || !-d $parent || !-w _;
    return;
}

# An OCI image has its variables, directory and entry point outside its files. Returns the files in which enroot keeps them.
sub configuration_files {
    my ($config) = @_;
    my $directory = $config->{directory}[0] =~ s/(["\\\$`])/\\$1/gr;
    return (
        environment => join('', map { "$_\n" } grep { !/\n/ } @{ $config->{variable} // [] }),
        rc => qq(cd "$directory" && unset OLDPWD || exit 1\nexec ) . join(' ', (map { q{'} . s/'/'\\''/gr . q{'} } @{ $config->{entrypoint} // [] }), qq("\$\@"\n)),
    );
}

# Runs in the helper's child, and returns the command.
sub prepare {
    my ($container, $scratch, $target) = @_;
    my $config = $container->config;
    my ($root, @namespaces) = ($config->{'plain-root'}[0], map { open_path("/proc/$config->{pid}[0]/fd/$_", O_RDONLY) } @{ $config->{'plain-namespace'} });
    enter_namespace($_) for @namespaces;
    chdir $scratch or die "$scratch: $!\n";
    my %added = $config->{cached} ? configuration_files($config) : ();
    write_file("etc-$_", $added{$_}) or die "$scratch/etc-$_: $!\n" for keys %added;
    # An empty file on which a driver's library was mounted would pass for that library on other nodes.
    my @left_out = ((map { "/etc/$_" } keys %added), grep { -z "$root$_" } split /\n/, slurp($container->directory . '/mount-points') // '');
    write_file('excluded', map { substr($_, 1) =~ s{([^\w/.-])}{\\$1}gr . "\n" } @left_out) or die "$scratch/excluded: $!\n";
    return $PROGRAM, $root, $target, @OPTIONS, qw(-wildcards -ef excluded), map { ('-p', "etc/$_ f 644 0 0 cat etc-$_") } sort keys %added;
}

# The file appears whole or not at all, also if several nodes write it, or if it is the container's own image.
sub save {
    my ($container, $helper, $path) = @_;
    my $partial = parent_of($path) . "/.container-save.$ENV{SURESTATE_NODE}.$$." . int rand 1e9;
    my $status = $helper->run(sub { prepare($container, $helper->path('.'), $partial) });
    return if !$status && rename $partial, $path;
    my $reason = $status ? join(' ', split ' ', substr $helper->output, -400) || 'mksquashfs was killed' : "$!";
    unlink $partial;
    die "$reason\n";
}

1;
