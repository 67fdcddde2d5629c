import { beforeEach, expect, test, vi } from 'vitest'
import { judgeCrash } from '../../src/marking/nodes/glomers-run.ts'
import { machineFaultIn } from '../../src/marking/nodes/machine-faults.ts'
import { papers } from './submission-fixtures.ts'

const disk = vi.hoisted(() => ({ bavail: 0, bsize: 4096, files: 0, ffree: 0 }))
vi.mock('node:fs', async (original) => ({ ...(await original<object>()), statfsSync: () => disk }))
beforeEach(() => {
  disk.bavail = 2 ** 30
})

const folder = papers({ 'mine.py': '' })

test.each([
  ['build', 127, 'sh: 1: no-such-compiler: not found', 'unmarkable'],
  ['build', 2, 'make: no-such-compiler: No such file or directory\nmake: *** [Makefile:2: all] Error 127', 'unmarkable'],
  ['build', 1, './build.sh: line 2: no-such-compiler: command not found\ncp: cannot stat node', 'unmarkable'],
  ['build', 1, 'dial tcp: lookup failed', 'unmarkable'],
  ['build', 137, '', 'disturbed'],
  ['build', 1, 'main: /go/tool/compile: signal: killed', 'disturbed'],
  ['build', 127, 'sh: 1: ./missing: not found', undefined],
  ['build', 127, 'sh: 1: mine.py: not found', undefined],
  ['build', 1, 'main.go:3: syntax error', undefined],
  ['build', 1, '    kv_test.go:9: some-key: not found', undefined],
  ['run', 127, "/usr/bin/env: 'no-such-ruby': No such file or directory", 'unmarkable'],
  ['run', 0, '/bin/sh: 1: no-such-ruby: not found', 'unmarkable'],
  ['run', 2, '/bin/sh: 1: Cannot fork', 'unmarkable'],
  ['run', 1, 'LookupError: handler for echo_ok: not found', undefined],
  ['run', 2, 'panic: echo_ok: command not found', undefined],
  ['run', 1, '/bin/sh: 1: source: not found\nKeyError: 1', undefined],
  ['run', 1, 'RuntimeError: exit code 137, signal SIGKILL, ENOSPC, Cannot fork', undefined],
] as const)('%s, exit code %i: %j', (step, code, output, result) => {
  expect(machineFaultIn({ code, signal: null, output }, folder, step)?.result).toBe(result)
})

test("SIGKILL, and a disk that really is full, are the machine's fault", () => {
  expect(machineFaultIn({ code: null, signal: 'SIGKILL', output: '' }, folder, 'run')?.result).toBe('disturbed')
  disk.bavail = 0
  expect(machineFaultIn({ code: 1, signal: null, output: 'Error: ENOSPC' }, folder, 'run')?.result).toBe('unmarkable')
})

const EXIT = { kind: 'exit', code: 1, signal: null, stderr: [] } as const

test.each([
  ['an error of the lab', null, true, 0, 'disturbed'],
  ['a timeout of init', { kind: 'timeout', stderr: [] }, false, 0, 'disturbed'],
  ['a wrong reply', { kind: 'wrong-reply' }, true, 0.6, 'failed'],
  ['an exit at the start', EXIT, false, 0, 'failed'],
  ['an exit after a wait of 20 ms', EXIT, true, 0.01, 'failed'],
  ['an exit after a long wait', EXIT, true, 0.4, 'disturbed'],
] as const)('%s on a busy machine, whatever the message says', (_, nodeFailure, hasStarted, peakWait, result) => {
  const host = { wait: 0.4, recoveryWait: 0.4, peakWait, longestStallMs: 0 }
  expect(judgeCrash({ kind: 'crashed', why: 'any words', nodeFailure }, host, hasStarted, folder).result).toBe(result)
})
