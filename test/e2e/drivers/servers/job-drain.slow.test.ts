/** When a lab drains a job queue, and how the drain ends. */
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must } from '../../../lab/real-lab.ts'
import { simulatedTable } from '../../simulated-table.ts'
import { type QueueLabResult, runQueueLab, withLostAnswer, writeToyQueue } from './toy-queue-lab.ts'

const HIDDEN_LOSS = ['> push mail important', ...withLostAnswer('push mail other')]

function drainedTexts({ finalReads }: QueueLabResult): unknown[] {
  return finalReads.flatMap(({ facts }) => facts?.text ?? []).sort()
}

describe.runIf(process.platform === 'linux')("a service's queue", () => {
  test('keeps its jobs at a check in the middle of the lab, and the verdict after the drain decides', async () => {
    const result = await runQueueLab('none', ...HIDDEN_LOSS, '> check queue', '*', '> queue mail', '2 jobs')
    expect(result).toMatchObject({ code: 0, check: { verdict: 'valid' } })
    expect(drainedTexts(result)).toEqual(['important', 'other'])
  })

  test('gives back the jobs of a short lease and of a lost take, and a long lease ends with its receipt', { tags: 'deep' }, async () => {
    const pushes = ['long', 'short', 'unseen'].map((text) => `> push mail ${text}`)
    const takes = ['> take mail for=10m', '*', '> take mail for=4s', '*', ...withLostAnswer('take mail for=4s')]
    const result = await runQueueLab('none', ...pushes, ...takes)
    expect(result).toMatchObject({ code: 0, check: { verdict: 'valid' } })
    expect(drainedTexts(result)).toEqual(['short', 'unseen'])
    expect(result.finalReads.at(-1)).toMatchObject({ f: 'queue', facts: { jobs: 0 } })
  })

  test('is unknown if it refuses every done', { tags: 'deep' }, async () => {
    expect(await runQueueLab('no-done', '> push mail one')).toMatchObject({ code: 4, check: { verdict: 'unknown' } })
  })

  test('is drained before a reset', { tags: 'deep' }, async () => {
    const result = await runQueueLab('dropped-job', ...HIDDEN_LOSS, '> reset', '*', '> push mail next timeout=20s')
    expect(result).toMatchObject({ code: 1, check: { verdict: 'invalid' } })
  })

  test('is drained by a last line that cannot decide without it', { tags: 'deep' }, async () => {
    const result = await runQueueLab('dropped-job', ...HIDDEN_LOSS, '> expect not queue', '> expect healthy within 20s')
    expect(result).toMatchObject({ code: 0, check: { verdict: 'invalid' } })
  })

  test('is drained by the final check of a program, and not by its other checks', { tags: 'deep' }, async () => {
    const lab = await openLabFor({ mode: join(writeToyQueue('none'), 'toy.yaml'), baseDir: freshFolder(), patience: 4 })
    onTestFinished(() => lab.close())
    await must(lab, 'push mail one timeout=20s')
    await lab.check('queue')
    expect((await lab.do('queue mail')).facts).toEqual({ jobs: 1 })
    expect((await lab.finalCheck('queue')).verdict).toBe('valid')
    expect((await lab.do('queue mail')).facts).toEqual({ jobs: 0 })
  })
})

describe("Raft's queue", () => {
  const add = simulatedTable()
  const labOf = (seconds: number): string =>
    `---\nmode: raft\n---\n# Jobs\n\`\`\`lab\n> expect healthy within 20s\n> load start mix=push:1 keys=1 rate=1000/s\n> wait ${seconds}s\n> load stop\n\`\`\`\n`
  const [listed, unlisted] = [add(labOf(0.1)), add(labOf(2.2))]
  const operationsPerJob = async (lab: typeof listed): Promise<number> => {
    const { checks, operations } = await lab()
    const check = checks.find(({ name }) => name === 'queue')
    expect(check?.verdict).toBe('valid')
    return Math.round((check?.operations ?? 0) / operations.ok)
  }

  test('is drained only if it has too many jobs to list them', { tags: 'deep' }, async () => {
    expect([await operationsPerJob(listed), await operationsPerJob(unlisted)]).toEqual([1, 3])
  })
})
