import { expect, it } from 'vitest'
import { accepts } from '../language/printed-answers.ts'

it.each([
  [['ok 191 ok, 9 fail, 0 unknown; *'], ['ok 191 ok, 1 fail, 0 unknown, 8 conflicts; p50 1.5 ms, p99 4.0 ms'], true],
  [
    ['ok 9 ok, 0 fail, 0 unknown; p50 * ms, p99 4.0 ms'],
    [
      'ok 9 ok, 0 fail, 0 unknown; p50 1.5 ms, p99 4.0 ms; p99 905.0 ms from when each request was due, 85.5 of 100 a second sent, 12 never',
    ],
    true,
  ],
  [['ok 0 ok, 0 fail, 3 unknown; p50 0.0 ms, p99 0.0 ms'], ['ok 0 ok, 0 fail, 3 unknown; no request succeeded'], true],
  [['refused: promote takes one node, and n1 n2 is n1 n2'], ['refused: promote takes one node, not 2: n1 n2'], true],
  [
    ['fail halted: * below the synced length 547'],
    ['fail halted: x, below the synced length 547; to start it with an empty disk: wipe n4'],
    true,
  ],
  [['unknown timeout: no answer in 2s; it may still happen'], ['unknown timeout: no answer in 2s; the write may still happen'], true],
  [['predicted unhealthy: * partitions unreachable via n5'], ['predicted unhealthy: 64 of 64 partitions unreachable only via n5'], true],
  [['* marked n3 n4 as up again: it answered'], ['n1 marked n3 n4 as up again: they answered'], true],
  [
    ['* leaves if it still hears; or: remove n5'],
    ['x: it stays, unless the request still reaches it; ask again later, or: remove n5'],
    true,
  ],
  [['fail no-leader: no answer in time'], ['fail no-leader: n3 leads, but this client does not reach it'], true],
  [['fail no-leader: no answer in time'], ['fail no-leader: n2 does not lead; n3 does'], false],
  [['fail no-leader: no answer in time'], ['fail no-leader: n2 knows no leader'], true],
  [['fail no-leader: none of the servers that this client reaches knows a leader'], ['fail no-leader: n2 knows no leader'], true],
  [['fail no-leader: n3 leads, but does not answer'], ['fail no-leader: n2 cannot answer yet; n3 leads'], true],
  [['fail no-primary: n1 is the primary, but does not answer'], ['fail no-primary: n4 cannot answer yet; n1 is the primary'], true],
  [
    ['n2 does not say what it has to do; it need not be so while faults are in force: n2 dead'],
    ['n2 does not answer, so its jobs cannot be counted; faults are in force: n2 dead; type recover, then check again'],
    true,
  ],
  [
    ['x was never read after the last acknowledged write'],
    ['x was never read after the last acknowledged write; faults are in force: n2 dead; type recover, then check again'],
    true,
  ],
  [['unknown timeout: no answer in 1s'], ['unknown timeout: no answer in 1s; the value is not known'], true],
  [['ok'], ['ok g3 has its share'], true],
  [['ok'], ['ok g3 has p7'], false],
  [['fail file: cannot write a/b.md: ENOENT'], ['fail file: cannot write a/b.md: ENOENT (no such file or directory)'], true],
  [['ok killed b0 n1 n2; undo: restart b0 n1 n2'], ['ok killed n1 n2 b0; undo: restart n1 n2 b0'], true],
  [['ok killed b0 n2 n1; undo: *'], ['ok killed n1 n2 b0; undo: restart n1 n2 b0'], false],
])('%j against %j: %s', async (expected, actual, ok) => {
  expect(await accepts(expected, actual)).toBe(ok)
})
