# Searches the command of a step and the files that it names. The Java class CommandFiles reads the same files.
package Step::CommandFiles;
use strict;
use warnings;
use Step::Protocol qw(COMMAND_WORDS_SEARCHED PROGRAM_BYTES_SEARCHED SCRIPT_BYTES_SEARCHED);

sub head {
    my ($path, $bytes) = @_;
    return if !defined $path;
    open my $in, '<:raw', $path or return;
    sysread($in, my $head, $bytes);
    close $in;
    return $head // ();
}

sub find {
    my ($word) = @_;
    # Perl would warn of such a name if no file has it.
    return if $word =~ /\n\z/;
    return (grep { -f } ($word =~ m{/} ? () : map { "$_/$word" } split /:/, $ENV{PATH} // ''), $word)[0];
}

# Returns the words of the command, the start of its program, and that of each file among its first arguments.
sub texts {
    my ($program, @arguments) = @_;
    my @first = @arguments > COMMAND_WORDS_SEARCHED ? @arguments[ 0 .. COMMAND_WORDS_SEARCHED - 1 ] : @arguments;
    return ($program, @arguments, head(scalar find($program), PROGRAM_BYTES_SEARCHED),
        map { head(scalar find($_), SCRIPT_BYTES_SEARCHED) } @first);
}

1;
