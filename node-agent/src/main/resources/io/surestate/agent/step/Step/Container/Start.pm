# surestate-container start ID FIELD...: starts the container of a step, or adds the step to a named one that runs. A call
# may be repeated.
package Step::Container::Start;
use strict;
use warnings;
use Step::Container;
use Step::Container::Monitor;
use Step::Container::Rootfs;
use Step::Container::Save;
use Step::Files qw(by_kind fields_in read_fields);
use Step::Job qw(report state_directory task_directory);
use Step::Protocol qw(NEEDS_IMAGE PULLING STEP_FIELDS_FILE WILL_SAVE);

sub main {
    my (undef, $step, @fields) = @_;
    my $request = by_kind(@fields);
    my $code = eval {
        Step::Container::Save::check($_) for @{ $request->{save} // [] };
        start($step, $request, read_description());
    };
    print WILL_SAVE if $request->{save} && defined $code && !$code;
    report(error => $@ =~ s/\n\z//r) if !defined $code;
    return $code // 1;
}

# Returns what the agent says about the image and the node's drivers.
sub read_description {
    my $descriptor = delete $ENV{SURESTATE_CONTAINER_FD} // die "the request for an image was lost\n";
    open my $file, '<&=', $descriptor or die "descriptor $descriptor: $!\n";
    return by_kind(read_fields($file), fields_in(task_directory() . '/' . STEP_FIELDS_FILE));
}

sub start {
    my ($step, $request, $description) = @_;
    my ($name, $wanted) = ($request->{name}[0], $request->{mode}[0] // '');
    mkdir state_directory(), 0700;
    my $container = Step::Container->new(defined $name ? "named-$name" : "container-$step", $step);
    my $lock = $container->lock_when_settled;
    return 0 if $container->is_running && $container->has_step;
    die "container $name: exists already (expected: a new name, with :create)\n" if $wanted eq 'create' && $container->stored_image;
    die "container $name: runs already (expected: no step in it, with :no_exec)\n" if $wanted eq 'no_exec' && $container->is_running;
    report(warning => "container $name exists already, and keeps its image " . $container->stored_image)
        if $request->{image} && ($container->stored_image // $request->{image}[0]) ne $request->{image}[0];
    return join_running($container, $request) if $container->is_running;
    die "container $name: not running (expected: a step that runs in it, with :exec)\n" if $wanted eq 'exec';
    $request->{image}[0] = $container->stored_image // $request->{image}[0]
        // die "container $name: not on this node (expected: --container-image, to create it)\n";
    return create($container, $lock, $request, $description);
}

sub join_running {
    my ($container, $request) = @_;
    my $name = $request->{name}[0];
    report(warning => "container $name runs already, and keeps its mounts") if $request->{source} && $container->config->{mounts}[0] ne Step::Container::mounts_of($request);
    report(warning => "container $name runs already, and stays writable") if $request->{'read-only'} && !$container->config->{'read-only'};
    $container->add_step;
    return 0;
}

sub create {
    my ($container, $lock, $request, $description) = @_;
    my $image = $request->{image}[0];
    if (!Step::Container::Rootfs::is_squashfs($image) && $image ne ($description->{image}[0] // '')) {
        print $image;
        return NEEDS_IMAGE;
    }
    die "$_\n" for @{ $description->{error} // [] };
    return PULLING if $description->{pulling};
    report(warning => $_) for @{ $description->{warning} // [] };

    $container->add_step;
    my @started = Step::Container::Monitor::create($container, $lock, $request, $description);
    if (!by_kind(@started)->{pid}) {
        close $lock;
        $container->remove_step;
        die "image $image: ", by_kind(@started)->{error}[0] // 'its container was killed', "\n";
    }
    $container->publish($request, defined $request->{name}[0], @started);
    return 0;
}

1;
