/** Makes and replays the page's recordings in Node, with the package's own chunks and real files. That is the oracle of the browser. */
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { RecordedRun } from '../../../src/browser-lab/run/recorded-run.ts'
import type { Setup } from '../../../src/browser-lab/run/recording.ts'
import { replay } from '../../../src/browser-lab/run/replay.ts'
import type { LessonPlayer } from '../../../src/course/lessons/player/player.ts'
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
export async function give(run: RecordedRun, line: string, waits = true): Promise<void> {
  while (!run.takesCommand) await run.tick()
  let isPending = waits
  void run.command(line).answer.finally(() => {
    isPending = false
  })
  do await run.tick()
  while (isPending)
}

/** Plays a lesson like a student who knows every answer. Stops before the key that starts the final checks, or when a step fails. */
export async function playUntilFinalChecks(run: RecordedRun): Promise<void> {
  const player = run.player as LessonPlayer
  for (;;) {
    const { phase, lesson, blocks } = player.state
    const part = 'at' in phase ? lesson.parts[phase.at] : undefined
    if (['failed', 'broken', 'changed', 'judging', 'done'].includes(phase.kind) || (phase.kind === 'ready' && part === undefined)) return
    if (phase.kind === 'asking' && part?.kind === 'predict') {
      const right = part.choices.findIndex((choice) => choice.right)
      run.press({ type: 'choose', index: Math.max(0, right) })
    } else if (phase.kind === 'turn') run.tryLine(blocks.get(phase.at)?.steps.find(({ line }) => line === phase.line)?.command ?? '')
    else if (phase.kind === 'ready') run.press({ type: 'advance' })
    else if (phase.kind === 'doing' && part?.kind === 'lab') {
      for (const { command } of part.steps) await give(run, command.text, !command.background)
      run.press({ type: 'advance' })
    }
    await run.tick()
  }
}
