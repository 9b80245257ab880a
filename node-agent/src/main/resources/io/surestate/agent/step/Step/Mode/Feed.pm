# surestate-step feed ID.input NUMBER BYTES: reads one chunk of a streamed input. A call may be repeated.
package Step::Mode::Feed;
use strict;
use warnings;
use Step::Files qw(write_file);
use Step::Input;
use Step::Job qw(fail);
use Step::Process qw(pause read_input);
use Step::Protocol qw(FEED_CLOSED FEED_TAKEN);

# Returns once the pump has taken the chunk, so that a fast writer waits for the ranks.
sub main {
    my (undef, $chunks, $number, $bytes) = @_;
    my ($part, $chunk) = map { $chunks->path($_) } "part-$$", $number;
    # The directory goes with the job.
    write_file($part, read_input($bytes)) or return $!{ENOENT} ? FEED_CLOSED : fail($chunks->path . ": $!");
    rename $part, $chunk or return FEED_CLOSED;
    pause(Step::Input::CHUNK_POLL_SECONDS) while -e $chunk && !$chunks->has(Step::Input::CLOSED_FILE);
    return unlink($chunk) ? FEED_CLOSED : FEED_TAKEN;
}

1;
