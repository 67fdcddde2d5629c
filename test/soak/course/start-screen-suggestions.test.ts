/** Tests that the commands suggested on each mode's start screen work when typed unchanged and in order: at once, and at a person's pace. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { modes } from '../../../src/modes/core-modes.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { answers, freshFolder, ROOT, runBuilt } from '../../e2e/built-cli-runner.ts'
import { describeWith } from '../../needs.ts'

/** Longer than the leases and failure detectors of the modes, so that a hint cannot rely on a state that soon ends. */
const PAUSE_MS = 4000
const SERVERS = ['etcd', 'redis', 'postgres'] as const
const SETTINGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  maelstrom: { workload: 'broadcast', bin: join(ROOT, 'examples/maelstrom/broadcast.mjs') },
}

/** Enters the lines, by default the hints that the lab shows, each after a pause. Returns those that were not answered with `ok`. */
async function rejectedAfterPauses(mode: string, lines?: readonly string[]): Promise<string[]> {
  const lab = await openLabFor({ mode, settings: SETTINGS[mode] ?? {}, baseDir: freshFolder(), attach: false, patience: 4 })
  try {
    expect(await lab.do('expect healthy within 30s')).toMatchObject({ status: 'ok' })
    const hints = lines ?? lab.scene.banner?.tries ?? []
    expect(hints).not.toEqual([])
    const rejected: string[] = []
    for (const hint of hints) {
      await sleep(PAUSE_MS)
      const { status, text } = await lab.do(hint)
      if (status !== 'ok') rejected.push(`${hint}: ${status} ${text ?? ''}`)
    }
    return rejected
  } finally {
    await lab.close()
  }
}

test.each([...modes.keys()])('%s, at once', async (name) => {
  const tries = (await loadMode(name)).display?.banner?.tries ?? []
  expect(tries).not.toEqual([])
  const ran = await runBuilt(['--mode', name], tries.join('\n'))
  expect(ran.code, ran.out).toBe(0)
  expect(answers(ran.out).filter((line) => /^fail|refused/.test(line))).toEqual([])
  expect(answers(ran.out)).toHaveLength(tries.length)
})

describe('with pauses', () => {
  for (const name of MODE_NAMES) {
    const body = (): void => test.concurrent(name, async () => expect(await rejectedAfterPauses(name)).toEqual([]))
    const server = SERVERS.find((other) => other === name)
    if (server === undefined) body()
    else describeWith(server, 'on real servers', body)
  }

  test('a hint that needs a lease is reported, as the lease ends during the pause', async () => {
    expect(await rejectedAfterPauses('gfs', ['append log a', 'kill primary(log)'])).toEqual([expect.stringMatching(/^kill.*: refused/)])
  })
})
