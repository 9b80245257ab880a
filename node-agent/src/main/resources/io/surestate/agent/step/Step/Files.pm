# Reads and writes whole files, and the fields that many of them hold. A field is "KIND VALUE" and ends with NUL.
package Step::Files;
use strict;
use warnings;
use Exporter qw(import);
use Linux qw(LOCK_EX LOCK_NB LOCK_SH);

our @EXPORT_OK = qw(slurp write_file append_file lock_file is_locked encode_fields read_fields fields_in by_kind);

# Returns nothing if the file cannot be opened.
sub slurp {
    my ($path) = @_;
    open my $file, '<', $path or return;
    local $/ = undef;
    return scalar <$file>;
}

# Returns whether it succeeded, and otherwise leaves the reason in $!.
sub write_file {
    my ($path, @content) = @_;
    open my $file, '>', $path or return 0;
    return print({$file} @content) && close $file;
}

# As write_file. What several processes append at once stays whole.
sub append_file {
    my ($path, $text) = @_;
    open my $file, '>>', $path or return 0;
    return syswrite $file, $text;
}

# Waits for the lock of a file, and returns the handle that holds it; nothing if the file cannot be created.
sub lock_file {
    my ($path) = @_;
    open my $file, '>>', $path or return;
    flock $file, LOCK_EX;
    return $file;
}

sub is_locked {
    my ($path) = @_;
    open my $file, '<', $path or return 0;
    return !flock $file, LOCK_SH | LOCK_NB;
}

sub encode_fields {
    my (@fields) = @_;
    return join '', map { "$_\0" } @fields;
}

sub read_fields {
    my ($handle) = @_;
    local $/ = "\0";
    chomp(my @fields = <$handle>);
    return @fields;
}

# Returns none if the file cannot be opened.
sub fields_in {
    my ($path) = @_;
    open my $file, '<', $path or return;
    return read_fields($file);
}

# Returns a hash with the list of values of each kind.
sub by_kind {
    my (@fields) = @_;
    my %values;
    /\A(\S+) (.*)\z/s and push @{ $values{$1} }, $2 for @fields;
    return \%values;
}

1;
