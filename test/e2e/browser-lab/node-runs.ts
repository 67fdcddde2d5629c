/** Makes and replays the page's recordings in Node, with the package's own chunks and real files. That is the oracle of the browser. */
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { RecordedRun } from '../../../src/browser-lab/run/recorded-run.ts'
import type { Setup } from '../../../src/browser-lab/run/recording.ts'
import { replay } from '../../../src/browser-lab/run/replay.ts'
import { freshFolder } from '../built-cli-runner.ts'

export async function withRun<T>(setup: Setup, use: (run: RecordedRun) => Promise<T>): Promise<T> {
  const run = await RecordedRun.open(setup, { baseDir: freshFolder() })
  try {
    return await use(run)
  } finally {
    run.stop()
  }
}

/** Returns the hash in a link, and the hash and the answers that Node gets for it. */
export function replayInNode(fragment: string) {
  const recording = parseLink(fragment)
  return withRun(recording.setup, async (run) => {
    const answers: { line: string; status: string; value?: string | null }[] = []
    await replay(run, recording, {
      onCommand: (line, { answer }) => void answer.then(({ status, value }) => answers.push({ line, status, value })),
      onTick: () => {},
    })
    return { recording, hash: run.hash, answers, scene: run.lab.scene, lesson: run.player?.state }
  })
}

/** Gives a command, and lets time pass until it is answered. */
export async function give(run: RecordedRun, line: string, waits = true) {
  while (!run.takesCommand) await run.tick()
  let isPending = waits
  const answer = run.command(line).answer.finally(() => {
    isPending = false
  })
  do await run.tick()
  while (isPending)
  return waits ? answer : undefined
}
