/** The lab on etcd's stale read passes with either verdict. This tests that it gets the one that fits the installed version. */

import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { findProgram } from '../../../../src/drivers/servers/program-lookup.ts'
import type { RunResult } from '../../../../src/report/result.ts'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

/** The patch versions with the bug, by minor version of etcd 3: from the first that repeats a ReadIndex request to the last before the fix. */
const AFFECTED: Readonly<Record<string, readonly [first: number, last: number]>> = { 4: [20, 41], 5: [0, 27], 6: [0, 8] }
/** The bug is a race, which a busy machine can make the lab miss: in 3 of 11 runs at a load of 30 on two cores. */
const ROUNDS = 8

describeWith('etcd', 'the lab on the stale read after a pause', () => {
  test('finds the stale read exactly if this etcd has the bug', async () => {
    const version = execFileSync(findProgram({ names: ['etcd'] }), ['--version'], { encoding: 'utf8' })
    const [, minor = '', patch] = /Version: 3\.(\d+)\.(\d+)/.exec(version) ?? []
    const [first, last] = AFFECTED[minor] ?? [0, -1]
    const verdicts: (string | undefined)[] = []
    for (let round = 0; round < ROUNDS && !verdicts.includes('invalid'); round++) {
      const { code, out, err } = await runBuilt(['run', 'etcd/stale-read-after-pause', '--json', '-'], '', freshFolder())
      expect(code, err).toBe(0)
      verdicts.push((JSON.parse(out) as RunResult).suites[0]?.verdicts.find(({ name }) => name === 'linearizable')?.verdict)
    }
    if (Number(patch) >= first && Number(patch) <= last) expect(verdicts).toContain('invalid')
    else expect(verdicts).toEqual(Array(ROUNDS).fill('valid'))
  }, 400_000)
})
