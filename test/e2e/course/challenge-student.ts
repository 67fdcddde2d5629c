/** Plays a challenge as `splitbrain play` does, without the screen. It needs a current build. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { prepareChallenge } from '../../../src/simulated-lab/open-simulated.ts'

export async function withChallenge(file, work) {
  const saved = []
  const saver = { saveProgress: (progress) => saved.push(progress), next: () => null, onSaveError: () => {} }
  const baseDir = mkdtempSync(join(tmpdir(), 'challenge-'))
  const { player, open } = await prepareChallenge({ file, mode: null, until: undefined, seed: null, patience: 1, baseDir, saver })
  const lab = await open()
  try {
    await player.settled()
    return await work({
      lab,
      player,
      baseDir,
      saved,
      game: () => player.state.game,
      /** Returns the answers. */
      async type(...lines) {
        const answers = []
        for (const line of lines) answers.push(await lab.do(line))
        return answers
      },
      /** Each operation, fault, and event of a node so far, with its time in microseconds. */
      trace: () => traceOf(lab),
    })
  } finally {
    await lab.close()
  }
}

export function traceOf({ run }) {
  const history = run.history.settle()
  const operations = Array.from({ length: history.length }, (_, at) => history.eventAt(at))
  const nodeEvents = run.events.recent().filter(({ type }) => type === 'node')
  return [...operations, ...run.history.recorder.faults(), ...nodeEvents].map(
    ({ time, type, f, text, node, event }) => `${Math.round(time / 1_000)} ${f ?? event?.type ?? text} ${type} ${node}`,
  )
}
