# Opens a pseudo terminal, on which the C library of a rank does not hold its output back.
package Step::Pty;
use strict;
use warnings;
use Fcntl qw(O_NOCTTY O_RDWR);
use Linux qw(TIOCGPTN TIOCSPTLCK);
use POSIX qw(OPOST TCSANOW);

# Returns the end to read and the end to write, which passes all bytes as they are; nothing if the node has no terminals.
sub open_pair {
    sysopen my $from, '/dev/ptmx', O_RDWR | O_NOCTTY or return;
    my $number = pack 'i', 0;
    return if !ioctl($from, TIOCSPTLCK, $number) || !ioctl($from, TIOCGPTN, $number);
    sysopen my $end, '/dev/pts/' . unpack('i', $number), O_RDWR | O_NOCTTY or return;
    my $settings = POSIX::Termios->new;
    $settings->getattr(fileno $end) or return;
    $settings->setoflag($settings->getoflag & ~OPOST);
    return $settings->setattr(fileno $end, TCSANOW) ? ($from, $end) : ();
}

1;
