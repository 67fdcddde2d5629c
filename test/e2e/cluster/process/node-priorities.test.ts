import { readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { afterEach, describe, expect, test } from 'vitest'
import { NodePriorities, nicenessOf } from '../../../../src/cluster/process/node-priorities.ts'
import { type Started, start } from '../../../start.ts'
import { until } from '../../../wait.ts'

describe('node niceness', () => {
  test('is 0 while the node count is within the CPU weight budget', () => {
    expect([1, 5, 9, 12].map((nodes) => nicenessOf(nodes, 12))).toEqual([0, 0, 0, 0])
  })

  test('rises with the node count so that the total CPU weight stays near the budget', () => {
    const niceness = [1, 3, 5, 9, 25, 60].map((nodes) => nicenessOf(nodes, 1))
    expect(niceness).toEqual([...niceness].sort((a, b) => a - b))
    for (const nodes of [1, 3, 5, 9, 25, 60]) {
      const together = nodes / 1.25 ** nicenessOf(nodes, 1)
      expect(together).toBeGreaterThan(0.85)
      expect(together).toBeLessThan(1.15)
    }
  })

  test('is capped at 19 for any node count', () => {
    expect(nicenessOf(1_000_000, 1)).toBe(19)
  })
})

describe('a reniced process', () => {
  let child: Started | null = null
  const spawned = (): number => {
    child = start(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'ignore' })
    if (child.pid === undefined) throw new Error('no process')
    return child.pid
  }
  afterEach(() => {
    child?.kill('SIGKILL')
  })

  test('gets the niceness for its cluster size', () => {
    const pid = spawned()
    new NodePriorities(100).add(pid)
    expect(getPriority(pid)).toBe(nicenessOf(100, 12))
  })

  test('in a small cluster keeps its priority until the lab stalls; then it and later processes are reniced', () => {
    const pid = spawned()
    const before = getPriority(pid)
    const givingWay = new NodePriorities(5)
    givingWay.add(pid)
    expect(getPriority(pid)).toBe(before)
    givingWay.lowerFurther([pid])
    expect(getPriority(pid)).toBe(nicenessOf(5, 1))
    const later = spawned()
    givingWay.add(later)
    expect(getPriority(later)).toBe(nicenessOf(5, 1))
    process.kill(pid, 'SIGKILL')
  })

  test.skipIf(sessionOf(process.pid) === null)('has its session reniced too, where the system schedules by session', async () => {
    const pid = spawned()
    new NodePriorities(100).add(pid)
    await until('the session gives way', () => sessionOf(pid)?.endsWith(`nice ${nicenessOf(100, 12)}`) === true)
  })

  test('causes no error if it has already exited', async () => {
    const pid = spawned()
    const ended = new Promise((resolve) => child?.once('exit', resolve))
    child?.kill('SIGKILL')
    await ended
    expect(() => new NodePriorities(100).add(pid)).not.toThrow()
  })
})

/** Returns the process's Linux autogroup (the scheduling group of its session), or null on systems without autogroups. */
function sessionOf(pid: number): string | null {
  try {
    return readFileSync(`/proc/${pid}/autogroup`, 'utf8').trim()
  } catch {
    return null
  }
}
