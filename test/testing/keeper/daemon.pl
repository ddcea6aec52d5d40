# Starts a daemon that leaves its session and its parent, closes its files, and overwrites its environment with a title.
use POSIX;
my $file = $ARGV[0];
if (fork) {
  select undef, undef, undef, 0.01 until -e $file;
  exit;
}
setsid;
POSIX::close($_) for 0 .. 255;
$0 = "a daemon";
$SIG{TERM} = sub { open my $note, ">", "$file.terminated"; exit };
open my $out, ">", "$file.new";
print $out $$;
close $out;
rename "$file.new", $file;
sleep 60;
