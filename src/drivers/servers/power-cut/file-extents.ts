/**
 * Asks Linux which parts of a file are on the disk, with the ioctl FIEMAP (Documentation/filesystems/fiemap.rst in the kernel). Node has
 * no `ioctl`, so one perl process asks for all files.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { systemReasonOf } from '../../../util/io/environment-errors.ts'

/** A half-open range of byte offsets. */
export interface ByteRange {
  readonly start: number
  readonly end: number
}

export interface Extent extends ByteRange {
  /** False if what was written here exists only in the page cache. */
  readonly isOnDisk: boolean
  /** Whether the range has a place on the disk, which may have been synced before anything was written to it. */
  readonly isAllocated: boolean
}

/** The data have no place on the disk yet. */
const FIEMAP_EXTENT_DELALLOC = 0x4
/** The place is allocated, but marked as holding zeros until a write to it has completed. */
const FIEMAP_EXTENT_UNWRITTEN = 0x800
const TIMEOUT_MS = 60_000

/**
 * Reads paths that end in NUL, and prints a JSON line for each: its extents as `[start, length, flags]`. The layouts are those of
 * `struct fiemap` and `struct fiemap_extent` in linux/fiemap.h. A file that cannot be opened has no extents, and so loses nothing.
 */
const SCRIPT = String.raw`
  use Fcntl;
  my ($FS_IOC_FIEMAP, $FIEMAP_EXTENT_LAST, $count) = (0xC020660B, 0x1, 256);
  local $/ = "\0";
  while (my $path = <STDIN>) {
    chomp $path;
    my ($from, @extents) = (0);
    my $isLast = !sysopen(my $file, $path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    until ($isLast) {
      my $map = pack('Q Q L L L L', $from, ~0, 0, 0, $count, 0) . "\0" x (56 * $count);
      ioctl($file, $FS_IOC_FIEMAP, $map) or die "the ioctl FIEMAP fails: $!\n";
      my $mapped = unpack('x20 L', $map);
      $isLast = $mapped == 0;
      for my $at (0 .. $mapped - 1) {
        my ($start, $length, $flags) = unpack('Q x8 Q x16 L', substr($map, 32 + 56 * $at, 56));
        push @extents, "[$start,$length,$flags]";
        $from = $start + $length;
        $isLast = $flags & $FIEMAP_EXTENT_LAST;
      }
    }
    print '[', join(',', @extents), "]\n";
  }`

/** Returns the extents of each file, in the order of their offsets. A hole has none. Rejects with the reason if they cannot be read. */
export async function readExtents(paths: readonly string[]): Promise<Extent[][]> {
  // Ctrl-C at the prompt must not end the reading.
  const child = spawn('perl', ['-e', SCRIPT], { env: { PATH: process.env.PATH }, detached: true, signal: AbortSignal.timeout(TIMEOUT_MS) })
  // The exit code reports a perl that has ended before it read everything.
  child.stdin.on('error', () => {}).end(paths.map((path) => `${path}\0`).join(''))
  const [[code], output, problem] = await Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]).catch(
    (error: unknown) => {
      throw new Error(`the program perl cannot run: ${systemReasonOf(error)}`)
    },
  )
  if (code !== 0) throw new Error(problem.trim() || 'the program perl has failed')
  return output.split('\n', paths.length).map((line) => (JSON.parse(line) as [number, number, number][]).map(toExtent))
}

function toExtent([start, length, flags]: readonly [number, number, number]): Extent {
  const isAllocated = (flags & FIEMAP_EXTENT_DELALLOC) === 0
  return { start, end: start + length, isAllocated, isOnDisk: isAllocated && (flags & FIEMAP_EXTENT_UNWRITTEN) === 0 }
}
