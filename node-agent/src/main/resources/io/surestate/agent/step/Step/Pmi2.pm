# Serves version 2 of the Process Management Interface on the socket of a rank that has asked for it, as Slurm's libpmi2 does.
# A message is its length in six characters, followed by KEY=VALUE; pairs, in which a semicolon is doubled. The keys and
# barriers are those of Step::Pmi.
package Step::Pmi2;
use strict;
use warnings;

use constant LENGTH_CHARS => 6;

sub new {
    my ($class, $pmi, %step) = @_;
    return bless { %step, pmi => $pmi, attributes => {}, awaited => {} }, $class;
}

# Removes the first whole message from the text, and returns it.
sub take_message {
    my ($pending) = @_;
    my ($length) = substr(${$pending}, 0, LENGTH_CHARS) =~ /\A(?=.{6}) *(\d+) *\z/ or return;
    return if length ${$pending} < LENGTH_CHARS + $length;
    return substr substr(${$pending}, 0, LENGTH_CHARS + $length, ''), LENGTH_CHARS;
}

# A thread of the rank finds its reply by the request's thrid.
sub reply {
    my ($socket, $request, %values) = @_;
    %values = (rc => 0, (defined $request->{thrid} ? (thrid => $request->{thrid}) : ()), %values);
    my $text = "cmd=$request->{cmd}-response;" . join '', map { "$_=" . ($values{$_} =~ s/;/;;/gr) . ';' } sort keys %values;
    Step::Pmi::send_text($socket, sprintf '%-6d%s', length $text, $text);
    return;
}

sub found {
    my ($value) = @_;
    return defined $value ? (found => 'TRUE', value => $value) : (found => 'FALSE');
}

# The lines between the nodes can hold neither spaces in a key nor line ends.
sub escaped {
    my ($text) = @_;
    return ($text // '') =~ s/([%\s])/sprintf '%%%02X', ord $1/ger;
}

sub put_attribute {
    my ($self, $key, $value) = @_;
    $self->{attributes}{$key} = $value;
    reply(@{$_}, found($value)) for @{ delete $self->{awaited}{$key} // [] };
    return;
}

sub answer {
    my ($self, $socket, $rank, $message) = @_;
    my %request = map { s/;;/;/gr } $message =~ /([^=;]+)=((?:[^;]|;;)*);/g;
    my ($pmi, $command, $key) = ($self->{pmi}, $request{cmd} // '', $request{key} // '');
    my %replies = (
        'fullinit' => sub { ('pmi-version' => 2, 'pmi-subversion' => 0, rank => $rank, size => $self->{size}, appnum => $self->{application},
            debugged => 'FALSE', pmiverbose => 'FALSE') },
        'finalize'         => sub { () },
        'job-getid'        => sub { (jobid => $self->{'job-id'} // 'step') },
        'kvs-put'          => sub { $pmi->put(escaped($key), escaped($request{value})) },
        'kvs-get'          => sub { found(map { s/%(..)/chr hex $1/ger } scalar($self->{pmi}->get(escaped($key))) // ()) },
        'info-getjobattr'  => sub { found($key eq 'universeSize' ? $self->{size} : $key eq 'PMI_process_mapping' ? $pmi->get($key) : undef) },
        'info-putnodeattr' => sub { $self->put_attribute($key, $request{value} // '') },
        'info-getnodeattr' => sub { found($self->{attributes}{$key}) },
    );
    return $pmi->enter_barrier(sub { reply($socket, \%request) }) if $command eq 'kvs-fence';
    return $pmi->abort_for($rank, '') if $command eq 'abort';
    return $pmi->refuse($rank, $command) if !$replies{$command};
    if ($command eq 'info-getnodeattr' && ($request{wait} // '') eq 'TRUE' && !defined $self->{attributes}{$key}) {
        push @{ $self->{awaited}{$key} }, [ $socket, \%request ];
        return;
    }
    return reply($socket, \%request, $replies{$command}->());
}

1;
