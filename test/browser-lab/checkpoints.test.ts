import { expect, it } from 'vitest'
import { parseLink } from '../../src/browser-lab/run/link.ts'
import { RecordedRun } from '../../src/browser-lab/run/recorded-run.ts'
import { LIMITS, TICK_MS } from '../../src/browser-lab/run/recording.ts'
import { Checkpoints, IDLE_AFTER_MS } from '../../src/browser-lab/worker/checkpoints.ts'
import { emptyScene } from '../../src/events/scene/scene.ts'

it('makes a checkpoint at once after an input, and none in the idle rest of an hour', () => {
  const run = { setup: { mode: 'raft' }, inputs: [], recording: RecordedRun.prototype.recording }
  const posted = []
  const checkpoints = new Checkpoints(run, 'test', ({ fragment }) => posted.push(parseLink(fragment)))
  const scene = emptyScene('raft', ['n1'])
  for (let atMs = TICK_MS; atMs < LIMITS.ms; atMs += TICK_MS) {
    checkpoints.note({ atMs, hash: '0123456789abcdef', scene, lesson: null })
    if (atMs === 100_000) run.inputs.push({ type: 'advance', atMs })
  }
  expect(posted.find(({ inputs }) => inputs.length > 0)).toMatchObject({ inputs: run.inputs, untilMs: 100_020 })
  expect(posted.at(-1).untilMs).toBe(100_020 + IDLE_AFTER_MS)
})
